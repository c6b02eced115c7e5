/**
 * Follows one brief through the main workflow. A pure function applies each event of the gateway's event stream and
 * returns the lines to print. Events of other issues are ignored.
 */

export interface Seat {
  readonly role: string;
  readonly required?: boolean;
  readonly status: string;
  readonly agent_id: string | null;
}

interface EntityView {
  readonly id?: string;
  readonly revision?: number;
  readonly task_id?: string;
  readonly kind?: string;
  readonly number?: number | null;
  readonly repository?: string | null;
  readonly title?: string;
  readonly owner_id?: string;
  readonly agent_id?: string;
  readonly role?: string;
  readonly status?: string;
  readonly reason?: string | null;
  readonly core_agents?: readonly Seat[];
  readonly optional_agents?: readonly Seat[];
  readonly artifacts?: readonly {
    readonly kind: string;
    readonly version: number;
    readonly author_role: string;
  }[];
  readonly round?: { readonly number: number; readonly phase: string } | null;
}

export interface ReceivedEvent {
  readonly type: string;
  readonly data: EntityView;
}

export interface BriefProgress {
  /** The issue that is followed. */
  readonly repository: string;
  readonly number: number;
  readonly taskId: string | undefined;
  readonly council:
    | { readonly id: string; readonly status: string; readonly seats: readonly Seat[] }
    | undefined;
  /** Deployed agents of the council by id, with the last known status of their deployment. */
  readonly agents: Readonly<Record<string, string>>;
  /** The newest revision received of each entity. The stream can repeat older ones, which are ignored. */
  readonly revisions: Readonly<Record<string, number>>;
}

export function followBrief(repository: string, number: number): BriefProgress {
  return { repository, number, taskId: undefined, council: undefined, agents: {}, revisions: {} };
}

/** Returns the progress after the event, and the lines to print for it. */
export function applyEvent(
  job: BriefProgress,
  { type, data }: ReceivedEvent,
): { readonly job: BriefProgress; readonly lines: readonly string[] } {
  const [, noun = '', what = ''] = /^whoosh\.([a-z_]+)\.([a-z_]+)\.v\d+$/.exec(type) ?? [];
  const { id = '', revision = 0 } = data;
  if ((job.revisions[id] ?? -1) >= revision) return { job, lines: [] };
  const next = applyByNoun(job, noun, what, data);
  if (next.job === job) return next;
  return { ...next, job: { ...next.job, revisions: { ...next.job.revisions, [id]: revision } } };
}

function applyByNoun(
  job: BriefProgress,
  noun: string,
  what: string,
  data: EntityView,
): ReturnType<typeof applyEvent> {
  if (noun === 'task') return applyTaskEvent(job, what, data);
  if (noun === 'council') return applyCouncilEvent(job, what, data);
  if (noun === 'deployment') return applyDeploymentEvent(job, what, data);
  return { job, lines: [] };
}

function applyTaskEvent(job: BriefProgress, what: string, task: EntityView): ReturnType<typeof applyEvent> {
  const isOurs = task.repository === job.repository && task.number === job.number;
  const isAnother = job.taskId !== undefined && job.taskId !== task.id;
  if (!isOurs || isAnother || task.id === undefined) return { job, lines: [] };
  if (job.taskId === task.id) {
    const closed = what === 'closed' ? [`brief closed (${task.status ?? 'closed'})`] : [];
    return { job: { ...job }, lines: closed };
  }
  return {
    job: { ...job, taskId: task.id },
    lines: [`brief seen: ${task.repository}#${task.number} "${task.title}"`],
  };
}

