/** Decides which agents get the waiting tasks, and which ones lose their lease. Pure: the same state gives the same inputs. */
import { type Instant } from '@whoosh/stdx';
import { type Agent, PROFILE_PREFIX } from '../../agents/domain/agent.ts';
import { isOver, type Limit, limitMs } from '../../time/domain/limits.ts';
import { isSilent } from '../../agents/domain/silent-agent.ts';
import { Queue } from '../../deployments/domain/queue.ts';
import { type Assignment, type AssignmentInput, isLeased } from './assignment.ts';

/** From the offer to the answer of the agent. */
const ACCEPT_WITHIN: Limit = { msMin: 30_000, beats: 3 };

/** A team for which an agent can be started does not wait longer for a running one. */
const WAIT_FOR_IDLE: Limit = { msMin: 60_000, beats: 3 };

/** An agent that has just ended a round reports a moment later that it is idle. A shorter wait is not shown as a queue. */
const QUEUED_AFTER_MS = 5_000;

/** An agent that works longer than this loses its lease, even if it sends StatusClaims. After a wait for its model provider, it has this time again. */
const LEASE_MS_MAX = 24 * 3_600_000;

export interface BrokerView {
  /** Those that have not ended, oldest first. */
  readonly assignments: readonly Assignment[];
  /** All agents that accept assignments, those with a lease, and the holders of seats. */
  readonly agents: readonly Agent[];
  /** By the id of an assignment: the last moment at which its agent is known to have waited for its model provider. */
  readonly lastWaits?: ReadonlyMap<string, Instant>;
  readonly beatMs: number | undefined;
  readonly now: Instant;
}

export interface BrokerInput {
  readonly assignmentId: string;
  readonly input: AssignmentInput;
}

export function brokerInputs(view: BrokerView): BrokerInput[] {
  const { assignments, agents, beatMs, now } = view;
  const byId = new Map(agents.map((agent) => [agent.agentId, agent]));
  const busy = new Set(assignments.filter(isLeased).map(({ agentId }) => agentId));
  const queue = new Queue();
  return assignments.flatMap((assignment): BrokerInput[] => {
    const { id: assignmentId, epoch } = assignment;
    if (isLeased(assignment)) {
      const reason = lossOf(assignment, byId.get(assignment.agentId ?? ''), view);
      return reason === undefined
        ? []
        : [{ assignmentId, input: { type: 'revoked', at: now, epoch, reason } }];
    }
    const agent = choose(assignment, agents, busy);
    if (agent === undefined) {
      const canStart = assignment.seat?.candidates.some((id) => id.startsWith(PROFILE_PREFIX)) ?? false;
      return canStart && isOver(WAIT_FOR_IDLE, beatMs, assignment.updatedAt, now)
        ? [{ assignmentId, input: { type: 'abandoned', at: now, reason: 'no running agent is idle' } }]
        : holds(assignment, queue, now);
    }
    const { agentId } = agent;
    busy.add(agentId);
    const acceptUntil = now + limitMs(ACCEPT_WITHIN, beatMs);
    return [{ assignmentId, input: { type: 'offered', at: now, agentId, acceptUntil } }];
  });
}

function holds(
  { id, seat, queuePosition, updatedAt }: Assignment,
  queue: Queue,
  now: Instant,
): BrokerInput[] {
  if (seat === undefined) return [];
  const position = queue.join('running agents', queuePosition);
  if (position === queuePosition || now - updatedAt < QUEUED_AFTER_MS) return [];
  return [{ assignmentId: id, input: { type: 'held', at: now, position } }];
}

export function isLeaseOverdue(
  assignment: Assignment,
  { lastWaits, now }: Pick<BrokerView, 'lastWaits' | 'now'>,
): boolean {
  const since = Math.max(assignment.updatedAt, lastWaits?.get(assignment.id) ?? 0);
  return isLeased(assignment) && now - since >= LEASE_MS_MAX;
}

/** Why the agent loses its lease. It may be silent for as long as it promised. */
function lossOf(assignment: Assignment, agent: Agent | undefined, view: BrokerView): string | undefined {
  const { agentId, acceptUntil } = assignment;
  const { beatMs, now } = view;
  if (agent === undefined || agent.removedAt !== null) return `${agentId} has left`;
  if (acceptUntil !== null && acceptUntil <= now) return `${agentId} did not accept in time`;
  if (isLeaseOverdue(assignment, view)) return `${agentId} did not finish within a day`;
  return isSilent(agent, beatMs, now) ? `${agentId} is silent` : undefined;
}

/** An idle, suitable agent: the best candidate of the seat first. The agent that lost the last lease comes last. */
function choose(
  assignment: Assignment,
  agents: readonly Agent[],
  busy: ReadonlySet<string | null>,
): Agent | undefined {
  const candidates = assignment.seat?.candidates ?? [];
  const rank = ({ agentId }: Agent): number =>
    candidates.includes(agentId) ? candidates.indexOf(agentId) : candidates.length;
  const suitable = agents
    .filter((agent) => agent.activity === 'idle' && !busy.has(agent.agentId) && isSuitable(agent, assignment))
    .toSorted((a, b) => rank(a) - rank(b));
  return suitable.find(({ agentId }) => agentId !== assignment.agentId) ?? suitable[0];
}

/** The agents of a pool work for teams only: without a seat, their result could not become a pull request. */
function isSuitable(agent: Agent, { seat, role, capabilities }: Assignment): boolean {
  const { agentId, capabilities: own } = agent;
  return (
    // An agent may claim a seat without accepting other tasks.
    (agent.acceptsAssignments || seat?.candidates[0] === agentId) &&
    agent.removedAt === null &&
    agent.status === 'online' &&
    (seat !== undefined || agent.source !== 'deployed') &&
    (role === null || agent.role === role) &&
    (seat?.candidates.includes(agentId) ||
      capabilities.every((one) => own.includes(one) || own.includes('*')))
  );
}
