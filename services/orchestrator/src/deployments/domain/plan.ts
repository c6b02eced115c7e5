/**
 * What to do so that the running agents match the deployments. Pure and level-triggered: the same deployments and the same observation
 * give the same plan. So nothing depends on an event that a crash may have lost.
 *
 * P1  No agent is started for a deployment while an older one of it is still observed: no duplicate.
 * P2  An agent without a deployment under way is removed: no orphan.
 * P3  An attempt without an agent ends, or begins again: none missing.
 * P4  An agent of a team starts when the one before has stopped, or beside it as an early reviewer. They start only while fewer agents of their profile run than it allows. Others wait,
 *     with a reason and a position. Older teams come first, so that work ends before more begins, and a priority counts as age. Of the agents of a council, only some start at the same time,
 *     and each waits for a slot before its turn.
 * P5  An outage of NATS or the gateway costs no attempt: see `outage.ts`.
 * P6  One pass converges: after the plan has been carried out, the next plan is empty.
 * P7  A background run comes last, and gives up its container when other work finds none. That costs no attempt.
 */
import { type Instant } from '@whoosh/stdx';
import { type ContainerCounts } from '../../runtime/domain/containers.ts';
import { type Observed } from '../../runtime/domain/observed.ts';
import { isBackground } from '../../runtime/domain/background.ts';
import { BEHIND_OTHER_WORK, Capacity } from './capacity.ts';
import { type Deployment, isBeginnable, isUnderWay, isWaiting, wantsSlot } from './deployment.ts';
import { isExcused, type Outage } from './outage.ts';
import { byTurn, Queue } from './queue.ts';

export type PlanStep =
  | { readonly type: 'remove'; readonly ref: string; readonly why: RemovalReason }
  | { readonly type: 'begin' }
  | { readonly type: 'hold'; readonly reason: string; readonly position?: number }
  | { readonly type: 'grant_slot' }
  | { readonly type: 'queue_turn'; readonly reason: string }
  | { readonly type: 'see_running'; readonly generation: number; readonly ref: string }
  | { readonly type: 'end'; readonly generation: number; readonly reason: string }
  | { readonly type: 'postpone'; readonly generation: number; readonly reason: string }
  | { readonly type: 'gone' };

export type RemovalReason = 'unaccounted' | 'unwanted' | 'outdated' | 'ended' | 'late' | 'silent';

/** The steps of one deployment, in order. After a failed step, the others wait for the next pass. */
export interface DeploymentSteps {
  readonly deploymentId: string;
  readonly steps: readonly PlanStep[];
}

export interface PlanInput {
  readonly deployments: readonly Deployment[];
  readonly observed: readonly Observed[];
  /** Ids of healthy deployments whose agent no longer sends StatusClaims. */
  readonly silent?: ReadonlySet<string>;
  /** Ids of deployments whose last steps are still being taken. They get no new ones. */
  readonly busy?: ReadonlySet<string>;
  /** By id of the profile. */
  readonly agentsMax?: ReadonlyMap<string, number>;
  readonly containers?: ContainerCounts | undefined;
  /** Undefined when agents can work, and could lately. */
  readonly outage?: Outage | undefined;
  readonly now: Instant;
}

export function plan({
  deployments,
  observed,
  silent = new Set(),
  busy = new Set(),
  agentsMax = new Map(),
  containers,
  outage,
  now,
}: PlanInput): DeploymentSteps[] {
  const byDeployment = Map.groupBy(observed, ({ deploymentId }) => deploymentId);
  const known = new Set(deployments.map(({ id }) => id));
  const orphans = [...byDeployment].filter(([id]) => !known.has(id));
  const capacity = new Capacity(deployments, { agentsMax, busy, containers });
  const queue = new Queue();
  // A busy deployment that waits may begin or stay in the queue, so the positions behind it are unknown.
  const isOrderKnown = !deployments.some(({ id, status }) => status === 'wanted' && busy.has(id));
  const idle = deployments
    .filter(({ id }) => !busy.has(id))
    .toSorted((a, b) => Number(isBackground(a)) - Number(isBackground(b)) || byTurn(a, b));
  const isCrowded = deployments.some(
    (one) => !isBackground(one) && byDeployment.get(one.id)?.some(({ isBlocked }) => isBlocked),
  );
  return [
    ...orphans.map(([deploymentId, agents]) => ({ deploymentId, steps: removals(agents, 'unaccounted') })),
    ...idle.map((deployment) => ({
      deploymentId: deployment.id,
      steps: planDeployment(deployment, byDeployment.get(deployment.id) ?? [], {
        isSilent: silent.has(deployment.id),
        capacity,
        queue,
        isOrderKnown,
        isCrowded,
        outage,
        now,
      }),
    })),
  ].filter(({ deploymentId, steps }) => steps.length > 0 && !busy.has(deploymentId));
}

/** The limit of all agents that the runtime has no room for. */
const RUNTIME = 'runtime';

interface Context {
  readonly isSilent: boolean;
  readonly capacity: Capacity;
  readonly queue: Queue;
  readonly isOrderKnown: boolean;
  /** The runtime cannot start an agent that somebody waits for. */
  readonly isCrowded: boolean;
  readonly outage: Outage | undefined;
  readonly now: Instant;
}

