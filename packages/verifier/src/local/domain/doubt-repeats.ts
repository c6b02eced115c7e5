/** The servers of a CI job keep the data of earlier runs. So neither a repeat with another result nor a failure of the base is evidence. */
import { type work } from '@whoosh/contracts';
import { notRun } from '../../checks/domain/not-run.ts';
import { type Evidence } from '../../pipeline/types.ts';

const DOUBT =
  'Repeated runs of the same code disagree. Either a test is flaky, or it depends on data that an earlier run has left in a server of the job.';
const NO_EXCUSE =
  'Its tests also fail on the base. But the base has run after the change, which can have altered the data in a server of the job.';

type Results = Pick<Evidence, 'checks' | 'proof'>;

/** @param flaky the names of the checks that have failed once, and not when they were repeated */
export function doubtRepeats({ checks, proof }: Results, flaky: readonly string[]): Results {
  const doubted = checks.map((check): work.CheckResult => {
    if (flaky.includes(check.name) && check.status !== 'failed')
      return { ...check, status: 'could_not_run', note: DOUBT };
    const hasExcusedTests = check.status === 'failed_before' && check.tests && !check.has_rewritten;
    return hasExcusedTests ? { ...check, status: 'could_not_run', note: NO_EXCUSE } : check;
  });
  if (proof?.finding !== 'flaky') return { checks: doubted, proof };
  const { finding: _, ...unknown } = proof;
  const note = `${DOUBT} ${proof.note ?? ''}`.trim();
  return {
    checks: [...doubted, notRun('the tests of the change', { note })],
    proof: { ...unknown, note: DOUBT },
  };
}
