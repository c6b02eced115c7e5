/** The checks, the proof and the review of an attempt. Each names its commit, because a later push makes it outdated. */
import { type taskDetails } from '@whoosh/contracts';
import { type Instant } from '@whoosh/stdx';
import { type SubmittedResult } from '../../../pull-requests/domain/evidence.ts';
import { type LaterHead } from '../../../pull-requests/domain/later-head.ts';
import { isProofPassed } from '../../../pull-requests/domain/verdicts.ts';
import { type Task } from '../../../tasks/domain/task.ts';
import { type CheckOutcome } from './record.ts';

type Evidence = taskDetails.TaskEvidence;
type Result = SubmittedResult & { readonly summary: string; readonly at: Instant };

/** A check that also fails on the base, or that has run no test, says nothing about the change. */
export function checksVerdict(
  checks: readonly CheckOutcome[],
  hasChecks: boolean,
): NonNullable<Evidence['checks']>['verdict'] {
  if (checks.length === 0) return hasChecks ? 'unknown' : 'none';
  if (checks.some(({ status }) => status === 'failed')) return 'failed';
  return checks.every((check) => check.status === 'passed' && check.has_no_tests !== true)
    ? 'passed'
    : 'unknown';
}

/**
 * @param results of the current attempt, oldest first
 * @param pushed the newest commit that no agent has submitted
 */
export function evidenceOf(
  { team }: Pick<Task, 'team'>,
  results: readonly Result[],
  pushed: Pick<LaterHead, 'commit' | 'at' | 'checks'> | undefined,
): Evidence {
  const isReview = ({ outcome }: Result): boolean =>
    outcome === 'approved' || outcome === 'changes_requested';
  const own = results.filter((result) => !isReview(result));
  const submitted = own.findLast(({ head }) => head !== null);
  const later = pushed && pushed.at > (submitted?.at ?? 0) ? pushed : undefined;
  const done = own.findLast(({ outcome, checks }) => outcome === 'done' || checks.length > 0);
  // A round that changes nothing may run nothing. Then the earlier results for the same commit still apply.
  const same = own.filter(({ head }) => head === done?.head);
  const checked = later?.checks
    ? { head: later.commit, checks: later.checks, hasChecks: false }
    : (same.findLast(({ checks }) => checks.length > 0) ?? done);
  const proven = same.findLast(({ proof }) => proof !== undefined);
  const review = results.findLast(isReview);
  const reviewed =
    review?.head ?? own.findLast(({ at, head }) => head !== null && at <= (review?.at ?? 0))?.head;
  return {
    head: later?.commit ?? submitted?.head ?? null,
    checks: checked
      ? {
          commit: checked.head,
          verdict: checksVerdict(checked.checks, checked.hasChecks),
          items: [...checked.checks],
        }
      : null,
    proof: proven?.proof
      ? { ...proven.proof, commit: proven.head, is_passed: isProofPassed(proven.proof) }
      : null,
    review: review
      ? {
          commit: reviewed ?? null,
          outcome: review.outcome === 'approved' ? 'approved' : 'changes_requested',
          agent: review.agent,
          summary: review.summary,
          findings: [...review.findings],
        }
      : null,
    no_review_reason: (submitted && team?.noReviewReason) ?? null,
    notices: [...new Set([...(done?.notices ?? []), ...(own.at(-1)?.notices ?? [])])],
  };
}
