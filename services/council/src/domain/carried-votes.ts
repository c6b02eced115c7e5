/** The votes that a new version has at once: those of an earlier council on the same document, and that of a member who has drafted it. */
import { planFiles } from '@whoosh/repository-rules/plans';
import { canonicalJson } from '@whoosh/stdx';
import { type Artifact, type ArtifactKind, type Council, seatHeldBy, type Vote } from './council.ts';

export type CarriedVote = Omit<Vote, 'artifactId'>;

/** Compares the files that the contents become, because members read a document back from the repository. */
export function isSameDocument(kind: ArtifactKind, one: string, other: string): boolean {
  const filesOf = (text: string) =>
    canonicalJson(
      Object.fromEntries(
        planFiles('', { [kind]: text }).map(({ path, content }) => [path, content.trimEnd()]),
      ),
    );
  return filesOf(one) === filesOf(other);
}

export function drafterVotes(council: Council, version: Artifact): Vote[] {
  const { id: artifactId, kind, content, authorRole, createdAt: castAt } = version;
  return council.answers.flatMap(({ draft, role, agentId }): Vote[] => {
    const mayVote = role !== authorRole && seatHeldBy(council, agentId)?.required === true;
    const isSame = draft?.kind === kind && isSameDocument(kind, draft.content, content ?? '');
    return mayVote && isSame ? [{ artifactId, role, agentId, vote: 'yes', reason: null, castAt }] : [];
  });
}
