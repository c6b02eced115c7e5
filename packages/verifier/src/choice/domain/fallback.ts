/** A single verification has no stored choice. It begins with the translation, and these rules say when the guess replaces it. */
import { type proof as proofs, type work } from '@whoosh/contracts';
import { isNeeded, isPassed } from '@whoosh/contracts/check-verdicts';
import { describeResult } from './score.ts';

export interface Verified {
  readonly checks: readonly work.CheckResult[];
  /** The proof is null without a change. */
  readonly proof: proofs.Proof | null | undefined;
}

/** Returns why the plan has not judged the change, or undefined when it has. A failure that the change causes is a judgement. */
export function findGap(found: Verified): string | undefined {
  const { checks, proof } = found;
  if (findBlamed(found)) return undefined;
  const isOpen = proof?.verdict === 'unknown' && proof.finding === undefined;
  const gap =
    checks.find((check) => isNeeded(check) && !isPassed(check)) ??
    checks.find(({ status }) => isOpen && status === 'failed_before');
  if (gap !== undefined) return describeResult(gap);
  const hasNotRun =
    proof?.finding === 'not_run' || proof?.cause === 'not_checked' || proof?.cause === 'no_test_check';
  return hasNotRun || checks.length === 0 ? 'The checks do not run the tests.' : undefined;
}

/** Without a change, only a failed test beside passing ones is a defect of the code. */
export function findBlamed({ checks, proof }: Verified): work.CheckResult | undefined {
  return checks.find(
    ({ status, tests }) => status === 'failed' && (proof !== null || (tests?.passed ?? 0) > 0),
  );
}

/** A tie goes to the translation, whose failure tells more about what the repository needs. */
export function isGuessBetter(guess: Verified, translation: Verified): boolean {
  // A proven test can fail with the guess only for lack of its server.
  if (guess.proof !== null && findBlamed(guess)) return translation.proof?.verdict !== 'proven';
  const theirs = rank(translation);
  return (
    (rank(guess)
      .map((value, index) => value - (theirs[index] ?? 0))
      .find(Boolean) ?? 0) > 0
  );
}

function rank({ checks, proof }: Verified): number[] {
  return [
    Number(
      proof?.verdict === 'proven' || proof?.verdict === 'passes_without' || proof?.finding === 'new_code',
    ),
    Number(checks.some(isPassed) && checks.filter(isNeeded).every(isPassed)),
    checks.reduce((sum, { tests }) => sum + (tests?.passed ?? 0), 0),
  ];
}
