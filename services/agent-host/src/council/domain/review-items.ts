/** Which member works on which point of a person. */
import { type briefs, type councils } from '@whoosh/contracts';
import { FILE_NAMES, TESTS_FOLDER } from '@whoosh/repository-rules/plans';
import { type ArtifactKind, authorOf, AUTHORS } from './documents.ts';

export interface AnsweredReviewItem extends briefs.Point {
  readonly answers: readonly (Omit<councils.PointAnswer, 'point'> & { readonly role: string })[];
}

export function withAnswers(
  points: readonly briefs.Point[],
  answers: readonly councils.Answer[],
): AnsweredReviewItem[] {
  return points.map((one) => ({
    ...one,
    answers: answers.flatMap(({ role, points: given = [] }) =>
      given.filter(({ point }) => point === one.point).map(({ answer, text }) => ({ role, answer, text })),
    ),
  }));
}

/** The first of these words in a comment decides. */
const TOPICS: readonly (readonly [string, RegExp])[] = [
  ['product-manager', /\b(manifest|criteri(on|a)|requirements?|scope|assum\w+|open questions?)\b/i],
  ['eng-lead', /\b(steps?|scaffold|design|decisions?|architecture|environment)\b/i],
  ['qa-lead', /\b(tests?|acceptance)\b(?! criteri)/i],
];
const NEW_REQUIREMENT = /\b(also|support|feature|C\d+)\b/i;

/** The author who gets a point first. Without a file this is a guess. A wrong author passes the point on, with a draft. */
export function addresseeOf({ kind, path, body }: briefs.Point, folder: string): string {
  if (kind === 'changed_brief') return 'product-manager';
  if ((kind === 'failed_step' && path === null) || path === '.whoosh.yaml') return 'eng-lead';
  if (path?.startsWith(`${folder}/${TESTS_FOLDER}/`)) return 'qa-lead';
  const isFileOf = (one: ArtifactKind) => FILE_NAMES[one].some((name) => path === `${folder}/${name}`);
  const [owner] = [...AUTHORS].find(([, kinds]) => kinds.some(isFileOf)) ?? [];
  const [named] = TOPICS.map(([role, words]) => ({ role, at: body.search(words) }))
    .filter(({ at }) => at >= 0)
    .toSorted((a, b) => a.at - b.at);
  return owner ?? named?.role ?? (NEW_REQUIREMENT.test(body) ? 'product-manager' : 'eng-lead');
}

/** The numbers of the points that this member must answer or pass on. A member passes them on by naming the documents that must change. */
export function owedReviewItems(
  points: readonly briefs.Point[],
  answers: readonly councils.Answer[],
  { role, folder }: { readonly role: string; readonly folder: string },
): number[] {
  const holdersOf = (point: briefs.Point) =>
    answers.reduce(
      (holders, { role: giver, objects_to: kinds = [] }) =>
        holders.includes(giver) && kinds.length > 0
          ? [...holders.filter((one) => one !== giver), ...kinds.map(authorOf)]
          : holders,
      [addresseeOf(point, folder)],
    );
  return withAnswers(points, answers)
    .filter((point) => point.answers.length === 0 && holdersOf(point).includes(role))
    .map(({ point }) => point);
}
