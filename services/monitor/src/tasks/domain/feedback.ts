/** What agents get as feedback, and what they have asked in return. */
import { type work } from '@whoosh/contracts';
import { type Instant } from '@whoosh/stdx';

export interface NewFeedback {
  readonly kind: work.Feedback['kind'];
  /** Unique together with the kind. */
  readonly sourceId: string;
  readonly author: string | null;
  readonly body: string;
  readonly path: string | null;
  readonly line: number | null;
  readonly attachments?: readonly work.Attachment[];
  readonly createdAt: string;
}

/**
 * When the agent has asked what it still does not know. Undefined when its newest result asks nothing. The results of reviewers, which may
 * follow, answer nothing.
 */
export function askedAt(
  results: readonly {
    readonly outcome: work.RoundRecord['outcome'];
    readonly answers: readonly work.Answer[];
    readonly at: Instant;
  }[],
): Instant | undefined {
  const newest = results.findLast(({ outcome }) => outcome !== 'approved' && outcome !== 'changes_requested');
  const isAsking =
    newest?.outcome === 'question' || newest?.answers.some(({ answer }) => answer === 'question');
  return isAsking === true ? newest?.at : undefined;
}

/** What a stored feedback is about. */
export type FeedbackSource = Pick<NewFeedback, 'kind' | 'sourceId'> & { readonly number: number };
