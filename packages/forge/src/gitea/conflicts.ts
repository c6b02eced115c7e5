/**
 * Finds the conflicts of two commits without a clone. Gitea's `mergeable` is false for every draft and during Gitea's own search, so it
 * cannot tell. Like that search, this one merges file by file and knows no renames.
 */
import { type Conflicts } from '../forge.ts';
import { type CommitNode } from '../model.ts';
import { listOf } from './documents.ts';
import { hasConflict } from './domain/merge-texts.ts';
import { parse } from './http/api.ts';
import { CommitDocument } from './merging.ts';
import { type RepositoryScope } from './scope.ts';
import { readBlob, readTree, type TreeEntry } from './trees.ts';

const COMMITS_MAX = 300;
/** Folders and files that both sides have changed. Each costs three requests. */
const MERGES_MAX = 60;
const SYMBOLIC_LINK = '120000';

export class GiteaConflicts implements Conflicts {
  readonly #scope: RepositoryScope;
  /** The fork point and the search for conflicts ask for the same commits. */
  readonly #mergeBases = new Map<string, string | undefined>();

  constructor(scope: RepositoryScope) {
    this.#scope = scope;
  }

  async findMergeBase(base: string, head: string): Promise<string | undefined> {
    const key = `${base} ${head}`;
    if (!this.#mergeBases.has(key)) this.#mergeBases.set(key, await this.#readMergeBase(base, head));
    return this.#mergeBases.get(key);
  }

  /** The field `merge_base` of a pull request is that of the former head until Gitea's search has ended. */
  async #readMergeBase(base: string, head: string): Promise<string | undefined> {
    const own = await this.#listCommits(head, base, COMMITS_MAX + 1);
    if (own.length === 0) return head;
    if (own.length > COMMITS_MAX) return undefined;
    const parents = new Set(own.flatMap((commit) => commit.parents));
    const shared = parents.difference(new Set(own.map(({ id }) => id)));
    if (shared.has(base)) return base;
    let newest: string | undefined;
    for (const commit of shared)
      if (newest === undefined || (await this.#listCommits(commit, newest, 1)).length > 0) newest = commit;
    return newest;
  }

  async list(base: string, head: string): Promise<string[] | undefined> {
    const ancestor = await this.findMergeBase(base, head);
    if (ancestor === undefined) return undefined;
    if (ancestor === base || ancestor === head) return [];
    const root = (sha: string): TreeEntry => ({ path: '', type: 'tree', mode: '', sha });
    const waiting: Versions[] = [
      { path: '', ancestor: root(ancestor), ours: root(head), theirs: root(base) },
    ];
    const files: string[] = [];
    let isComplete = true;
    // The loop also visits what it appends.
    for (const [index, versions] of waiting.entries()) {
      const result = index < MERGES_MAX ? await this.#merge(versions) : undefined;
      if (result === true) files.push(versions.path);
      else if (result === undefined) isComplete = false;
      else if (result !== false) waiting.push(...result);
    }
    return isComplete || files.length > 0 ? files.toSorted() : undefined;
  }

  /** Returns whether a file has a conflict, or the entries of a folder that both sides have changed. Undefined when it is too large. */
  async #merge({ path, ancestor, ours, theirs }: Versions): Promise<boolean | Versions[] | undefined> {
    const all = [ancestor, ours, theirs];
    if (all.every((entry) => entry === undefined || entry.type === 'tree')) {
      const [before, left, right] = await Promise.all(
        all.map(async (entry) => (entry ? readTree(this.#scope, entry.sha) : new Map<string, TreeEntry>())),
      );
      if (!before || !left || !right) return undefined;
      return [...new Set([...left.keys(), ...right.keys()])]
        .map((name) => ({
          path: path === '' ? name : `${path}/${name}`,
          ancestor: before.get(name),
          ours: left.get(name),
          theirs: right.get(name),
        }))
        .filter((each) => new Set([each.ancestor?.sha, each.ours?.sha, each.theirs?.sha]).size === 3);
    }
    if (!all.every((entry) => entry?.type === 'blob' && entry.mode !== SYMBOLIC_LINK)) return true;
    const [before, left, right] = await Promise.all(
      all.map((entry) => readBlob(this.#scope, entry?.sha ?? '')),
    );
    return before && left && right && hasConflict(before, left, right);
  }

  /** The commits that `tip` contains and `without` does not. It stops at the first page that reaches `limit`. */
  async #listCommits(tip: string, without: string, limit: number): Promise<CommitNode[]> {
    const query = { sha: tip, not: without, stat: 'false', files: 'false', verification: 'false' };
    const commits: CommitNode[] = [];
    const { api } = this.#scope;
    for await (const { response } of api.pages(await this.#scope.path('commits'), query)) {
      commits.push(...parse(listOf(CommitDocument), response));
      if (commits.length >= limit) break;
    }
    return commits;
  }
}

/** What the merge base and the two sides have at one path. */
interface Versions {
  readonly path: string;
  readonly ancestor: TreeEntry | undefined;
  readonly ours: TreeEntry | undefined;
  readonly theirs: TreeEntry | undefined;
}
