import { type work } from '@whoosh/contracts';
import { type Check } from '@whoosh/environment-plan';
import { type Step } from '@whoosh/workspace/domain';
import { type Outcome } from './outcome.ts';
import { describeStep } from './preparation.ts';
import { checkResult } from './verdict.ts';

/** Judges a check on a commit that has no base, so nothing excuses a failure. */
export function judgeAlone(
  check: Check,
  outcome: Outcome | undefined,
  missing: readonly string[],
  blocking: Step | undefined,
): work.CheckResult {
  const { name } = check;
  if (outcome === undefined)
    return {
      name,
      status: 'could_not_run',
      cause: 'preparation',
      exit_code: null,
      output: '',
      ...(blocking && { note: describeStep(blocking) }),
    };
  // Compared with itself, the commit gets the result that a change without effect would get.
  const base = { outcome: { ...outcome, rewritten: undefined }, missing };
  const { base_output: _, known_failures: __, ...result } = checkResult(check, outcome, missing, base);
  return result.status === 'failed_before' ? { ...result, status: 'failed' } : result;
}
