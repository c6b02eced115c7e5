import { type AdvisoryLock } from '@whoosh/db';
import { classifyFailure, isDependencyUnavailable } from '@whoosh/contracts/failures';
import { FORGE, isUnavailableAfter } from '@whoosh/forge';
import { storedError } from '@whoosh/outbox';
import { settleAll } from '@whoosh/lifecycle';
import { backoffCeilingMs } from '@whoosh/stdx';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { RETRY_DELAY } from '../../base/domain/planned-time.ts';
import { isMonitored } from '../../repositories/domain/repository.ts';
import { type RepositoryStore } from '../../repositories/store.ts';
import { type IssueProblems } from '../issue-problems.ts';
import { TaskChanged } from './change-task.ts';
import { type DueCheck, type TriggerEventCheckStore, type NextCheck } from './check-store.ts';
import { TriggerEventCheck, type TriggerEventCheckDeps } from './trigger-event-check.ts';
import { type DiscussionDeps, readDiscussion } from './read-discussion.ts';

export interface CheckDueDeps extends TriggerEventCheckDeps, DiscussionDeps {
  readonly lock: AdvisoryLock;
  readonly checks: TriggerEventCheckStore;
  readonly repositories: RepositoryStore;
  readonly problems: IssueProblems;
  readonly log: Log;
  readonly checkNow: () => void;
}

const CHECKS_PER_ROUND = 50;
/** The checks leave most of the requests that may run at once to the labels and the pull requests. */
const CONCURRENT_MAX = 2;

/** One round over the checks that are due. One replica does this at a time, so no sentence is written twice. */
export async function checkDue(deps: CheckDueDeps): Promise<void> {
  const { db, forge, lock, checks, clock } = deps;
  // An outage must not count as a failure of each check.
  if (forge.state !== 'ok') return;
  const waiting = await checks.due(db, clock.now(), CHECKS_PER_ROUND);
  if (waiting.length === 0 || !(await lock.tryAcquire())) return;
  if (waiting.length === CHECKS_PER_ROUND) deps.checkNow();
  const next = async (): Promise<void> => {
    for (let due = waiting.shift(); due !== undefined; due = waiting.shift())
      if (!(await checkOne(deps, due))) waiting.length = 0;
  };
  // The next round must not begin while a check of this one still runs.
  await settleAll(Array.from({ length: CONCURRENT_MAX }, next));
}

/** Returns false when Gitea is unavailable. */
async function checkOne(deps: CheckDueDeps, due: DueCheck): Promise<boolean> {
  const { db, forge, checks, problems, clock, log } = deps;
  const { repositoryId, number } = due;
  const shown = () =>
    problems.list().find((each) => each.repositoryId === repositoryId && each.issue === `#${number}`);
  try {
    await checks.checked(db, due, await check(deps, due));
    if (shown()?.isOfTriggerEvents) await problems.update(repositoryId, [], [number]);
  } catch (error) {
    if (error instanceof TaskChanged) {
      deps.checkNow();
      return true;
    }
    const { dependency } = classifyFailure(error);
    if (isDependencyUnavailable(error) && dependency === 'database') throw error;
    if (dependency === FORGE && (await isUnavailableAfter(forge, error))) return false;
    log.warn(
      { err: error, repository: repositoryId, number },
      'trigger events not checked, trying again later',
    );
    await checks.failed(db, due, clock.now() + backoffCeilingMs(RETRY_DELAY, due.failures + 1));
    // The check of a label names its own problem.
    if (due.failures > 0 && shown() === undefined)
      await problems.update(repositoryId, [
        {
          number,
          problem: `cannot read its assignments and mentions: ${storedError(error)}`,
          isOfTriggerEvents: true,
        },
      ]);
  }
  return true;
}

async function check(deps: CheckDueDeps, { repositoryId, number }: DueCheck): Promise<NextCheck | undefined> {
  const repository = await deps.repositories.get(deps.db, repositoryId);
  if (!isMonitored(repository)) return undefined;
  const discussion = await readDiscussion(deps, repository, number);
  if (discussion === 'gone') await deps.recorder.recordNumber(repository, number, 'poll');
  return typeof discussion === 'string' ? undefined : new TriggerEventCheck(deps, discussion).run();
}
