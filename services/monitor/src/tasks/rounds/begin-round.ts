import { type agents, type claimedWork, type tasks } from '@whoosh/contracts';
import { workRules } from '@whoosh/contracts/work-kinds';
import { type Connection } from '@whoosh/db';
import { type Clock } from '@whoosh/stdx';
import { estimateSeconds } from './domain/estimate.ts';
import { sharesFiles } from './domain/overlaps.ts';
import * as roundStore from './store.ts';

interface BegunTask {
  readonly taskId: string;
  readonly attempt: number;
  readonly repositoryId: string;
  readonly request: tasks.TaskRequest | undefined;
}

/**
 * Stores when the agent of a seat has begun, and returns what its StatusClaims need. The estimate is made once, so a host that starts
 * again keeps its promise. Undefined for a seat without a running round.
 */
export async function beginRound(
  { db, clock }: { readonly db: Connection; readonly clock: Clock },
  { request, ...task }: BegunTask,
  seat: agents.AgentSeat | undefined,
): Promise<claimedWork.ClaimBasis | undefined> {
  if (seat?.owner_kind !== 'team' || seat.has_ended) return undefined;
  const kind = seat.role === 'reviewer' ? 'review' : workRules(request).timedAs;
  const round = { ...task, kind, round: seat.round, agentId: seat.agent_id };
  const [known, repository] = await Promise.all([
    roundStore.find(db, round),
    kind === 'change' && sharesFiles(request) ? roundStore.claimKey(db, task.repositoryId) : undefined,
  ]);
  const { beganAt, estimateSeconds: seconds } =
    known ??
    (await roundStore.begin(db, round, {
      beganAt: clock.now(),
      estimateSeconds: estimateSeconds(await roundStore.ended(db, round)),
    }));
  const passedSeconds = Math.floor(Math.max(0, clock.now() - beganAt) / 1_000);
  return {
    ...(repository !== undefined && { repository }),
    seconds_left: seconds === null ? null : seconds - passedSeconds,
  };
}
