import { type work } from '@whoosh/contracts';
import { type WorkRepository } from '../git/work-repository.ts';
import { isOwnCommit, type ReplayParts } from './replay.ts';

/** The commits that the base has had, as far as one round remembers them. */
const SEEN_MAX = 20;

/** How the branch takes in the newest commit of its base. */
export interface BaseUpdate {
  /** Set for a rebase: the commits after this one move onto the base. */
  readonly since?: string;
  /** The base lacks `since`, so a merge would bring in commits that are not the task's. */
  readonly isForeign?: boolean;
}

/** The branch into which the pull request goes. During a round, a person can choose another one, rename it, or drop commits from it. */
export class BaseBranch {
  readonly #parts: Pick<ReplayParts, 'repository' | 'remote'>;
  #name: string;
  #isLinear: boolean;
  /** Whether the name has come from Gitea. */
  #isConfirmed: boolean;
  #hasRebased = false;
  #mayRebase = true;
  /** Oldest first. */
  #seen: readonly string[];

  /** @param seen the commits that the base has had, oldest first, with the present one */
  constructor(
    parts: Pick<ReplayParts, 'repository' | 'remote'>,
    task: work.TaskWork,
    seen: readonly [...string[], string],
  ) {
    this.#parts = parts;
    this.#name = task.base_branch;
    this.#isLinear = task.base_update === 'rebase';
    this.#isConfirmed = task.base_update !== undefined;
    this.#seen = [...(task.former_bases ?? []), ...seen];
  }

  get name(): string {
    return this.#name;
  }

  /** The newest known commit of the base branch. */
  get tip(): string {
    return this.#parts.repository.branches.get(this.#name) ?? this.#seen.at(-1) ?? '';
  }

  get isLinear(): boolean {
    return this.#isLinear;
  }

  get seen(): readonly string[] {
    return this.#seen;
  }

  /** Without `base_update`, the monitor has not asked Gitea, so its name can be older than a confirmed one. Returns whether the base is another one. */
  follow({ base_branch: name, base_update: update }: work.TaskWork): boolean {
    if (update === undefined && this.#isConfirmed) return false;
    this.#isConfirmed = update !== undefined;
    const isChanged = name !== this.#name || this.#isLinear !== (update === 'rebase');
    // The agent can have fetched and merged more than the host has.
    this.#remember();
    [this.#name, this.#isLinear] = [name, update === 'rebase'];
    return isChanged;
  }

  /** Gitea allows no forced push to the branch. Then merges are all that is left. */
  forbidRebase(): void {
    this.#mayRebase = false;
  }

  /** Undefined when the branch stays as it is. */
  async planUpdate(head: string): Promise<BaseUpdate | undefined> {
    const { repository, remote } = this.#parts;
    const { tip } = this;
    this.#remember();
    const foreign = await this.findForeign(head);
    if (foreign === undefined && !(this.#isLinear && this.#mayRebase)) return {};
    const since = foreign ?? (await repository.mergeBase(tip, head));
    if (foreign === undefined) {
      const commits = await repository.commits(head, [tip]);
      const hasMerges = commits.some(({ parents }) => parents.length > 1);
      if (since === tip && !hasMerges) return undefined;
      // A rebase makes WHOOSH the author of each commit. Gitea's own keeps the authors, so it is left to Gitea where that works.
      const canWait =
        !hasMerges && !this.#hasRebased && commits.some((commit) => !isOwnCommit(commit, remote));
      if (canWait && (await repository.merge(head, tip)).conflicts.length === 0) return undefined;
    }
    this.#hasRebased = true;
    return { since, isForeign: foreign !== undefined };
  }

  /** The newest commit that the base has had, that `head` has, and that the base lacks now. */
  async findForeign(head: string): Promise<string | undefined> {
    const { repository } = this.#parts;
    const { tip } = this;
    for (const former of this.#seen.toReversed()) {
      if (await isIn(repository, former, tip)) continue;
      const shared = await repository.mergeBase(former, head);
      if (!(await repository.isAncestor(shared, tip))) return shared;
    }
    return undefined;
  }

  /** What people must know when the round has rebased the commit that it began with. */
  async notices(start: string, head: string): Promise<string[]> {
    const { repository, remote } = this.#parts;
    if (!this.#hasRebased || (await repository.isAncestor(start, head))) return [];
    const foreign = await this.findForeign(start);
    const moved = await repository.commits(start, [foreign ?? this.tip, this.tip]);
    const hasOthers = moved.some((commit) => commit.parents.length === 1 && !isOwnCommit(commit, remote));
    return [
      ...(foreign === undefined
        ? []
        : [`WHOOSH has rebased the branch onto \`${this.#name}\`, without the commits of its former base.`]),
      ...(hasOthers
        ? [
            'The rebase has made commits of people again. They keep their changes, and name their authors as co-authors.',
          ]
        : []),
    ];
  }

  #remember(): void {
    const { tip } = this;
    this.#seen = [...this.#seen.filter((commit) => commit !== tip), tip].slice(-SEEN_MAX);
  }
}

/** A commit that the host does not have is in no branch, so it needs no care either. */
async function isIn(repository: WorkRepository, commit: string, tip: string): Promise<boolean> {
  return commit === tip || !(await repository.has(commit)) || (await repository.isAncestor(commit, tip));
}
