/** Whether a pull request conflicts with its base, and what follows from it. */
import { type PullRequest } from '@whoosh/forge';
import { code } from '../../../base/domain/markdown.ts';
import { type NewFeedback, type FeedbackSource } from '../../../tasks/domain/feedback.ts';
import { LIST_ITEMS_MAX, type StatusComment } from '../../../tasks/domain/status-comment.ts';

/** After a push, Gitea's `mergeable` is first out of date, and then false while Gitea searches for conflicts. Both mostly end by then. */
export const SEARCH_MS = 30_000;
/** A busy Gitea searches longer, so it gets more time to confirm that there is no conflict. */
export const SLOW_SEARCH_MS = 5 * 60_000;
/** An agent that cannot resolve a conflict must not get a round for each push to the base. */
export const ROUNDS_PER_HEAD_MAX = 3;

export interface MergeState {
  /** `checking`: Gitea still searches for conflicts. */
  readonly state: 'clean' | 'checking' | 'conflict';
  /** The conflicts of our own merge. Empty for a conflict that only Gitea has found. */
  readonly files: readonly string[];
}

type Commits = Pick<PullRequest, 'headCommit' | 'baseBranch' | 'baseCommit'>;

/**
 * When Gitea and our own merge agree, or Gitea says nothing, the result counts at once. Otherwise Gitea has the last word, after some time.
 *
 * @param found the conflicts of our own merge. Undefined when the changes are too large for it
 * @param forMs how long Gitea has said this about these commits
 */
export function judgeMerge(
  isMergeable: boolean | null,
  found: readonly string[] | undefined,
  forMs: number,
): MergeState {
  const hasFound = found !== undefined && found.length > 0;
  if (hasFound && isMergeable !== true) return { state: 'conflict', files: found };
  if (!hasFound && isMergeable !== false) return { state: 'clean', files: [] };
  if (forMs < (found?.length === 0 ? SLOW_SEARCH_MS : SEARCH_MS))
    return { state: 'checking', files: found ?? [] };
  return { state: isMergeable === true ? 'clean' : 'conflict', files: [] };
}

/**
 * The comment on a conflict, and whether the agent still has to be told.
 *
 * @param read the number of the newest feedback that the agent's last result has read
 * @param foreign the newest commit of a former base that the branch has, and its base lacks
 * @param isRepeat the agent has left the same conflict with an earlier commit of the base
 */
export function planConflictRepair(
  pull: Commits,
  files: readonly string[],
  {
    known,
    read,
    foreign,
    isRepeat = false,
  }: {
    readonly known: readonly FeedbackSource[];
    readonly read: number;
    readonly foreign?: string | undefined;
    readonly isRepeat?: boolean;
  },
): { comment: StatusComment; sourceId: string | undefined; hasGivenUp: boolean } {
  const { headCommit: head, baseCommit: base } = pull;
  const conflicts = known.filter(({ kind }) => kind === 'conflict');
  const tried = conflicts.filter(({ number, sourceId }) => number <= read && sourceId.startsWith(head));
  const source = `${head}:${base}`;
  const isWaiting = conflicts.some(({ number }) => number > read);
  const hasGivenUp =
    !isWaiting &&
    (isRepeat || tried.length >= ROUNDS_PER_HEAD_MAX || tried.some(({ sourceId }) => sourceId === source));
  const more = files.length > LIST_ITEMS_MAX ? ` and ${files.length - LIST_ITEMS_MAX} more` : '';
  const place = files.length === 0 ? '' : ` in ${files.slice(0, LIST_ITEMS_MAX).map(code).join(', ')}${more}`;
  const branch = code(pull.baseBranch);
  const [announcement, appeal] =
    foreign === undefined
      ? [
          `**Conflict with ${branch}**${place}. The agent brings ${branch} into this branch and resolves it.`,
          `the agent has not resolved the conflict with ${branch}${place}. Resolve it yourself, or say how in a comment that begins with \`@whoosh\`.`,
        ]
      : [
          `**This branch has commits of its former base** that ${branch} lacks. The agent moves the pull request's own commits onto ${branch}, without those.`,
          `the agent cannot move the pull request's own commits onto ${branch}. Run ${code(`git rebase --onto origin/${pull.baseBranch} ${foreign}`)} on its branch, and push it with force.`,
        ];
  const body = hasGivenUp ? `**A person has to look:** ${appeal}` : announcement;
  return {
    comment: { topic: `conflict_${head}_${tried.length}`, body },
    sourceId: isWaiting || hasGivenUp ? undefined : source,
    hasGivenUp,
  };
}

/** The commit of the base in the newest conflict of this head that the agent was given. */
export function findToldBase(head: string, known: readonly FeedbackSource[]): string | undefined {
  const told = known.findLast(({ kind, sourceId }) => kind === 'conflict' && sourceId.startsWith(`${head}:`));
  return told?.sourceId.split(':')[1];
}

export function feedbackOfConflict(
  head: string,
  base: string,
  createdAt: string,
  baseCommit?: string,
): NewFeedback {
  const tip = baseCommit === undefined ? '' : ` (${baseCommit})`;
  const body = `The branch (${head}) has conflicts with ${base}${tip}. Merge ${base} and resolve them.`;
  return { kind: 'conflict', sourceId: head, author: null, body, path: null, line: null, createdAt };
}

/** The agent host rebases by itself. */
export function rebaseRequest(base: string, problem: string): string {
  return `The branch ${problem}, which must not reach ${base}. WHOOSH rebases its own commits onto ${base}. Check that the change works there.`;
}
