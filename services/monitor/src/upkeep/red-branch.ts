/** The source that watches the default branch: CI gives the hint, and a run without a model establishes the facts. */
import { upkeep } from '@whoosh/contracts';
import { type CheckList } from '@whoosh/forge';
import { type Instant } from '@whoosh/stdx';
import { breakageText, fixOrder, repairedText } from './domain/issue-text.ts';
import {
  afterCheck,
  afterIssue,
  ciState,
  isRepairable,
  isRepairedInCheck,
  isRepairedInCi,
  knownFailures,
} from './domain/red-branch.ts';
import { ended, inStep, type Run } from './domain/run.ts';
import * as sourceStore from './source-store.ts';
import { type SourceWork } from './source-work.ts';

/** Without a webhook, nothing tells that CI has ended. So a new tip is read this often, for this long. */
const CI_INTERVAL_MS = 15_000;
const CI_WATCHED_MS = 60 * 60_000;
const JOBS_MAX = 20;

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
  await work.remember({
    oldCommit: work.memory?.oldCommit ?? commit,
    tip: { commit, since },
    ...(state === 'green' && { goodCommit: commit }),
  });
  for (const run of work.runs.filter(isRepairable))
    if (isRepairedInCi(run, ci)) await work.closeRepaired(run, (open) => repairedText(commit, open));
  if (work.source.pause !== null) return undefined;
  // Without a sandbox, the source says so before the first failure.
  if (await work.mayRunCode()) {
    for (const run of inStep(work.runs, 'announcing')) await announce(work, run, branch);
    for (const run of inStep(work.runs, 'starting')) await startFix(work, run);
    if (inStep(work.runs, 'checking').length === 0) await checkTip(work, { branch, commit, ci });
  }
  const isOpen = state === 'pending' || (state === 'none' && rules?.check_heads !== true);
  return isOpen && Math.abs(now - since) < CI_WATCHED_MS ? now + CI_INTERVAL_MS : undefined;
}

async function checkTip(
  work: SourceWork,
  { branch, commit, ci }: { readonly branch: string; readonly commit: string; readonly ci: CheckList },
): Promise<void> {
  const { source, memory, place } = work;
  const { deps, rules } = place;
  const state = ciState(ci);
  const needsCheck =
    state === 'red' ||
    (state === 'none' && rules?.check_heads === true) ||
    (state === 'green' && work.runs.some(isRepairable));
  const cause = source.isRequested ? deps.newId() : `${commit}${state === 'red' ? ' red' : ''}`;
  const isNew = commit !== memory?.oldCommit && !work.runs.some((run) => run.cause === cause);
  if (!source.isRequested && !(needsCheck && isNew)) return;
  const failed = ci.checks.filter((check) => check.state === 'failed').slice(0, JOBS_MAX);
  const breakage = {
    ...(memory?.goodCommit !== undefined && { good: memory.goodCommit }),
    known: knownFailures(work.runs).slice(0, upkeep.KNOWN_FAILURES_MAX),
    is_red_in_ci: state === 'red',
  };
  const head = { commit, branch, base_branch: branch, breakage };
  const facts = { commit, jobs: failed.map(({ name, url }) => ({ name, url })) };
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
  for (const earlier of work.runs.filter(isRepairable))
    if (isRepairedInCheck(earlier, { ...run.facts, finding }))
      await work.closeRepaired(earlier, (open) => repairedText(commit, open));
  const standing = work.runs.filter(({ isStanding }) => isStanding);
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
  await work.change(run, afterIssue(run, issue, rules?.red_branch === 'fix'));
}

async function startFix(work: SourceWork, run: Run): Promise<void> {
  const { remote, rules } = work.place;
  const { issue: number = 0, finding } = run.facts;
  const [issue, before] = [await remote.issues.find(number), await work.findTask(number)];
  if (issue?.state !== 'open') return await work.change(run, ended('stopped'));
  // A person can have started work on it.
  if (rules?.red_branch !== 'fix' || before?.work != null) return await work.change(run, ended('reported'));
  if (!(await work.mayStartAgent())) return;
  const failing = finding?.failing;
  await work.startTask(
    run,
    { issue, before },
    { order: fixOrder(run, issue.body), ...(failing && { failing }) },
  );
}
