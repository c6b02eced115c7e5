/**
 * A point can reach the wrong author first. This member then drafts the change, and so is the critic of a document whose author keeps it.
 */
import { type councils } from '@whoosh/contracts';
import { type Documents } from '@whoosh/repository-rules/plans';
import { type Assignment } from './assignment.ts';
import { authorOf } from './documents.ts';

export function mayDraft({ phase, round }: Assignment, planNumber: number): boolean {
  return planNumber > 1 && phase === 'propose' && round === 1;
}

/** The drafts of this author's documents that have come since its last turn. */
export function draftsFor(role: string, answers: readonly councils.Answer[]): Documents {
  const turn = answers.findLastIndex((one) => one.role === role && one.phase !== 'critique');
  const drafts = answers.slice(turn + 1).flatMap(({ draft }) => draft ?? []);
  return Object.fromEntries(
    drafts.filter(({ kind }) => authorOf(kind) === role).map(({ kind, content }) => [kind, content]),
  );
}

export function hasDrafterVote(
  { kind, voted }: councils.ArtifactView,
  answers: readonly councils.Answer[],
): boolean {
  return answers.some(({ draft, role }) => draft?.kind === kind && voted?.includes(role) === true);
}
