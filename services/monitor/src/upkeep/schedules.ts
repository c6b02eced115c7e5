/** A schedule has one issue, and each run is an attempt of its task. A new issue would notify people before there is something to see. */
import { localTime, nextRun, type Schedule } from '@whoosh/repository-rules';
import { assert, type Instant } from '@whoosh/stdx';
import * as workStore from '../tasks/work-store.ts';
import { scheduleNotices, scheduleOrder, scheduleText } from './domain/issue-text.ts';
import { ended, isBusy, type Run } from './domain/run.ts';
import * as sourceStore from './source-store.ts';
import { type SourceWork } from './source-work.ts';

/** Returns the time of its next run. */
export async function followSchedule(work: SourceWork, schedule: Schedule): Promise<Instant | undefined> {
  const { source, place } = work;
  const now = place.deps.clock.now();
  const [timing, next] = [`${schedule.cron} ${schedule.time_zone}`, nextRun(schedule, now)];
  const planned = work.memory?.timing === timing ? (work.memory.nextAt ?? Infinity) : Infinity;
  const [last] = work.runs.filter(({ facts }) => facts.isPauseNotice !== true);
  // People do not want the runs that a pause, or a pull request which they have closed, has held back.
  const skippedUntil = Math.max(source.resumedAt ?? 0, last?.result === 'closed' ? (last.endedAt ?? 0) : 0);
  const isMissed = planned <= now && planned > skippedUntil && source.pause === null;
  await work.remember({ timing, notices: scheduleNotices(schedule), nextAt: isMissed ? planned : next });
  if (source.pause !== null || !(await work.mayRunCode())) return undefined;
  const number = await ensureOwnIssue(work, schedule);
  if (last?.step === 'working' && (isMissed || source.isRequested)) work.wait = 'last_run';
  else if (last?.step !== 'starting' && (isMissed || source.isRequested)) {
    const cause = source.isRequested ? place.deps.newId() : localTime(schedule, planned);
    await work.add({ cause, step: 'starting', facts: { issue: number } }, async (trx) => {
      if (source.isRequested) await sourceStore.save(trx, source, { is_requested: false });
    });
  }
  const run = work.runs.find(({ step }) => step === 'starting');
  // The runs that are missed until its agent starts become this one.
  if (work.wait !== 'last_run') await work.remember({ nextAt: next });
  if (run !== undefined) await start(work, run, schedule, number);
  return next;
}

async function ensureOwnIssue(work: SourceWork, schedule: Schedule): Promise<number> {
  const { source, place } = work;
  const { deps, remote } = place;
  if (source.mayReopen) {
    const issue = await remote.issues.find(work.memory?.issue ?? 0);
    if (issue === undefined)
      await work.remember({ issue: undefined, key: deps.newId(), since: deps.clock.now() });
    else if (issue.state === 'closed') await remote.issues.update(issue.number, { state: 'open' });
    await sourceStore.save(deps.db, source, { may_reopen: false });
  }
  assert(work.memory, 'the rules name this schedule');
  const { key, since, issue: known } = work.memory;
  const issue = known ?? (await work.ensureIssue(key, since, () => Promise.resolve(scheduleText(schedule))));
  await work.remember({ issue });
  return issue;
}

async function start(work: SourceWork, run: Run, schedule: Schedule, number: number): Promise<void> {
  const { deps, remote } = work.place;
  const [issue, before] = [await remote.issues.find(number), await work.findTask(number)];
  if (issue?.state !== 'open') {
    await sourceStore.pause(deps.db, work.source, 'issue_closed');
    return await work.change(run, ended('stopped'));
  }
  if (before !== undefined && isBusy(before)) work.wait = 'other_work';
  if (work.wait !== null || !(await work.mayStartAgent())) return;
  const rejected = [];
  for (const { result, facts } of work.runs) {
    const { taskId, attempt } = facts;
    if (result !== 'closed' || taskId === undefined || attempt === undefined) continue;
    const results = await workStore.results(deps.db, { taskId, attempt });
    rejected.push(
      results.findLast(({ title }) => title !== null)?.title ?? `pull request ${facts.pullRequest}`,
    );
  }
  await work.startTask(run, { issue, before }, { order: scheduleOrder(schedule, rejected) });
}
