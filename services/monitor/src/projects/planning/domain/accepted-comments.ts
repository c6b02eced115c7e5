/** Which comments of people still count after their council. */
import { type councils, type project } from '@whoosh/contracts';
import { type PlanPull } from './planning.ts';

/** The plan has the result of older ones. */
const COMMENTS_CHARACTERS_MAX = 24_000;

/** The points that a council has followed. A member may decline a point for its own documents that another one follows. */
export function followedReviewItems(answers: readonly councils.PointAnswer[]): number[] {
  return [...Map.groupBy(answers, ({ point }) => point)].flatMap(([point, own]) => {
    const has = (wanted: string) => own.some(({ answer }) => answer === wanted);
    return has('changed') || !has('declined') ? point : [];
  });
}

export function withFollowed(pull: PlanPull, points: readonly number[]): PlanPull {
  return { ...pull, followed: [...new Set([...(pull.followed ?? []), ...points])] };
}

/** A pull request that is closed without a merge takes its points with it. */
export function adoptedReviewItems(
  pulls: readonly (Pick<PlanPull, 'followed'> & { readonly view: Pick<PlanPull['view'], 'state'> })[],
  plan: 'merged' | 'proposed',
): number[] {
  return pulls
    .filter(({ view: { state } }) => (plan === 'merged' ? state === 'merged' : state !== 'closed'))
    .flatMap(({ followed = [] }) => followed);
}

export function newestComments(comments: readonly project.AdoptedComment[]): project.AdoptedComment[] {
  let characters = 0;
  return comments
    .toReversed()
    .filter(({ body }) => (characters += body.length) <= COMMENTS_CHARACTERS_MAX)
    .toReversed();
}
