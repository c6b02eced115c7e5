import { type tasks } from '@whoosh/contracts';
import { type Checks, type PullRequest } from '@whoosh/forge';

/** A pull request with the checks of its newest commit. */
export interface PullState {
  readonly pull: PullRequest;
  readonly checks: Checks;
}

/** The pull request as tasks and events show it. */
export function pullRequestView({ pull, checks }: PullState): tasks.PullRequestView {
  const open = pull.isDraft ? 'draft' : 'open';
  const state = pull.isMerged ? 'merged' : pull.state === 'closed' ? 'closed' : open;
  return { number: pull.number, url: pull.url, state, checks: checks.state };
}
