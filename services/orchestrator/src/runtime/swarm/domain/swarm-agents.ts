/** Reads from the services and tasks of a swarm which agents exist. Each attempt of a deployment is one service with one task. */
import { type Instant } from '@whoosh/stdx';
import { type DockerProblem, problemOfTask } from '../../../docker/domain/docker-problem.ts';
import { type Observed } from '../../domain/observed.ts';

export interface SwarmService {
  readonly id: string;
  readonly name: string;
  readonly createdAt: Instant;
  readonly deploymentId: string;
  readonly generation: number;
}

export interface SwarmTask {
  readonly serviceId: string;
  readonly serviceName: string;
  readonly deploymentId: string;
  readonly generation: number;
  /** `Status.State` of the Docker API. */
  readonly state: string;
  readonly desiredState: string;
  readonly error: string | undefined;
  readonly exitCode: number | undefined;
  readonly createdAt: Instant;
  readonly nodeId: string | undefined;
  readonly image?: string | undefined;
}

export interface SwarmAgent extends Observed {
  /** What keeps it from starting, or has ended it. */
  readonly problem?: DockerProblem | undefined;
  /** Its service is gone, and with it its log. */
  readonly isRemoved?: boolean;
}

/** Docker gives no reason when it does not schedule a task, for example when a network has no free address. */
export const NEW_MAX_MS = 10_000;

const ENDED = new Set(['complete', 'shutdown', 'failed', 'rejected', 'remove', 'orphaned']);
const WANTED = new Set([
  'new',
  'ready',
  'running',
  'accepted',
  'assigned',
  'preparing',
  'starting',
  'pending',
]);

export interface SwarmState {
  readonly services: readonly SwarmService[];
  readonly tasks: readonly SwarmTask[];
  /** Nodes that do not answer. Their tasks keep their last state. */
  readonly downNodes?: ReadonlySet<string>;
  readonly now: Instant;
}

/** Also reports agents whose service is gone while their container still stops. */
export function swarmAgents({ services, tasks, downNodes = new Set(), now }: SwarmState): SwarmAgent[] {
  const byService = Map.groupBy(tasks, ({ serviceId }) => serviceId);
  const known = new Set(services.map(({ id }) => id));
  const stopping = tasks.filter(
    ({ serviceId, state, nodeId }) =>
      !known.has(serviceId) && !ENDED.has(state) && !(nodeId !== undefined && downNodes.has(nodeId)),
  );
  return [
    ...services.map((service) => agentOf(service, newest(byService.get(service.id) ?? []), now)),
    ...stopping.map(({ serviceName: ref, deploymentId, generation }) => ({
      ref,
      deploymentId,
      generation,
      state: 'ended' as const,
      reason: 'its service was removed',
      isRemoved: true,
    })),
  ];
}

/** Whether the tasks contain one of a removed service, which may be on a node that does not answer. */
export function hasStoppingTask({ services, tasks }: Pick<SwarmState, 'services' | 'tasks'>): boolean {
  const known = new Set(services.map(({ id }) => id));
  return tasks.some(({ serviceId, state }) => !known.has(serviceId) && !ENDED.has(state));
}

function agentOf(
  { name: ref, deploymentId, generation, createdAt }: SwarmService,
  task: SwarmTask | undefined,
  now: Instant,
): SwarmAgent {
  const agent = { ref, deploymentId, generation };
  if (task === undefined || task.state === 'new') {
    if (now - createdAt <= NEW_MAX_MS) return { ...agent, state: 'starting' };
    const reason = `Docker has not scheduled it for ${NEW_MAX_MS / 1_000} s; its network may have no free address`;
    return { ...agent, state: 'starting', problem: 'not_scheduled', reason };
  }
  const { state, desiredState, error } = task;
  if (ENDED.has(state)) {
    const problem = problemOfTask(error ?? '');
    // Most agents end because of an error of their own.
    const reason = reasonOfEnd(task);
    return {
      ...agent,
      state: 'ended',
      reason,
      ...(problem !== 'other' && { problem }),
      ...blockedBy(problem),
    };
  }
  if (!WANTED.has(desiredState)) return { ...agent, state: 'ended', reason: 'its node is down or drained' };
  if (state === 'running') return { ...agent, state: 'running' };
  if (error === undefined) return { ...agent, state: 'starting' };
  const problem = problemOfTask(error);
  return { ...agent, state: 'starting', reason: error, problem, ...blockedBy(problem) };
}

/** What only an operator can add. The agent is not to blame. */
const MISSING = new Set<DockerProblem>([
  'no_resources',
  'no_suitable_node',
  'image_missing',
  'network_missing',
]);

function blockedBy(problem: DockerProblem): Pick<Observed, 'isBlocked'> {
  return MISSING.has(problem) ? { isBlocked: true } : {};
}

function newest(tasks: readonly SwarmTask[]): SwarmTask | undefined {
  return tasks.toSorted((a, b) => b.createdAt - a.createdAt)[0];
}

function reasonOfEnd({ state, error, exitCode }: SwarmTask): string {
  if (state === 'rejected') return error ?? 'Docker rejected it';
  // 128 + 9: the kernel kills a container that exceeds its memory with SIGKILL.
  if (exitCode === 137) return 'it was killed, perhaps because it exceeded its memory limit';
  return exitCode === undefined ? (error ?? `it is ${state}`) : `it exited with ${exitCode}`;
}
