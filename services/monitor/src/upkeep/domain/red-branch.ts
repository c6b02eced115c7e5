/** What CI and the checks of the host mean for the default branch. */
import { type upkeep } from '@whoosh/contracts';
import { type CheckList } from '@whoosh/forge';
import { ended, type Run, type RunChange } from './run.ts';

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
export function isRepairedInCi({ facts: { jobs = [] } }: Run, { checks }: CheckList): boolean {
  const passes = (job: string) => checks.some(({ name, state }) => name === job && state === 'passed');
  return jobs.length > 0 && jobs.every(({ name }) => passes(name));
}

/** @param check the newer run, with its finding */
export function isRepairedInCheck({ facts: { finding } }: Run, check: Run['facts']): boolean {
  const tests = finding?.failing?.tests;
  if (tests === undefined) return check.finding?.verdict === 'passed' && check.jobs?.length === 0;
  return tests.every((test) => check.finding?.repaired.includes(test));
}

export function knownFailures(standing: readonly Run[]): string[] {
  return standing.filter(isRepairable).flatMap(({ facts }) => facts.finding?.failing?.tests ?? []);
}

/** @param standing the failures that have an issue and are not repaired */
export function afterCheck({ facts }: Run, finding: upkeep.Breakage, standing: readonly Run[]): RunChange {
  const { jobs = [] } = facts;
  if (finding.verdict === 'known') return ended('known', { finding });
  if (finding.verdict === 'passed' && jobs.length === 0) return ended('passed', { finding });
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
