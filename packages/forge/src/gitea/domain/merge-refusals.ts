import { type MergeOutcome, type RefusalCause } from '../../model.ts';

/** Gitea looks for conflicts, or a branch has moved during the merge. */
const PASSING = /try again later|out of date/i;

/** Gitea's API has no codes, and writes these sentences only in English. */
const CAUSES: readonly (readonly [RefusalCause, RegExp])[] = [
  ['approvals', /enough approvals|code owner reviews/i],
  ['changes_requested', /requested changes/i],
  ['review_requested', /official review requests/i],
  ['checks', /status checks/i],
  ['signature', /\bsign|unverified commit/i],
  ['protected_files', /protected file/i],
  ['merge_permission', /not allowed to merge/i],
];

/** What Gitea means by this reason against a merge or an update. */
export function readRefusal(reason: string): MergeOutcome {
  if (PASSING.test(reason)) return { state: 'busy', reason };
  const cause = CAUSES.find(([, sentence]) => sentence.test(reason))?.[0];
  return { state: 'refused', reason, ...(cause && { cause }) };
}

export function refusedUpdate(way: 'merge' | 'rebase'): MergeOutcome {
  return way === 'merge'
    ? { state: 'refused', reason: 'User not allowed to push to the branch', cause: 'push_permission' }
    : { state: 'refused', reason: 'User not allowed to rebase the branch', cause: 'rebase_permission' };
}
