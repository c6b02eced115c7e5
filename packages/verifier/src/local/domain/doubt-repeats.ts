/** The servers of a CI job keep the data of earlier runs. So a repeat with another result neither blames nor clears a change. */
import { type proof as proofs, type work } from '@whoosh/contracts';

const DOUBT =
  'Repeated runs of the same code disagree. Either a test is flaky, or it depends on data that an earlier run has left in a server of the job.';

interface Results {
  readonly checks: readonly work.CheckResult[];
  readonly proof: proofs.Proof | undefined;
}

/** @param flaky the names of the checks that have failed once, and not when they were repeated */
export function doubtRepeats({ checks, proof }: Results, flaky: readonly string[]): Results {
  const doubted = checks.map((check): work.CheckResult =>
    flaky.includes(check.name) && check.status !== 'failed'
      ? { ...check, status: 'could_not_run', note: DOUBT }
      : check,
  );
  if (proof?.finding !== 'flaky') return { checks: doubted, proof };
  const { finding: _, ...unknown } = proof;
  const note = `${DOUBT} ${proof.note ?? ''}`.trim();
  return {
    checks: [
      ...doubted,
      { name: 'the tests of the change', status: 'could_not_run', exit_code: null, output: '', note },
    ],
    proof: { ...unknown, note: DOUBT },
  };
}