function applyCouncilEvent(
  job: BriefProgress,
  what: string,
  council: EntityView,
): ReturnType<typeof applyEvent> {
  if (job.taskId === undefined || council.task_id !== job.taskId || council.id === undefined)
    return { job, lines: [] };
  const seats = [...(council.core_agents ?? []), ...(council.optional_agents ?? [])];
  const next = { ...job, council: { id: council.id, status: council.status ?? what, seats } };
  const before = new Map(job.council?.seats.map((seat) => [seat.role, seat.agent_id]));
  const taken = seats.filter(({ role, agent_id }) => agent_id !== null && before.get(role) !== agent_id);
  const lines = taken.map(({ role, agent_id }) => `seat taken: ${role} by ${agent_id}`);
  return { job: next, lines: [...lines, ...councilLines(what, council, seats)] };
}

function councilLines(what: string, council: EntityView, seats: readonly Seat[]): string[] {
  if (what === 'forming') return [`council forming: ${seats.map(({ role }) => role).join(', ')}`];
  if (what === 'active') return [`council formed: ${seats.filter(isTaken).map(nameOf).join(', ')}`];
  if (what === 'artifact_added') {
    const newest = council.artifacts?.map(({ kind, version }) => `${kind} v${version}`).join(', ');
    return [`artifacts: ${newest ?? ''}`];
  }
  if (what === 'phase_changed')
    return [`round ${council.round?.number ?? '?'}: ${council.round?.phase ?? '?'}`];
  if (what === 'completed') return ['council completed: the required artifacts are ratified'];
  if (what === 'failed' || what === 'cancelled')
    return [`council ${what}: ${council.reason ?? 'no reason given'}`];
  return [];
}

function applyDeploymentEvent(
  job: BriefProgress,
  what: string,
  deployment: EntityView,
): ReturnType<typeof applyEvent> {
  const { agent_id: agent, owner_id: owner, role = '?' } = deployment;
  if (agent === undefined || job.council === undefined || owner !== job.council.id) return { job, lines: [] };
  const next = { ...job, agents: { ...job.agents, [agent]: what } };
  // Each turn of a member changes its deployment, but not its status.
  if (job.agents[agent] === what) return { job: next, lines: [] };
  if (what === 'running') return { job: next, lines: [`agent running: ${agent} (${role})`] };
  if (what === 'healthy') return { job: next, lines: [`agent on the beat: ${agent} (${role})`] };
  if (what === 'failed')
    return { job: next, lines: [`agent failed: ${agent} (${deployment.reason ?? 'no reason given'})`] };
  return { job: next, lines: [] };
}

function isTaken({ agent_id }: Seat): boolean {
  return agent_id !== null;
}

function nameOf({ role, agent_id }: Seat): string {
  return `${role} (${agent_id})`;
}

/** The agents of the taken seats, as far as they were deployed for this council. */
export function deployedCouncilAgents(job: BriefProgress): readonly string[] {
  const agents = job.council?.seats.flatMap(({ agent_id }) => (agent_id === null ? [] : [agent_id])) ?? [];
  return agents.filter((agent) => job.agents[agent] !== undefined);
}

/** Lists the steps of the main workflow that have not happened yet, in their order. */
export function unfinishedSteps(job: BriefProgress): readonly string[] {
  const agents = deployedCouncilAgents(job);
  // The workflow does not wait for optional seats: they may stay empty.
  const seats = job.council?.seats.filter(({ required }) => required !== false) ?? [];
  return [
    ...(job.taskId === undefined ? [`${job.repository}#${job.number} was not seen`] : []),
    ...(job.council === undefined ? ['no council is forming'] : []),
    ...seats.filter((seat) => !isTaken(seat)).map(({ role }) => `the seat ${role} is not taken`),
    ...(agents.length === 0 ? ['no deployed agent sits in the council'] : []),
    ...agents.filter((agent) => !isUp(job.agents[agent])).map((agent) => `${agent} is ${job.agents[agent]}`),
  ];
}

/** True for a removed agent too: it was removed after its work. */
function isUp(status: string | undefined): boolean {
  return status !== undefined && !['wanted', 'creating', 'failed'].includes(status);
}
