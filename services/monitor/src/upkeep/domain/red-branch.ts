/** What CI and the checks of the host mean for the default branch. */
import { upkeep } from '@whoosh/contracts';
import { type CheckList } from '@whoosh/forge';
import { type Instant } from '@whoosh/stdx';
import { FIRST_REPORT_MS, OTHER_CHECKS_MS } from '../../pull-requests/ci/domain/judge-ci.ts';
import { ended, type FailedJob, type Run, type RunChange } from './run.ts';

const JOBS_MAX = 20;
/** Without a webhook, nothing tells that CI has ended. So a commit is read again, less and less often. */
const CI_LOOKS = { firstMs: 15_000, shareOfAge: 0.25, untilMs: 24 * 3_600_000 };

export function nextLook(since: Instant, now: Instant): { readonly at: Instant } | 'idle' {
  const ageMs = Math.abs(now - since);
  return ageMs > CI_LOOKS.untilMs
    ? 'idle'
    : { at: now + Math.max(CI_LOOKS.firstMs, ageMs * CI_LOOKS.shareOfAge) };
}

export function failedJobs({ checks }: CheckList): FailedJob[] {
  const failed = checks.filter(({ state }) => state === 'failed');
  return failed.slice(0, JOBS_MAX).map(({ name, url }) => ({ name, url }));
}

export type CiState = 'none' | 'pending' | 'green' | 'red';

export function ciState({ checks, isComplete }: CheckList): CiState {
  if (checks.some(({ state }) => state === 'failed')) return 'red';
  if (!isComplete || checks.some(({ state }) => state === 'pending' || state === 'cancelled'))
    return 'pending';
  return checks.some(({ state }) => state === 'passed') ? 'green' : 'none';
}

/** A flaky test passes most of the time, so nothing shows that it is repaired. */
export function isRepairable({ isStanding, facts }: Run): boolean {
  return isStanding && facts.finding?.verdict !== 'flaky';
}

/** The jobs that have failed must pass. A quick job can report before the others begin. */
export function passesInCi({ facts: { jobs = [] } }: Run, { checks }: CheckList): boolean {
  const passes = (job: string) => checks.some(({ name, state }) => name === job && state === 'passed');
  return jobs.length > 0 && jobs.every(({ name }) => passes(name));
}

/**
 * CI can pass without running the test that has failed. So it decides only about a failure that WHOOSH has never seen itself.
 *
 * @param found what a later run has found on the commit of `ci`
 */
export function isRepaired(run: Run, found: upkeep.Breakage, ci: CheckList): boolean {
  const tests = run.facts.finding?.failing?.tests;
  if (tests !== undefined) return areRepaired(tests, found);
  return passesInCi(run, ci) && (found.verdict === 'passed' || found.has_no_checks === true);
}

export function areRepaired(tests: readonly string[], { repaired, removed = [] }: upkeep.Breakage): boolean {
  return tests.every((test) => repaired.includes(test) || removed.includes(test));
}

export function knownFailures(runs: readonly Run[]): string[] {
  return runs
    .filter(isRepairable)
    .flatMap(({ facts }) => (facts.failing ?? facts.finding?.failing)?.tests ?? [])
    .slice(0, upkeep.KNOWN_FAILURES_MAX);
}

export interface Tip {
  readonly commit: string;
  readonly ageMs: number;
  readonly ci: CheckList;
  /** It was the tip when the source was turned on. */
  readonly isOld: boolean;
  /** CI has failed on a commit before it, and no check has followed. */
  readonly followsFailure: boolean;
}

/** @param runs newest first */
export function findLastCheck(runs: readonly Run[]): Run | undefined {
  return runs.find(({ facts }) => facts.commit !== undefined);
}

/** Returns undefined when the tip needs no check now. */
export function planCheck(
  { commit, ageMs, ci, isOld, followsFailure }: Tip,
  runs: readonly Run[],
  checksHeads: boolean,
): { readonly cause: string; readonly isRecheck?: true } | undefined {
  const state = ciState(ci);
  const first = (cause: string) => (isOld || runs.some((run) => run.cause === cause) ? undefined : { cause });
  if (state === 'red') return first(`${commit} red`);
  // A failure of CI gets a check of its own, so a short wait saves one.
  const waitMs = { green: 0, none: checksHeads ? 0 : FIRST_REPORT_MS, pending: OTHER_CHECKS_MS }[state];
  if (ageMs < waitMs) return undefined;
  const last = findLastCheck(runs);
  const isChecked = last?.facts.commit === commit;
  const check = !isChecked && (checksHeads || followsFailure) ? first(commit) : undefined;
  if (check !== undefined || last === undefined || !runs.some(isRepairable)) return check;
  // CI can run again on the same commit, and a branch can be reset to one that has had its check.
  return !isChecked || passesInCi(last, ci)
    ? { cause: `${commit} after ${last.id}`, isRecheck: true }
    : undefined;
}

/** @param standing the failures that have an issue and are not repaired */
export function afterCheck({ facts }: Run, finding: upkeep.Breakage, standing: readonly Run[]): RunChange {
  const { jobs = [] } = facts;
  if (finding.verdict === 'known') return ended('known', { finding });
  if (finding.verdict === 'passed' && jobs.length === 0)
    return ended('passed', { finding, reason: finding.note });
  if (finding.verdict === 'unknown' && jobs.length === 0)
    return ended('failed', { finding, reason: finding.note });
  const isSame = ({ facts: earlier }: Run): boolean => {
    const { failing, bisection, verdict } = earlier.finding ?? {};
    if (finding.failing === undefined)
      return verdict !== 'flaky' && jobs.every(({ name }) => earlier.jobs?.some((job) => job.name === name));
    if (verdict !== finding.verdict || failing?.check !== finding.failing.check) return false;
    if (verdict === 'flaky') return finding.failing.tests.every((test) => failing.tests.includes(test));
    return bisection?.first_bad?.commit === finding.bisection?.first_bad?.commit;
  };
  if (standing.some(isSame)) return ended('known', { finding });
  return { step: 'announcing', facts: { finding }, isStanding: true };
}

/** A model is paid only for a failure that passes on an earlier commit. Any other one can lie in the environment. */
export function afterIssue({ facts: { finding } }: Run, issue: number, fixes: boolean): RunChange {
  if (fixes && finding?.bisection !== undefined) return { step: 'starting', facts: { issue } };
  const results: Partial<Record<string, upkeep.RunResult>> = { flaky: 'flaky', passed: 'only_in_ci' };
  return ended(results[finding?.verdict ?? ''] ?? 'reported', { issue });
}
