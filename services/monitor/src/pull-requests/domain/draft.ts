/** Whether the pull request of an attempt is a draft or ready for review. */
import { type tasks, type work } from '@whoosh/contracts';
import { type CheckedCommit, code } from './checks-text.ts';

const NAMES_MAX = 5;

export interface DraftFacts {
  /** As it is now. It begins as a draft. */
  readonly isDraft: boolean;
  readonly hasNewResult: boolean;
  /** Whether {@link findDraftReasons} has found one. */
  readonly needsPerson: boolean;
  /** What CI reports about the newest commit. */
  readonly checks: tasks.PullRequestView['checks'];
}

export function shouldBeDraft({ isDraft, hasNewResult, needsPerson, checks }: DraftFacts): boolean {
  if (checks === 'failure') return true;
  // When a person has made it ready, only a new result changes that.
  if (needsPerson) return isDraft || hasNewResult;
  // While checks run, it stays as it is.
  return isDraft && checks === 'pending';
}

/**
 * Why a person must look before the pull request is ready. Each reason can follow the word "because".
 *
 * @param problems what the monitor found in the files and commits
 */
export function findDraftReasons(
  { checks, hasChecks }: CheckedCommit,
  problems: readonly string[],
): string[] {
  const reason = (status: work.CheckResult['status'], what: string): string[] => {
    const names = checks.filter((check) => check.status === status).map(({ name }) => code(name));
    const more = names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : '';
    return names.length === 0 ? [] : [`${names.slice(0, NAMES_MAX).join(', ')}${more} ${what}`];
  };
  return [
    ...reason('failed', 'failed'),
    ...reason('could_not_run', 'could not run'),
    ...(hasChecks && checks.length === 0 ? ['its checks have no results'] : []),
    ...(problems.length > 0 ? ['a warning in it needs your attention'] : []),
  ];
}

/** A round that changes nothing runs no checks. Then the earlier results for the same commit still apply. */
export function withKnownChecks<Result extends CheckedCommit>(
  result: Result,
  all: readonly Result[],
): Result {
  if (result.checks.length > 0) return result;
  const earlier = all.findLast(({ head, checks }) => head === result.head && checks.length > 0);
  return earlier === undefined ? result : { ...result, checks: earlier.checks };
}
