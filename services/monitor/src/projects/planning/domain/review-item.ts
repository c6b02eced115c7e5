/** What a council must consider and answer, and which comments of people count as such. */
import { type briefs, councils } from '@whoosh/contracts';
import { type Instant, withoutControls } from '@whoosh/stdx';
import { isOnlyPraise, mentions, ownWords } from '../../../conversation/domain/own-words.ts';
import {
  type Judged,
  type Judgement,
  judgeComment,
  type UserComment,
} from '../../../conversation/domain/user-comment.ts';
import { withoutMiddle } from '../../../tasks/domain/feedback-text.ts';

export const REVIEW_ITEM_CHARACTERS_MAX = 16_000;
/** The points of one council fit into one message of the bus, together with the brief. */
const INPUT_CHARACTERS_MAX = 200_000;

export interface OpenReviewItem extends briefs.Point {
  /** The issue or pull request with its comment. */
  readonly number: number | null;
}

export function reviewItemBody(body: string): string {
  const text = withoutControls(body).toWellFormed();
  return text.length <= REVIEW_ITEM_CHARACTERS_MAX ? text : withoutMiddle(text, REVIEW_ITEM_CHARACTERS_MAX);
}

/**
 * The points that a council gets, oldest first. If they are too many, the new ones come first, and the others wait.
 *
 * @param afterPoint earlier councils have left the points up to this one without an answer
 */
export function reviewItemsForCouncil(open: readonly OpenReviewItem[], afterPoint: number): OpenReviewItem[] {
  const ranked = [
    ...open.filter(({ point }) => point > afterPoint),
    ...open.filter(({ point }) => point <= afterPoint),
  ];
  let characters = 0;
  return ranked
    .slice(0, councils.POINTS_MAX)
    .filter(({ body }) => (characters += body.length) <= INPUT_CHARACTERS_MAX)
    .toSorted((a, b) => a.point - b.point);
}

export interface Listening {
  /** The names to which WHOOSH answers. */
  readonly names: readonly string[];
  /** From this time of Gitea's clock on, a comment needs a mention. */
  readonly until: Instant;
  readonly isCouncilRunning: boolean;
}

/** @param before its judgement before an edit */
export function judgeReviewItem(
  comment: UserComment,
  listening: Listening,
  before: Judged | undefined,
): Judgement {
  const { names, until, isCouncilRunning } = listening;
  // Correcting a typo in a comment that is answered must not cost a council.
  if (before !== undefined && before.versions > 0) return isCouncilRunning ? 'feedback' : 'ignored';
  const { kind, verdict, body, createdAt } = comment;
  if (verdict !== 'changes_requested' && !mentions(body, names)) {
    if (createdAt >= until || body.trim() === '') return 'ignored';
    // A revision would replace the commit that this person has approved.
    if ((kind === 'review' && verdict === 'approved') || isOnlyPraise(ownWords(body), false)) return 'thanks';
  }
  return judgeComment(comment, { names, idleSince: Infinity, askedAt: undefined }, { before });
}
