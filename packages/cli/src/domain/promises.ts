/** Describes the work of agents, and finds the promises that they have not kept. */
import type { agents, deployments } from '@whoosh/contracts';
import { activityOf } from '@whoosh/contracts/words';
import { plural } from '@whoosh/stdx';
import { unixMs } from '../unix-ms.ts';
import { duration } from './words.ts';

type Agent = Pick<agents.AgentView, 'agent_id' | 'status' | 'last_seen' | 'last_claim'>;
type Deployment = Pick<deployments.DeploymentView, 'agent_id' | 'status' | 'desired' | 'healthy_deadline_at'>;

/**
 * The promise that an agent has not kept, as a sentence. Undefined when it is not late. The beat of its last StatusClaim counts, not the
 * current beat: the agent may have finished since then.
 */
export function brokenPromise(
  { status, last_seen: seen, last_claim: claim }: Agent,
  nowMs: number,
): string | undefined {
  if (status === 'offline') return undefined;
  if (status === 'stale')
    return `promised a StatusClaim per beat, and has sent none for ${duration(nowMs - unixMs(seen ?? ''))}`;
  const due = claim?.due_beat ?? null;
  if (claim === null || due === null || claim.beat_index <= due) return undefined;
  return `promised a result by beat ${due}, ${plural(claim.beat_index - due, 'beat')} ago`;
}

const IDLE_STATES: ReadonlySet<string> = new Set(['idle', 'completed', 'failed']);

/** Such as "executing, 40 % done, 3 files changed, quiet for 11 min". */
export function workText({ status, last_claim: claim }: Agent): string {
  if (status !== 'online' || claim === null) return status;
  if (IDLE_STATES.has(claim.state)) return claim.state;
  const { progress, files_changed: files = 0, quiet_seconds: quietSeconds = 0 } = claim;
  return [
    activityOf(claim),
    ...(progress === null ? [] : [`${Math.floor(progress * 100 + 1e-6)} % done`]),
    ...(files === 0 ? [] : [`${plural(files, 'file')} changed`]),
    ...(claim.is_quiet === true ? [`quiet for ${duration(quietSeconds * 1_000)}`] : []),
  ].join(', ');
}

/** For an agent that is not late. Without a promise, nobody knows whether it is on time. */
export function openPromise({ status, last_claim: claim }: Agent): string {
  if (status !== 'online' || claim === null || IDLE_STATES.has(claim.state)) return '–';
  if (claim.due_beat === null) return 'no estimate';
  return `on time, ${plural(claim.due_beat - claim.beat_index, 'beat')} left`;
}

/** Agents that were started and have not reported in time. They are not in the list of agents yet. */
export function lateStart(
  { status, desired, healthy_deadline_at: deadline }: Deployment,
  nowMs: number,
): string | undefined {
  const isStarting = desired === 'present' && (status === 'creating' || status === 'running');
  if (!isStarting || deadline === null || nowMs <= unixMs(deadline)) return undefined;
  return `had to send its first StatusClaim ${duration(nowMs - unixMs(deadline))} ago`;
}