function planDeployment(deployment: Deployment, observed: readonly Observed[], context: Context): PlanStep[] {
  if (deployment.status === 'removed') return removals(observed, 'unaccounted');
  if (deployment.status === 'draining') return [...removals(observed, 'unwanted'), { type: 'gone' }];
  if (isBackground(deployment) && (context.isCrowded || context.capacity.lacksContainer))
    return [...giveWay(deployment, context), ...removals(observed, 'outdated')];
  if (!isUnderWay(deployment)) {
    return [...removals(observed, 'outdated'), ...beginnings(deployment, context)];
  }
  const [current, ...duplicates] = observed.filter(({ generation }) => generation === deployment.generation);
  const outdated = observed.filter(({ generation }) => generation !== deployment.generation);
  const steps = current === undefined ? missing(deployment, context) : present(deployment, current, context);
  return [
    ...removals([...outdated, ...duplicates], 'outdated'),
    ...(steps.length === 0 && wantsSlot(deployment) ? turnSteps(deployment, context) : steps),
  ];
}

function giveWay(deployment: Deployment, context: Context): PlanStep[] {
  return isUnderWay(deployment)
    ? [{ type: 'postpone', generation: deployment.generation, reason: BEHIND_OTHER_WORK }]
    : holds(deployment, { reason: BEHIND_OTHER_WORK, limit: RUNTIME }, context);
}

function turnSteps(deployment: Deployment, { capacity }: Context): PlanStep[] {
  const reason = capacity.takeTurn(deployment);
  if (reason === undefined) return [{ type: 'grant_slot' }];
  return deployment.turn === 'queued' ? [] : [{ type: 'queue_turn', reason }];
}

function missing(deployment: Deployment, context: Context): PlanStep[] {
  const { status, generation } = deployment;
  if (status === 'creating') return beginnings(deployment, context);
  const type = isExcused(deployment, context.outage) ? 'postpone' : 'end';
  return [{ type, generation, reason: 'its agent no longer exists' }];
}

function present(deployment: Deployment, current: Observed, context: Context): PlanStep[] {
  const { isSilent, outage, now } = context;
  const { generation, status, healthyDeadlineAt } = deployment;
  const { ref, state } = current;
  const replace = (type: 'end' | 'postpone', reason: string, why: RemovalReason): PlanStep[] => [
    { type, generation, reason },
    { type: 'remove', ref, why },
  ];
  const isBlocked = current.isBlocked === true && status === 'creating';
  if (state === 'ended') {
    const type = isBlocked || isExcused(deployment, outage) ? 'postpone' : 'end';
    return replace(type, current.reason ?? 'its agent ended', 'ended');
  }
  if (status === 'healthy') {
    if (!isSilent || outage !== undefined) return [];
    return replace('end', 'its agent runs, but no longer sends StatusClaims', 'silent');
  }
  const isLate = healthyDeadlineAt !== null && healthyDeadlineAt <= now;
  if (isLate && isBlocked) return replace('postpone', current.reason ?? 'no place for its agent', 'late');
  if (isLate && outage === undefined) {
    const missed = state === 'running' ? 'no StatusClaim' : 'not running';
    const why = current.reason === undefined ? '' : `: ${current.reason}`;
    return replace('end', `${missed} before the deadline${why}`, 'late');
  }
  if (status !== 'creating') return [];
  if (state === 'running') return [{ type: 'see_running', generation, ref }];
  const { reason } = current;
  return reason === undefined ? [] : holds(deployment, { reason, limit: RUNTIME }, context);
}

function beginnings(deployment: Deployment, context: Context): PlanStep[] {
  const { capacity, outage, now } = context;
  if (capacity.isTeamStopping(deployment)) return [];
  if (!isBeginnable(deployment, now)) {
    // After the runtime had no room, the deployment keeps its position until its next start.
    const { reason, queuePosition } = deployment;
    return reason === null || queuePosition === undefined
      ? []
      : holds(deployment, { reason, limit: RUNTIME }, context);
  }
  const reason = outage?.reason ?? capacity.take(deployment);
  if (reason === undefined) return [{ type: 'begin' }];
  const limit = outage === undefined ? (deployment.profileAgentId ?? RUNTIME) : RUNTIME;
  return holds(deployment, { reason, limit }, context);
}

/** Only the agents of teams have a position, because a person waits for each of them. */
function holds(
  deployment: Deployment,
  { reason, limit }: { readonly reason: string; readonly limit: string },
  { queue, isOrderKnown }: Context,
): PlanStep[] {
  const { ownerKind, queuePosition: stored } = deployment;
  const counted = ownerKind === 'team' ? queue.join(limit, stored) : undefined;
  const position = isOrderKnown ? counted : (stored ?? counted);
  if (!isWaiting(deployment) || (deployment.reason === reason && position === stored)) return [];
  return [{ type: 'hold', reason, ...(position !== undefined && { position }) }];
}

function removals(observed: readonly Observed[], why: RemovalReason): PlanStep[] {
  return observed.map(({ ref }) => ({ type: 'remove', ref, why }));
}
