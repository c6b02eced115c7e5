/** Decides whether somebody else has changed a merged pull request. */
import { type PullCommit } from '@whoosh/forge';

export interface MergedCommits {
  readonly head: string;
  /** The commits of the pull request, without those of its base. */
  readonly commits: readonly PullCommit[];
  /** The heads that agents have submitted. */
  readonly submitted: readonly string[];
  /** The newest of them that the pull request has shown. */
  readonly shown: string | undefined;
  /** Merges by the merge queue, and others that a run has examined: true when it only merges the base. */
  readonly knownMerges: ReadonlyMap<string, boolean>;
}

/**
 * Returns null when the forge no longer has the commits. `unless` lists the merges by others: they are changes only if they had conflicts.
 *
 * A commit is WHOOSH's own if an agent has submitted it or a later one, and it has the address of the agent. Neither is enough alone: an
 * agent goes on from the commits of people, and with a person's own token both have the same address.
 */
export function findForeignChange({
  head,
  commits,
  submitted,
  shown,
  knownMerges,
}: MergedCommits): boolean | null | { readonly unless: readonly PullCommit[] } {
  const byId = new Map(commits.map((commit) => [commit.id, commit]));
  if (!byId.has(head)) return null;
  if (shown !== undefined && !byId.has(shown)) return true;
  const reachable = (tips: readonly string[]): PullCommit[] => {
    const ids = new Set(tips);
    // The loop also visits what it adds.
    for (const id of ids)
      for (const parent of byId.get(id)?.parents.slice(0, knownMerges.get(id) ? 1 : undefined) ?? [])
        ids.add(parent);
    return [...ids].flatMap((id) => byId.get(id) ?? []);
  };
  const addresses = new Set(submitted.map((id) => byId.get(id)?.committer));
  const own = new Set(
    reachable(submitted).filter(({ author, committer }) => addresses.has(author) && addresses.has(committer)),
  );
  const foreign = reachable([head]).filter((each) => !own.has(each) && knownMerges.get(each.id) !== true);
  if (foreign.some(({ id, parents }) => parents.length !== 2 || knownMerges.has(id))) return true;
  return foreign.length > 0 && { unless: foreign };
}
