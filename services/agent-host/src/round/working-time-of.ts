import { type AgentSession } from '@whoosh/deployed-agent';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { withRetry } from '../with-retry.ts';
import { WorkingTime } from './working-time.ts';

/** The working time that counts in the limit of this agent's task. */
export async function workingTimeOf(
  { rest, agentId }: Pick<AgentSession, 'rest' | 'agentId'>,
  signal: AbortSignal,
  log: Log,
): Promise<WorkingTime> {
  return await WorkingTime.open((ownMs) => {
    // Only the first report must succeed: the next one contains the same time.
    const attemptsMax = ownMs === 0 ? undefined : 1;
    return withRetry(() => rest.reportWork(agentId, ownMs), signal, log, attemptsMax);
  });
}
