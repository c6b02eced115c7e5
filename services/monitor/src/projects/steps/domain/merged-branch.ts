import { type PullRequest } from '@whoosh/forge';

export type BranchFate = 'delete' | 'keep' | 'wait';

interface MergedBranch {
  readonly branch: string;
  /** Undefined when the branch is gone. */
  readonly tip: string | undefined;
  /** The commits of its pull request. Its head does not tell them, because Gitea shows the present tip there also after the merge. */
  readonly merged: readonly string[];
  readonly open: readonly Pick<PullRequest, 'baseBranch' | 'headBranch'>[];
}

/** Deleting a branch would lose later commits, and close the pull requests that use it. */
export function judgeBranch({ branch, tip, merged, open }: MergedBranch): BranchFate {
  if (tip === undefined || !merged.includes(tip)) return 'keep';
  return open.some(({ baseBranch, headBranch }) => baseBranch === branch || headBranch === branch)
    ? 'wait'
    : 'delete';
}
