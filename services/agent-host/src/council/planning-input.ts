import { type briefs, type councils } from '@whoosh/contracts';
import { type AgentSession, RestError } from '@whoosh/deployed-agent';
import { PLANS_FOLDER } from '@whoosh/repository-rules/plans';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { withRetry } from '../with-retry.ts';

/** A monitor without the call looks like one that is away. These attempts last longer than the gap between two replicas. */
const ATTEMPTS_MAX = 4;

export interface Input extends briefs.PlanningInput {
  /** The monitor does not know the call, or the brief has no repository. An empty `branch` stands for the default branch. */
  readonly isMissing?: true;
}

/** What the council needs for a turn. Undefined when the monitor has none for this council at the moment. */
export async function readInput(
  { rest, taskId }: Pick<AgentSession, 'rest' | 'taskId'>,
  { attempt, plan_number: planNumber = 1 }: councils.CouncilView,
  signal: AbortSignal,
  log: Log,
): Promise<Input | undefined> {
  let isAway = false;
  const read = (attemptsMax?: number) =>
    withRetry(() => rest.planningInput(taskId), signal, log, attemptsMax).catch((cause: unknown) => {
      if (!(cause instanceof RestError)) throw cause;
      isAway = cause.isRetryable;
      log.warn({ err: cause }, 'the planning input was not read');
      return undefined;
    });
  // Only a monitor that knows the call asks for a further council.
  let input = await read(planNumber > 1 ? undefined : 1);
  if (input === undefined && planNumber === 1) {
    // This waits for the end of an outage. A monitor that still does not answer afterwards is of an earlier version.
    const task = await withRetry(() => rest.task(taskId), signal, log);
    const { title, body } = task.order ?? task;
    input = await read(ATTEMPTS_MAX);
    // A monitor that gives the brief a stage knows the call. It also fails while the orchestrator is away.
    if (input === undefined && isAway && task.brief !== undefined) return undefined;
    const nothing = { branch: '', points: [], question: null, may_ask: false, steps: [] };
    const place = { attempt, plan_number: planNumber, folder: PLANS_FOLDER };
    if (input === undefined) return { ...nothing, ...place, brief: { title, body }, isMissing: true };
  }
  return input?.attempt === attempt && input.plan_number === planNumber ? input : undefined;
}
