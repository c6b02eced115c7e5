/** A proof counts only when its tests have the same result in every run. */
import { judgeTestInRun } from '../../../checks/domain/judge-run.ts';
import { type Outcome } from '../../../checks/domain/outcome.ts';
import { type Source } from '../../../checks/domain/report-queries.ts';
import { type Judgement } from './judge-check.ts';
import { someOf } from './verdict.ts';

/** A proving test runs this often on the base and on the head, including its first run. */
export const RUNS_OF_A_PROOF = 3;

export type Result = 'passed' | 'failed' | 'missing';
export type Candidate = Extract<Judgement, { is: 'proven' | 'new_code' }>;

/** The results of one test in the further runs of one side. Without a source, that of the whole check. */
export function resultsOf(
  runs: readonly Outcome[],
  name: string,
  source: Source | undefined,
  passingCode: number | null,
): Result[] {
  return runs.map((run) => {
    const verdict = judgeTestInRun(run, name, source, passingCode);
    return verdict === 'passed' || (verdict === 'failed' && !run.hasLostServer) ? verdict : 'missing';
  });
}

export function flakyNote(tests: readonly string[]): string {
  return `These tests are flaky, and prove nothing: ${someOf(tests)}. They pass in one run and fail in another of the same code.`;
}

/**
 * Keeps the tests that fail in each repeat on the base, and pass in each with the change. One opposite result makes a test flaky.
 *
 * @param resultsFor the results of a test on the base, and with the change
 */
export function judgeRepeats(
  first: Candidate,
  resultsFor: (test: string) => { readonly base: readonly Result[]; readonly head: readonly Result[] },
): Judgement {
  const {
    stable = [],
    flaky = [],
    missing = [],
  } = Object.groupBy(first.tests, (test) => {
    const { base, head } = resultsFor(test);
    if (base.includes('passed') || head.includes('failed')) return 'flaky';
    return [...base, ...head].includes('missing') ? 'missing' : 'stable';
  });
  const note = flakyNote(flaky);
  const kept = { ...first, tests: stable, ...(stable[0] !== first.tests[0] && { failure: undefined }) };
  if (stable.length > 0 && flaky.length > 0 && kept.is === 'proven')
    return { ...kept, note: [kept.note, note].filter(Boolean).join(' ') };
  if (stable.length > 0) return kept;
  if (flaky.length > 0) return { is: 'flaky', note };
  return {
    is: 'unknown',
    note: `These tests did not run again, so their result may be chance: ${someOf(missing)}.`,
  };
}
