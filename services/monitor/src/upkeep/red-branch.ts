/** The source that watches the default branch: CI gives the hint, and a run without a model establishes the facts. */
import { type Instant } from '@whoosh/stdx';
import { breakageText, fixOrder, repairedText } from './domain/issue-text.ts';
import {
  afterCheck,
  afterIssue,
  areRepaired,
  ciState,
  failedJobs,
  findLastCheck,
  isRepairable,
  isRepaired,
  knownFailures,
  passesInCi,
  planCheck,
  type Tip,
} from './domain/red-branch.ts';
import { ended, inStep, type Run } from './domain/run.ts';
import { readEarlierCommits } from './earlier-commits.ts';
import * as sourceStore from './source-store.ts';
import { type SourceWork } from './source-work.ts';

/** Without a webhook, nothing tells that CI has ended. So a new tip is read this often, for this long. */
const CI_INTERVAL_MS = 15_000;
const CI_WATCHED_MS = 60 * 60_000;
const ONLY_REPORTED = 'WHOOSH only reports this failure. Repair it, or give the issue the label `bzzz-task`.';

/** Returns when to look again, if that is sooner than usual. */
export async function followBranch(work: SourceWork): Promise<Instant | undefined> {
  const { remote, rules, deps } = work.place;
  for (const run of inStep(work.runs, 'checking')) await takeFinding(work, run);
  const { defaultBranch: branch } = await remote.get();
  const commit = await remote.branches.findCommit(branch);
  if (commit === undefined) return undefined;
  const now = deps.clock.now();
  const since = work.memory?.tip?.commit === commit ? work.memory.tip.since : now;
  const ci = await remote.ci.listChecks(commit);
  const state = ciState(ci);
  const earlier = rules?.check_heads === true ? [] : await readEarlierCommits(work, commit);
  const oldCommit = work.memory?.oldCommit ?? commit;
  const followsFailure = earlier.some(({ dueAt }) => dueAt === null);
  const tip = { commit, ageMs: Math.abs(now - since), ci, isOld: commit === oldCommit, followsFailure };
  const seemsGood = state === 'green' && !followsFailure && !work.runs.some(isRepairable);
  await work.remember({
    oldCommit,
    tip: { commit, since },
    earlier,
    ...(seemsGood && { goodCommit: commit }),
  });
  await closeRepaired(work, tip);
  if (work.source.pause !== null) return undefined;
  // Without a sandbox, the source says so before the first failure.
  if (await work.mayRunCode()) {
    for (const run of inStep(work.runs, 'announcing')) await announce(work, run, branch);
    for (const run of inStep(work.runs, 'starting')) await startFix(work, run);
    if (inStep(work.runs, 'checking').length === 0) await checkTip(work, branch, tip);
  }
  const isOpen = state === 'pending' || (state === 'none' && rules?.check_heads !== true);
  if (isOpen && tip.ageMs < CI_WATCHED_MS) return now + CI_INTERVAL_MS;
  const times = earlier.flatMap(({ dueAt }) => dueAt ?? []);
  return times.length === 0 ? undefined : Math.min(...times);
}

/** Only a check of the present tip can close an issue. */
async function closeRepaired(work: SourceWork, { commit, ci }: Tip): Promise<void> {
  const last = findLastCheck(work.runs);
  const found = last?.facts.commit === commit ? last.facts.finding : undefined;
  if (found === undefined) return;
  for (const run of work.runs.filter((each) => each !== last && isRepairable(each))) {
    const { issue, finding } = run.facts;
    const isUnprovable = finding?.failing ? found.verdict === 'passed' : passesInCi(run, ci);
    if (isRepaired(run, found, ci))
      await work.closeRepaired(run, (open) => repairedText(run, { commit, found }, open));
    // A person decides what no run can show, as for a skipped test. The next failure then gets its own issue.
    else if (isUnprovable && issue && (await work.place.remote.issues.find(issue))?.state !== 'open')
      await work.change(run, { isStanding: false });
  }
}

async function checkTip(work: SourceWork, branch: string, tip: Tip): Promise<void> {
  const { source, memory, place } = work;
  const { commit, ci } = tip;
  const plan = source.isRequested
    ? { cause: place.deps.newId() }
    : planCheck(tip, work.runs, place.rules?.check_heads === true);
  if (plan === undefined) return;
  const { cause, ...purpose } = plan;
  const breakage = {
    ...(memory?.goodCommit !== undefined && { good: memory.goodCommit }),
    known: knownFailures(work.runs),
    is_red_in_ci: ciState(ci) === 'red',
  };
  const head = { commit, branch, base_branch: branch, breakage };
  const facts = { commit, jobs: failedJobs(ci), ...purpose };
  await work.startCheck({ cause, facts }, head, async (trx) => {
    if (source.isRequested) await sourceStore.save(trx, source, { is_requested: false });
  });
}

async function takeFinding(work: SourceWork, run: Run): Promise<void> {
  const check = await work.findEndedCheck(run);
  if (check === undefined) return;
  const finding = check.report?.breakage;
  if (finding === undefined) {
    const reason = check.reason ?? 'The version of its agent host has no upkeep.';
    return await work.change(run, ended('failed', { reason }));
  }
  const { commit = '' } = run.facts;
  if (finding.verdict === 'passed') await work.remember({ goodCommit: commit });
  const standing = work.runs.filter(({ isStanding, facts }) => {
    const tests = facts.finding?.failing?.tests;
    return isStanding && !(tests && areRepaired(tests, finding));
  });
  await work.change(run, afterCheck(run, finding, standing));
}

async function announce(work: SourceWork, run: Run, branch: string): Promise<void> {
  const { remote, rules } = work.place;
  const issue = await work.ensureIssue(run.id, run.createdAt, async () => {
    const merge = run.facts.finding?.merged_by;
    return breakageText(
      run,
      branch,
      merge === undefined ? undefined : (await remote.pulls.findMerged(merge))?.number,
    );
  });
  const next = afterIssue(run, issue, rules?.red_branch === 'fix');
  if (next.step === 'ended') await work.leaveToPerson(issue, ONLY_REPORTED);
  await work.change(run, next);
}

async function startFix(work: SourceWork, run: Run): Promise<void> {
  const { remote, rules } = work.place;
  const { issue: number = 0, finding } = run.facts;
  const [issue, before] = [await remote.issues.find(number), await work.findTask(number)];
  if (issue?.state !== 'open') return await work.change(run, ended('stopped'));
  // A person can have started work on it.
  if (rules?.red_branch !== 'fix' || before?.work != null) {
    await work.leaveToPerson(number, ONLY_REPORTED);
    return await work.change(run, ended('reported'));
  }
  if (!(await work.mayStartAgent())) return;
  const failing = finding?.failing;
  await work.startTask(
    run,
    { issue, before },
    { order: fixOrder(run, issue.body), ...(failing && { failing }) },
  );
}
