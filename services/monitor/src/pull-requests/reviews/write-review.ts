/** Writes reviews and replies of agents to a pull request. Each has a marker, so a repetition writes nothing twice. */
import { type Forge, type ForgeRepository, isForgeError, type NewReview, type Review } from '@whoosh/forge';
import { marker } from '../../base/domain/marker.ts';
import { type Shared } from '../../tasks/shared.ts';
import { type StoredResult } from '../../tasks/work-store.ts';
import { placeOf } from '../domain/review-place.ts';
import { type AnsweredReviewItem, replyTexts } from '../domain/review-replies.ts';
import { reviewTexts } from './domain/review-text.ts';

export type WriteReviewDeps = Pick<Shared, 'forge' | 'reviewer' | 'installation'>;

export interface ReviewTarget {
  /** The id of the repository. */
  readonly giteaId: number;
  /** The number of the pull request. */
  readonly number: number;
  readonly attempt: number;
}

export interface ReviewOptions {
  /** The first user writes it, and it neither approves nor blocks. */
  readonly asComment?: boolean;
  /** What the host has found, as Markdown. */
  readonly table?: string | undefined;
}

/** A user cannot approve their own pull request, so a verdict needs the second user. */
export async function writeReview(
  { forge, reviewer: second, installation }: WriteReviewDeps,
  { giteaId, number, attempt }: ReviewTarget,
  result: StoredResult,
  { asComment = false, table }: ReviewOptions = {},
): Promise<void> {
  const reviewer = asComment ? undefined : second;
  const remote = forge.repository(giteaId);
  const mark = (part = '') => marker(installation, attempt, `round_${result.round}${part}`);
  if (await isWritten(reviewer ?? forge, await remote.pulls.listReviews(number), mark())) return;
  const verdict = result.outcome === 'approved' ? 'approved' : 'changes_requested';
  await (reviewer ?? forge).repository(giteaId).pulls.createReview(number, {
    verdict: reviewer === undefined ? 'commented' : verdict,
    commit: result.head ?? undefined,
    ...withMarkers(reviewTexts(result, await readNamedFiles(remote, result), table), mark),
  });
}

/** Gitea's API has no request for a reply. So the replies of a round are one review, with a comment at the place of each thread. */
export async function writeReplies(
  { forge, installation }: WriteReviewDeps,
  { giteaId, number, attempt }: ReviewTarget,
  result: StoredResult,
  answered: readonly AnsweredReviewItem[],
): Promise<void> {
  const { pulls } = forge.repository(giteaId);
  const mark = (part = '') => marker(installation, attempt, `replies_${result.round}${part}`);
  const reviews = await pulls.listReviews(number);
  if (await isWritten(forge, reviews, mark())) return;
  const known = [];
  for (const { id, lineComments } of reviews)
    if (lineComments > 0) known.push(...(await pulls.listLineComments(number, id)));
  await pulls.createReview(number, {
    verdict: 'commented',
    ...withMarkers(replyTexts(answered, known, result), mark),
  });
}

/** Everybody can write the marker, so the author must match too. */
async function isWritten(writer: Forge, reviews: readonly Review[], mark: string): Promise<boolean> {
  const own = await writer.getOwnUser();
  return (
    own !== undefined && reviews.some(({ body, author }) => author?.id === own.id && body.includes(mark))
  );
}

/** The marker of a comment tells it from feedback, and from an equal comment on another line. */
function withMarkers(
  { body, comments = [] }: Pick<NewReview, 'body' | 'comments'>,
  mark: (part?: string) => string,
): Pick<NewReview, 'body' | 'comments'> {
  return {
    body: `${body}\n\n${mark()}`,
    comments: comments.map((one, index) => ({ ...one, body: `${one.body}\n\n${mark(`_${index + 1}`)}` })),
  };
}

async function readNamedFiles(
  { branches }: ForgeRepository,
  { findings, head }: StoredResult,
): Promise<Map<string, string>> {
  const files = new Map<string, string>();
  if (head === null) return files;
  for (const path of new Set(findings.flatMap((finding) => placeOf(finding)?.path ?? []))) {
    const text = await branches.findFile(path, head).catch((error: unknown) => {
      // A folder, a very large file or an impossible name is no place. Its finding stays in the text.
      if (isForgeError(error, 'unexpected_response', 'too_large', 'rejected')) return undefined;
      throw error;
    });
    if (text !== undefined) files.set(path, text);
  }
  return files;
}
