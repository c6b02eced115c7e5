/** Whether the pull request of an attempt is a draft or ready for review. */
import { type tasks } from '@whoosh/contracts';

export interface DraftFacts {
  /** As it is now. It begins as a draft. */
  readonly isDraft: boolean;
  readonly hasNewResult: boolean;
  /** A check of the agent failed, or the files have a problem. */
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
