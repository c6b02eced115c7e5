/** What people have added to a brief while it was planned. */
import { type project } from '@whoosh/contracts';
import { type Connection } from '@whoosh/db';
import { ofAttempt } from '../../base/row-keys.ts';
import { type BriefKey } from '../store.ts';
import { adoptedReviewItems, newestComments } from './domain/accepted-comments.ts';
import { findPlanning } from './store.ts';

/** @param plan `merged`: what the steps build. `proposed`: also what waits for its review */
export async function readAcceptedComments(
  db: Connection,
  key: BriefKey,
  plan: 'merged' | 'proposed',
): Promise<{ question: project.SettledQuestion | undefined; comments: project.AdoptedComment[] }> {
  const { state, question: asked } = (await findPlanning(db, key)) ?? {};
  const question =
    asked == null || asked.state === 'open'
      ? undefined
      : { text: asked.text, proposal: asked.proposal, answer: asked.answer };
  const points = adoptedReviewItems(state?.pulls ?? [], plan);
  if (points.length === 0) return { question, comments: [] };
  const comments = await db
    .selectFrom('brief_points')
    .select(['author', 'body', 'path'])
    .where(ofAttempt(key))
    .where('point', 'in', points)
    .where('author', 'is not', null)
    .where('kind', 'in', ['comment', 'review', 'line_comment'])
    .orderBy('point')
    .$narrowType<{ author: string }>()
    .execute();
  return { question, comments: newestComments(comments) };
}
