/** What stands against an artifact, and so makes its author revise. */
import { councils } from '@whoosh/contracts';
import { truncate } from '@whoosh/stdx';
import {
  type Answer,
  type ArtifactKind,
  type Council,
  isCarried,
  newestOf,
  seatOf,
  type Vote,
  votesOn,
} from './council.ts';
import { RESPONSIBLE_ROLE } from './artifacts.ts';

/** Each event of a council has its open objections. */
const OBJECTION_CHARACTERS_MAX = 2_000;

export function votesAgainst(council: Council, artifactId: string): Vote[] {
  return votesOn(council, artifactId).filter(({ vote }) => vote === 'no');
}

/** Whether the artifact is missing, has a problem or a vote against it, or an answer of this round objects to it. */
export function needsRevision(council: Council, kind: ArtifactKind, round: number): boolean {
  const newest = newestOf(council, kind);
  if (newest === undefined || newest.problems.length > 0) return true;
  if (votesAgainst(council, newest.id).some((vote) => !isCarried(council, vote))) return true;
  const answers = council.answers.filter((answer) => answer.round === round);
  if (answers.some((answer) => objectedKinds(answer).includes(kind))) return true;
  // What another author asks for stands until the next turn of this one.
  const written = answers.filter(({ phase }) => phase !== 'critique');
  const askedAt = written.findLastIndex(({ objectsTo }) => objectsTo.includes(kind));
  return askedAt > written.findLastIndex(({ role }) => role === RESPONSIBLE_ROLE[kind]);
}

function objectedKinds({ phase, hasObjection, objectsTo }: Answer): readonly ArtifactKind[] {
  if (phase !== 'critique' || hasObjection === false) return [];
  return objectsTo.length > 0 ? objectsTo : councils.ARTIFACT_KINDS;
}

/**
 * The objections of optional members that no new version has followed. A critique without `has_objection` is left out, because its text
 * may as well agree.
 */
export function openObjections(council: Council): councils.OpenObjection[] {
  const objections = council.answers.filter(
    ({ phase, role, hasObjection }) =>
      phase === 'critique' && hasObjection === true && seatOf(council, role)?.required === false,
  );
  return objections.flatMap((answer, at) => {
    const { role, objectsTo, answeredAt, text } = answer;
    const repeated = objections
      .slice(at + 1)
      .flatMap((later) => (later.role === role ? objectedKinds(later) : []));
    const isRevised = (kind: ArtifactKind) => (newestOf(council, kind)?.createdAt ?? 0) > answeredAt;
    // An objection that names nothing is answered by any new version.
    if (objectsTo.length === 0 && councils.ARTIFACT_KINDS.some(isRevised)) return [];
    const artifacts = objectedKinds(answer).filter((kind) => !isRevised(kind) && !repeated.includes(kind));
    return artifacts.length === 0
      ? []
      : [{ role, artifacts, text: truncate(text, OBJECTION_CHARACTERS_MAX) }];
  });
}
