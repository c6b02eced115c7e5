/** The one reader of what people have written on an issue or pull request. It gives comments and reviews the same form. */
import {
  type Comment,
  type ForgeRepository,
  type LineComment,
  type Review,
  type User,
  type Timeline,
} from '@whoosh/forge';
import { hasMarker } from '../base/domain/marker.ts';
import { type UserComment, inOrder } from './domain/user-comment.ts';

/** The users of WHOOSH. While Gitea does not tell one of them, the marker alone shows what WHOOSH has written. */
export type OwnUsers = readonly (User | undefined)[];

export async function readComments(
  { issues }: ForgeRepository,
  number: number,
  own: OwnUsers,
): Promise<UserComment[]> {
  return (await issues.listComments(number)).flatMap((comment) => ofComment(comment, number, own));
}

/** The comments, reviews and comments on lines of a pull request, in no order. */
export async function readPullComments(
  remote: ForgeRepository,
  number: number,
  own: OwnUsers,
): Promise<UserComment[]> {
  const comments = await readComments(remote, number, own);
  const reviews = await remote.pulls.listReviews(number);
  return [
    ...comments,
    ...reviewComments(reviews, number, own),
    ...(await readLineComments(remote, reviews, number, own)),
  ];
}

/** Each review costs a request. Replies in the threads of older reviews are not found. */
const TIMELINE_REVIEWS_MAX = 50;

/** From a timeline that is read already. Only it tells whether the text of a review was edited. Dismissed reviews count too. */
export async function readTimelineComments(
  remote: ForgeRepository,
  number: number,
  { activity }: Timeline,
  { own, withReviews }: { readonly own: OwnUsers; readonly withReviews: boolean },
): Promise<UserComment[]> {
  const comments = activity.flatMap((each) =>
    each.type === 'comment'
      ? ofComment(
          { ...each, id: each.entry, author: each.user, createdAt: each.at, attachments: [] },
          number,
          own,
        )
      : [],
  );
  const entries = activity.filter((each) => each.type === 'review');
  const listed = withReviews && entries.length > 0 ? await remote.pulls.listReviews(number) : [];
  for (const stored of listed.slice(-TIMELINE_REVIEWS_MAX)) {
    const shown = entries.findLast(({ reviewId }) => reviewId === stored.id);
    if (shown === undefined) continue;
    const { entry, at: submittedAt, body, updatedAt } = shown;
    const review = [{ ...stored, entry, submittedAt, body, isDismissed: false }];
    comments.push(
      ...reviewComments(review, number, own).map((text) => ({ ...text, updatedAt })),
      ...(await readLineComments(remote, review, number, own)),
    );
  }
  return inOrder(comments);
}

/** The texts of reviews, which need no further request. */
export function reviewComments(reviews: readonly Review[], number: number, own: OwnUsers): UserComment[] {
  return reviews.flatMap(
    ({ id, entry, author, body, verdict, isDismissed, lineComments, submittedAt: at }) => {
      if (author === null || isDismissed) return [];
      const place = { number, path: null, line: null, thread: null, hasLines: lineComments > 0 };
      const text = { author, isOwn: isOwn(author, body, own), body, verdict, createdAt: at, updatedAt: at };
      return { kind: 'review', id, entry, ...place, ...text };
    },
  );
}

/** A reply is listed under the review that began its thread, also when another user has written it. */
export async function readLineComments(
  { pulls }: ForgeRepository,
  reviews: readonly Review[],
  number: number,
  own: OwnUsers,
): Promise<UserComment[]> {
  const userComments: UserComment[] = [];
  for (const review of reviews.filter(({ lineComments }) => lineComments > 0)) {
    const comments = await pulls.listLineComments(number, review.id);
    userComments.push(...comments.flatMap((comment) => ofLineComment(comment, review, number, own)));
  }
  return userComments;
}

function ofComment(
  comment: Pick<Comment, 'id' | 'author' | 'body' | 'attachments' | 'createdAt' | 'updatedAt'>,
  number: number,
  own: OwnUsers,
): UserComment[] {
  const { id, author, body, attachments, createdAt } = comment;
  if (author === null) return [];
  const updatedAt = Math.max(comment.updatedAt, ...attachments.map((file) => file.createdAt));
  const text = { author, isOwn: isOwn(author, body, own), body, attachments, createdAt, updatedAt };
  return [{ kind: 'comment', id, entry: id, number, path: null, line: null, thread: `#${number}`, ...text }];
}

function ofLineComment(comment: LineComment, review: Review, number: number, own: OwnUsers): UserComment[] {
  const { id, author, body, path, line, side, lineText } = comment;
  const isSubmittedWith = author?.id === review.author?.id && id < review.entry;
  if (author === null || (isSubmittedWith && review.isDismissed)) return [];
  // Nobody sees a comment before its review is submitted.
  const createdAt = isSubmittedWith ? review.submittedAt : comment.createdAt;
  return [
    {
      kind: 'line_comment',
      id,
      entry: isSubmittedWith ? review.entry : id,
      number,
      author,
      isOwn: isOwn(author, body, own),
      body,
      path,
      line,
      place: { side, lineText },
      thread: `${side} ${line} ${path}`,
      ...(isSubmittedWith && { verdict: review.verdict }),
      createdAt,
      updatedAt: Math.max(createdAt, comment.updatedAt),
    },
  ];
}

/** Everybody can write a marker, and a person can share an account with WHOOSH. So both must match. */
function isOwn(author: User, body: string, own: OwnUsers): boolean {
  return hasMarker(body) && own.some((user) => user === undefined || user.id === author.id);
}
