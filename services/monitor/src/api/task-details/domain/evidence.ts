/** The checks, the proof and the review of an attempt. Each names its commit, because a later push makes it outdated. */
import { type taskDetails } from '@whoosh/contracts';
import { isNeeded } from '@whoosh/contracts/check-verdicts';
import { isReview } from '@whoosh/contracts/work-kinds';
import { evidenceRows, worstOf } from '@whoosh/pull-request-text';
import { type Instant } from '@whoosh/stdx';
import {
  afterReview,
  findSubmitted,
  presentNotices,
  type SubmittedResult,
  withCiVerdicts,
} from '../../../pull-requests/domain/evidence.ts';
import { type LaterHead } from '../../../pull-requests/domain/later-head.ts';
import { type CiState } from '../../../pull-requests/domain/pull-request-state.ts';
import { filesUrl } from '../../../tasks/domain/forge-urls.ts';
import { type Task } from '../../../tasks/domain/task.ts';
import { type CheckOutcome } from './record.ts';
import { withConsents } from '@whoosh/contracts/consent';

type Evidence = taskDetails.TaskEvidence;
type Result = SubmittedResult & { readonly id?: string; readonly summary: string; readonly at: Instant };

/** A check that also fails on the base, or that has run no test, says nothing about the change. */
export function checksVerdict(
  checks: readonly CheckOutcome[],
  hasChecks: boolean,
): NonNullable<Evidence['checks']>['verdict'] {
  if (checks.length === 0) return hasChecks ? 'unknown' : 'none';
  if (checks.some(({ status }) => status === 'failed')) return 'failed';
  if (!checks.some(isNeeded)) return 'none';
  return checks.filter(isNeeded).every((check) => check.status === 'passed' && check.has_no_tests !== true)
    ? 'passed'
    : 'unknown';
}

function asDecided(check: taskDetails.JudgedCheck): CheckOutcome {
  const state = check.ci?.state;
  return state === 'passed' || state === 'failed' ? { ...check, status: state, has_no_tests: false } : check;
}

/**
 * @param results of the current attempt, oldest first
 * @param pushed the newest commit that a run has checked
 * @param ci what CI says about the checks that WHOOSH could not run
 */
export function evidenceOf(
  { team, work, url = null }: Pick<Task, 'team'> & Partial<Pick<Task, 'url' | 'work'>>,
  results: readonly Result[],
  pushed: Pick<LaterHead, 'commit' | 'at' | 'checks' | 'renewal' | 'mergedInto'> | undefined,
  ci?: Pick<CiState, 'verdicts'> & { readonly commit: string },
): Evidence {
  const own = results.filter((result) => !isReview(result));
  const submitted = own.findLast(({ head }) => head !== null);
  const renewal =
    pushed?.renewal?.resultId === findSubmitted(results)?.checked.id ? pushed?.renewal : undefined;
  const isRenewed = renewal !== undefined && pushed?.commit === submitted?.head;
  const later = pushed && (isRenewed || pushed.at > (submitted?.at ?? 0)) ? pushed : undefined;
  const done = own.findLast(({ outcome, checks }) => outcome === 'done' || checks.length > 0);
  // A round that changes nothing may run nothing. Then the earlier results for the same commit still apply.
  const same = own.filter(({ head }) => head === done?.head);
  const checked = later?.checks
    ? { head: later.commit, checks: later.checks, hasChecks: false }
    : isRenewed
      ? undefined
      : (same.findLast(({ checks }) => checks.length > 0) ?? done);
  const proven =
    renewal && later
      ? {
          head: done?.head ?? null,
          proof: renewal.proof && withConsents(renewal.proof, done?.proof?.consents),
        }
      : same.findLast(({ proof }) => proof !== undefined);
  const found =
    proven?.proof &&
    afterReview(
      proven.proof,
      results,
      team,
      later?.mergedInto?.length ? [later.commit, ...later.mergedInto] : [],
    );
  const items = checked && withCiVerdicts(checked.checks, ci?.commit === checked.head ? ci.verdicts : {});
  const rows = evidenceRows({
    checks: items,
    hasPassedCi: work?.pullRequest?.checks === 'success',
    proof: found,
    isByAgent: true,
  });
  const isPassed = worstOf(rows.proof, rows.weakened).state === 'success';
  const files = proven?.head ? filesUrl({ url }, proven.head) : undefined;
  const review = results.findLast(isReview);
  const reviewed =
    review?.head ?? own.findLast(({ at, head }) => head !== null && at <= (review?.at ?? 0))?.head;
  return {
    head: later?.commit ?? submitted?.head ?? null,
    checks: checked
      ? {
          commit: checked.head,
          verdict: checksVerdict((items ?? []).map(asDecided), checked.hasChecks),
          items: items ?? [],
        }
      : null,
    proof:
      proven && found
        ? { ...found, commit: proven.head, is_passed: isPassed, ...(files && { files_url: files }) }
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
    notices: presentNotices([...(done ? [done] : []), ...own.slice(-1)], renewal),
  };
}
