/** What a person can do after the queue has removed a pull request. */
import { tasks } from '@whoosh/contracts';
import { type RefusalCause } from '@whoosh/forge';

export const APPROVE_AGAIN = 'A new approval of the newest commit adds it again.';
export const REOPEN = `Reopen it, after you have restored its branch if that is gone. ${APPROVE_AGAIN}`;
export const START_AGAIN = `To start a new attempt, set the label on its open issue again. ${tasks.NO_LABEL_PULL_HINT}`;

/** Each can follow the reason as a sentence, without its full stop. */
export const REFUSAL_ADVICE: Readonly<Record<RefusalCause | 'unknown', string>> = {
  approvals:
    'The branch protection can ignore approvals of earlier commits, so each needed reviewer must approve the newest one',
  changes_requested: 'The author of the request must approve, or an administrator dismiss it',
  review_requested: 'Each requested reviewer must answer, or you remove the request',
  checks: 'Let each status pass that the branch protection requires, or change that rule',
  signature:
    'Gitea must sign its merges: set `[repository.signing]` in its `app.ini`. It signs no rebased commits, so use the style merge or squash',
  protected_files: 'An administrator can take these files out of the branch protection',
  merge_permission: 'Let the branch protection allow merges by the user of WHOOSH, or merge by hand',
  push_permission: 'Let the user of WHOOSH push to this branch, or update it yourself',
  rebase_permission:
    "Allow updates by rebase in the repository's settings and forced pushes to this branch, or rebase it yourself",
  unknown: "Remove that cause, or merge it by hand: the pull request's page shows what Gitea needs",
};
