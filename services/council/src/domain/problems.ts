import { councils } from '@whoosh/contracts';
import { type Documents, readPlan } from '@whoosh/repository-rules/plans';
import { cleanText, truncate } from '@whoosh/stdx';
import { type ArtifactKind } from './council.ts';

// Each event of a council has the problems of its artifacts.
export const PROBLEMS_MAX = 20;
const PROBLEM_CHARACTERS_MAX = 500;

/** Validates the newest versions together. A problem can quote its document, so it is made fit for the database. */
export function problemsOf(documents: Documents): Partial<Record<ArtifactKind, string[]>> {
  const { problems } = readPlan(documents);
  const ofKind = (kind: ArtifactKind): string[] => {
    const texts = problems.filter((problem) => problem.kind === kind).map(({ text }) => text);
    const shown = texts
      .slice(0, PROBLEMS_MAX)
      .map((text) => truncate(cleanText(text), PROBLEM_CHARACTERS_MAX));
    const further = texts.length - shown.length;
    return further === 0 ? shown : [...shown, `Further problems: ${further}.`];
  };
  return Object.fromEntries(councils.ARTIFACT_KINDS.map((kind) => [kind, ofKind(kind)]));
}
