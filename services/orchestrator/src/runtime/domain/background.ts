/** The role of a run that nobody waits for. */
export const BACKGROUND_ROLE = 'background';

export function isBackground(agent: { readonly ownerKind: string; readonly role: string }): boolean {
  return agent.ownerKind === 'run' && agent.role === BACKGROUND_ROLE;
}
