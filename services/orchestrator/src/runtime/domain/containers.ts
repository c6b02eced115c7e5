/** How many containers Docker Compose runs for agents, by its service. */
export type ContainerCounts = Readonly<Record<'agent' | 'install', number>>;

/** Installs have their own containers: a task keeps its one while it waits for them, and the egress proxy allows them more. */
export function containerService(agent: {
  readonly ownerKind: string;
  readonly role: string;
}): keyof ContainerCounts {
  return agent.ownerKind === 'run' && agent.role === 'install' ? 'install' : 'agent';
}
