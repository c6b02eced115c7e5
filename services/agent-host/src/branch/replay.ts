import { type Commit, type FileChange } from '@whoosh/workspace/domain';
import { type Snapshot } from '../git/checkout.ts';
import { UNKNOWN_AUTHOR } from '../git/open-repository.ts';
import { type Remote } from '../git/remote.ts';
import { type WorkRepository } from '../git/work-repository.ts';
import { allowedTree, type ChangeRules } from './allowed-changes.ts';
import { safeMessage, withCredit } from './domain/messages.ts';

/** New commits of one turn. More become one commit. */
export const COMMITS_MAX = 100;

export interface ReplayParts extends ChangeRules {
  readonly remote: Remote;
  /** Values that must never be pushed. */
  readonly secrets: () => readonly string[];
}

export interface Replayed {
  /** The parents of a commit for what the agent has left uncommitted. */
  readonly parents: readonly [string, ...string[]];
  /** The message of that commit, when it stands for commits of the agent. */
  readonly message?: string;
  readonly notices: readonly string[];
}

/**
 * Makes the new commits of the agent again: by the account of WHOOSH, signed, without what is held back, and with safe messages. The agent may
 * amend, rebase and merge, but it cannot remove commits of other people.
 *
 * @param known the newest commits of the branch and of its base at Gitea
 */
export async function replay(
  parts: ReplayParts,
  snapshot: Snapshot,
  {
    head,
    base,
    theirs,
    known,
    overlay,
  }: {
    readonly head: string;
    readonly base: string;
    /** The commit of a person's pull request. It stays in the history, also when its commits are by WHOOSH. */
    readonly theirs?: string | undefined;
    readonly known: readonly string[];
    readonly overlay: readonly FileChange[];
  },
): Promise<Replayed> {
  const { repository, remote, secrets } = parts;
  if (snapshot.head === undefined) return { parents: [head], notices: [] };
  const tips = [snapshot.head, ...(snapshot.mergeHead === undefined ? [] : [snapshot.mergeHead])];
  const commits: Commit[] = [];
  for (const [index, tip] of tips.entries()) {
    commits.push(
      ...(await repository.commits(tip, [head, ...known, ...tips.slice(0, index)], COMMITS_MAX + 1)),
    );
  }
  const obstacle =
    theirs === undefined || (await repository.isAncestor(theirs, snapshot.head))
      ? findObstacle(parts, commits, await repository.commits(head, [...tips, base]))
      : 'it had rewritten commits of the pull request. Check that this commit does not revert their changes';
  if (obstacle !== undefined) {
    const message = commits.at(-1)?.message;
    const notices = [`The work of the agent is one commit on top of the branch, because ${obstacle}.`];
    return {
      parents: [head],
      notices,
      ...(message !== undefined && { message: safeMessage(message, secrets()) }),
    };
  }
  const made = new Map<string, string>();
  const madeOf = (ids: readonly string[]) =>
    [...new Set(ids.map((id) => made.get(id) ?? id))] as [string, ...string[]];
  const notices = new Set<string>();
  for (const commit of commits) {
    const parents = madeOf(commit.parents);
    const reference = await referenceOf(repository, parents);
    const { tree } = await allowedTree(parts, reference, commit.tree, overlay);
    const isEmptied =
      parents.length === 1 &&
      tree === reference &&
      commit.tree !== (await repository.treeOf(commit.parents[0] ?? head));
    const message = safeMessage(commit.message, secrets());
    if (message !== commit.message)
      notices.add(
        'WHOOSH has removed a secret from a commit message, or changed words in it that would close an issue.',
      );
    const next = {
      tree,
      parents,
      date: commit.date,
      message: withCredit({ ...commit, message }, remote.author),
    };
    made.set(commit.id, isEmptied ? parents[0] : await remote.commit(next));
  }
  return { parents: madeOf(tips), notices: [...notices] };
}

/** The tree that a commit with these parents has when it changes nothing by itself. */
export async function referenceOf(
  repository: WorkRepository,
  [first = '', second]: readonly string[],
): Promise<string> {
  return second === undefined ? await repository.treeOf(first) : (await repository.merge(first, second)).tree;
}

export function isOwnCommit({ author }: Commit, remote: Remote): boolean {
  return author.email === remote.author.email || author.email === UNKNOWN_AUTHOR.email;
}

function findObstacle(
  { remote }: ReplayParts,
  added: readonly Commit[],
  removed: readonly Commit[],
): string | undefined {
  if (added.length > COMMITS_MAX) return `it had more than ${COMMITS_MAX} commits`;
  if (added.some(({ parents }) => parents.length === 0 || parents.length > 2))
    return 'its history did not continue that of the repository';
  const others = removed.filter((commit) => !isOwnCommit(commit, remote));
  return others.length === 0
    ? undefined
    : 'it had rewritten commits of other people. Check that this commit does not revert their changes';
}
