/** What WHOOSH itself is doing, from the events of its entities. WHOOSH reports it with StatusClaims, as an agent does. */
import {
  type backbeat,
  type CloudEvent,
  type councils,
  type deployments,
  type repositories,
  type scaling,
  type tasks,
  type teams,
} from '@whoosh/contracts';

/** The phases that existing readers know. */
export type OperationPhase = 'started' | 'indexing' | 'querying' | 'ranking' | 'completed' | 'failed';

export interface Operation {
  /** The kind and the id of the entity, such as `round:0199…`. The `task_id` of the StatusClaims. */
  readonly id: string;
  readonly state: backbeat.ClaimState;
  readonly phase: OperationPhase;
  readonly notes: string;
}

/** Reverb accepts 17 claims of one agent per beat. */
export const CLAIMS_PER_BEAT_MAX = 16;
/** Further operations are not reported. */
export const OPERATIONS_MAX = 1_000;

const OVER = {
  completed: { state: 'completed', phase: 'completed' },
  failed: { state: 'failed', phase: 'failed' },
  // A claim has no state for work that is no longer wanted.
  cancelled: { state: 'failed', phase: 'failed' },
} as const;

const ROUND_PHASES = {
  propose: 'indexing',
  critique: 'querying',
  revise: 'indexing',
  vote: 'ranking',
} as const satisfies Record<councils.RoundView['phase'], OperationPhase>;

const executing = (phase: OperationPhase) => ({ state: 'executing', phase }) as const;

/** The operation that an event is about. Undefined: the event says nothing about one. */
export function toOperation({ type, data }: Pick<CloudEvent, 'type' | 'data'>): Operation | undefined {
  switch (type.split('.')[1]) {
    case 'repository':
      return scanOperation(data as repositories.RepositoryView);
    case 'task':
      return analysisOfTask(data as tasks.TaskView);
    case 'team':
      return analysisOfTeam(data as teams.TeamView);
    case 'council':
      return roundOperation(data as councils.CouncilView);
    case 'deployment':
      return deploymentOperation(data as deployments.DeploymentView);
    case 'scaling':
      return waveOperation(data as scaling.ScalingOperationView);
    default:
      return undefined;
  }
}

function scanOperation({
  id,
  full_name: name,
  sync_status: status,
  removed_at: removed,
}: repositories.RepositoryView): Operation {
  const isScanning = removed === null && (status === 'pending' || status === 'initial_scan');
  const step = isScanning ? executing('indexing') : status === 'error' ? OVER.failed : OVER.completed;
  return { id: `scan:${id}`, ...step, notes: `reads the issues of ${name}` };
}

/** The analysis lasts from the trigger of a task until its team is complete. */
function analysisOfTask({ id, kind, status, title }: tasks.TaskView): Operation | undefined {
  if (kind !== 'work') return undefined;
  const isOver = status === 'completed' || status === 'cancelled';
  if (status !== 'open' && !isOver) return undefined;
  return {
    id: `analysis:${id}`,
    ...(isOver ? OVER.cancelled : executing('started')),
    notes: `composes a team for "${title}"`,
  };
}

function analysisOfTeam({ task_id: id, status, name }: teams.TeamView): Operation {
  const operation = { id: `analysis:${id}`, notes: `composes ${name}` };
  if (status === 'waiting')
    return {
      ...operation,
      state: 'blocked',
      phase: 'ranking',
      notes: `waits for suitable agents for ${name}`,
    };
  // A team that ends after its composition has no analysis any more.
  return { ...operation, ...(status === 'cancelled' || status === 'failed' ? OVER.failed : OVER.completed) };
}

function roundOperation({ id, status, project_name: project, round }: councils.CouncilView): Operation {
  const notes = `council of ${project}`;
  if (status === 'forming')
    return { id: `round:${id}`, state: 'planning', phase: 'started', notes: `${notes}: forming` };
  if (status !== 'active') return { id: `round:${id}`, ...OVER[status], notes };
  const phase = round?.phase ?? 'propose';
  return {
    id: `round:${id}`,
    ...executing(ROUND_PHASES[phase]),
    notes: `${notes}: round ${round?.number ?? 1}, ${phase}`,
  };
}

function deploymentOperation({ id, status, role, project }: deployments.DeploymentView): Operation {
  const steps = {
    wanted: executing('started'),
    creating: executing('started'),
    running: executing('querying'),
    healthy: OVER.completed,
    draining: OVER.completed,
    removed: OVER.completed,
    failed: OVER.failed,
  } as const;
  return {
    id: `deployment:${id}`,
    ...steps[status],
    notes: `starts an agent as ${role} for ${project ?? 'the pool'}`,
  };
}

function waveOperation({
  id,
  status,
  direction,
  role,
  waves,
  wave_sizes: sizes,
}: scaling.ScalingOperationView): Operation {
  const steps = {
    running: executing('querying'),
    held: { state: 'blocked', phase: 'querying' },
    ...OVER,
  } as const;
  return {
    id: `wave:${id}`,
    ...steps[status],
    notes: `scales ${role} ${direction}: wave ${waves.length} of ${sizes.length}`,
  };
}

interface Tracked {
  readonly operation: Operation;
  /** The number of the beat that reported it last. 0: none yet. */
  claimedAt: number;
}

/** The operations that are not over, and those that ended in this bar. */
export class OwnOperations {
  readonly #tracked = new Map<string, Tracked>();
  #beats = 0;

  /** `isPast`: the event was published before this process started, so an end in it was reported already. */
  apply(operation: Operation, { isPast = false }: { readonly isPast?: boolean } = {}): void {
    const known = this.#tracked.get(operation.id);
    const over = isOver(operation);
    // Most events change entities whose operation ended long ago.
    if (over && (known === undefined || isOver(known.operation))) return;
    if (over && isPast) {
      this.#tracked.delete(operation.id);
      return;
    }
    if (known === undefined && this.#tracked.size >= OPERATIONS_MAX) return;
    this.#tracked.set(operation.id, { operation, claimedAt: over ? 0 : (known?.claimedAt ?? 0) });
  }

  /** The operations to report in this beat: those that waited longest, ended ones first. */
  next(): Operation[] {
    this.#beats += 1;
    const due = [...this.#tracked.values()]
      .filter(({ operation, claimedAt }) => !isOver(operation) || claimedAt === 0)
      .toSorted(
        (a, b) => a.claimedAt - b.claimedAt || Number(isOver(b.operation)) - Number(isOver(a.operation)),
      )
      .slice(0, CLAIMS_PER_BEAT_MAX);
    for (const tracked of due) tracked.claimedAt = this.#beats;
    return due.map(({ operation }) => operation);
  }

  /** Forgets the operations whose end was reported. */
  onDownbeat(): void {
    for (const [id, { operation, claimedAt }] of this.#tracked)
      if (isOver(operation) && claimedAt > 0) this.#tracked.delete(id);
  }
}

function isOver({ state }: Operation): boolean {
  return state === 'completed' || state === 'failed';
}
