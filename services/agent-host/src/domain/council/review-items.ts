/** Which member works on which point of a person. */
import { type briefs, type councils } from '@whoosh/contracts';
import { type Documents, FILE_NAMES, TESTS_FOLDER } from '@whoosh/repository-rules/plans';
import { type Assignment } from './assignment.ts';
import { type ArtifactKind, AUTHORS } from './documents.ts';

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

/** The author of the file that a comment on a line belongs to. */
function ownerOf({ path }: briefs.Point, folder: string): string | undefined {
  if (path === '.whoosh.yaml') return 'eng-lead';
  if (path?.startsWith(`${folder}/${TESTS_FOLDER}/`)) return 'qa-lead';
  const isFileOf = (kind: ArtifactKind) => FILE_NAMES[kind].some((name) => path === `${folder}/${name}`);
  return [...AUTHORS].find(([, kinds]) => kinds.some(isFileOf))?.[0];
}

/**
 * The numbers of the points that this member must answer in its turn. An author may leave a point to a later one. The product manager answers
 * what arrives after the authors' turns.
 */
export function owedReviewItems(
  points: readonly AnsweredReviewItem[],
  {
    role,
    phase,
    folder,
  }: { readonly role: string; readonly phase: Assignment['phase']; readonly folder: string },
): number[] {
  const isOwed = (point: AnsweredReviewItem) => {
    if (phase === 'propose') return role === 'qa-lead' || ownerOf(point, folder) === role;
    return phase === 'revise' || (phase === 'critique' && role === 'product-manager');
  };
  return points.filter((point) => point.answers.length === 0 && isOwed(point)).map(({ point }) => point);
}

/** The documents that an author builds on. */
const READS: Readonly<Record<string, readonly ArtifactKind[]>> = {
  'eng-lead': ['kickoff_manifest'],
  'qa-lead': ['kickoff_manifest', 'seminal_decision_record'],
};

/** Whether an author of a revision or an amendment needs its coding agent. In doubt it does. */
export function isConcerned(
  role: string,
  points: readonly AnsweredReviewItem[],
  {
    folder,
    present,
    newest,
  }: { readonly folder: string; readonly present: Documents; readonly newest: Documents },
): boolean {
  const concerns = (point: AnsweredReviewItem) => {
    if (role === 'qa-lead' && point.answers.length === 0) return true;
    if (point.kind === 'failed_step') return role !== 'product-manager';
    return (ownerOf(point, folder) ?? role) === role;
  };
  return points.some(concerns) || (READS[role] ?? []).some((kind) => present[kind] !== newest[kind]);
}
