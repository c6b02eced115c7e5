import { pause } from '@whoosh/lifecycle';
import { type Instant } from '@whoosh/stdx';
import { wasInterrupted } from '../domain/seat-deadline.ts';
import { type Parts } from '../parts.ts';
import * as queries from '../store/queries.ts';
import { applyInput } from './apply-input.ts';
import { type RegistrationCheck } from './registration-check.ts';
import { type RunningCouncils } from './running-councils.ts';

const COUNCILS_MAX = 100;
const INTERRUPTED = 'agents could not claim seats, because the service council was interrupted';

interface DeadlineDependencies extends Parts {
  readonly registration: RegistrationCheck;
  readonly running: RunningCouncils;
}

/**
 * Finds councils with an expired reservation or deadline in the tables, and gives them the time. The deadlines are only in the
 * tables, so a crash loses none.
 */
export function deadlineJob(deps: DeadlineDependencies) {
  let checkedAt: Instant | undefined;
  return async (signal: AbortSignal): Promise<void> => {
    while (!signal.aborted) {
      const running = await deps.running.count();
      deps.metrics.setRunning(running);
      // One time for both steps: a deadline that passes between them is judged by the next check.
      const at = deps.clock.now();
      if (running.length > 0) {
        await extendDeadlines(deps, at, wasInterrupted(checkedAt, at, deps.settings.deadlineCheckMs));
        await checkDeadlines(deps, at);
      }
      checkedAt = at;
      await pause(deps.settings.deadlineCheckMs, signal);
    }
  };
}

/**
 * While agents cannot claim seats, councils keep at least half of the usual time for claims. So a council does not fail because
 * the gateway stopped for a few minutes, or because its backup was restored on the next day.
 */
async function extendDeadlines(
  deps: DeadlineDependencies,
  at: Instant,
  isInterrupted: boolean,
): Promise<void> {
  const { db, registration, settings } = deps;
  const { seatDeadlineMs } = settings;
  const pageAfter = async (id?: string) =>
    await queries.formingUntil(db, at + seatDeadlineMs / 2, id, COUNCILS_MAX);
  let ids = await pageAfter();
  if (ids.length === 0) return;
  const reason = (await registration.problem()) ?? (isInterrupted ? INTERRUPTED : undefined);
  if (reason === undefined) return;
  const input = { kind: 'extend_deadline', at, by: 'council', until: at + seatDeadlineMs, reason } as const;
  for (; ids.length > 0; ids = await pageAfter(ids.at(-1))) {
    for (const id of ids) await applyInput(deps, id, input);
  }
}

async function checkDeadlines(deps: DeadlineDependencies, at: Instant): Promise<void> {
  const { index, isFromPulse } = deps.beats.now();
  const input = { kind: 'clock', at, by: 'council', beat: isFromPulse ? index : null } as const;
  for (const id of await queries.due(deps.db, at, COUNCILS_MAX)) await applyInput(deps, id, input);
}
