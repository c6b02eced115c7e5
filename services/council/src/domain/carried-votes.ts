/** A further council keeps the votes on a document that nobody has changed. */
import { planFiles } from '@whoosh/repository-rules/plans';
import { canonicalJson } from '@whoosh/stdx';
import { type ArtifactKind, type Vote } from './council.ts';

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
