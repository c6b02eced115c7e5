import { type work } from '@whoosh/contracts';
import { pathList } from '@whoosh/stdx';
import { type MergeConflicts } from '../../branch/domain/conflicts.ts';
import { type Prepared } from '../../round/prepare.ts';
import { type Round, RoundFailure } from '../../round/round.ts';

interface Listener {
  /** A merge has changed the files of the checkout. */
  readonly onChange: () => void;
  readonly saveProgress: () => Promise<void>;
}

/** Brings the commits of other people into the work of an executor. The caller lets the agent resolve the conflicts. */
export class Merges {
  readonly #round: Round;
  readonly #prepared: Prepared;
  readonly #listener: Listener;
  /** A commit of the base that the agent could not merge. */
  #unmerged: { readonly commit: string; readonly notice: string } | undefined;
  /** The notice about a conflict with the base of the project that the agent has left. */
  #leftConflict: string | undefined;

  constructor(round: Round, prepared: Prepared, listener: Listener) {
    this.#round = round;
    this.#prepared = prepared;
    this.#listener = listener;
  }

  get notices(): string[] {
    const ofBase = this.#unmerged?.commit === this.#prepared.branch.base ? this.#unmerged.notice : undefined;
    return [ofBase, this.#leftConflict].filter((notice) => notice !== undefined);
  }

  /** Merges the new commits of the branch, and then those of its base. Stops at the first merge with conflicts. */
  async takeInAll(task: work.TaskWork, hasOwnChange: boolean): Promise<MergeConflicts | undefined> {
    const { publisher, baseBranch } = this.#prepared;
    const { branch: own } = task;
    const heads = await this.#round.git.repository.fetch([own, baseBranch.name]);
    return (
      (await this.#merge(() => publisher.mergeTheirs(heads.get(own)))) ??
      (await this.takeInBase(task, hasOwnChange))
    );
  }

  async takeInBase(task: work.TaskWork, hasOwnChange: boolean): Promise<MergeConflicts | undefined> {
    const { branch, baseBranch } = this.#prepared;
    const { request, is_approved: isApproved = false } = task;
    if (request?.pull !== undefined || branch.base === this.#unmerged?.commit) return undefined;
    const update = await baseBranch.planUpdate(branch.head);
    // A new commit would cost the approval, and the merge queue updates the branch itself.
    if (update === undefined || (isApproved && !hasOwnChange && update.isForeign !== true)) return undefined;
    const conflicts = await this.#merge(() => branch.merge(branch.base, baseBranch.name, update.since));
    return conflicts ?? (await this.#takeInProjectBase(task));
  }

  /** The step that resolves the conflict of a project branch also merges the base of that branch. */
  async #takeInProjectBase({ project }: work.TaskWork): Promise<MergeConflicts | undefined> {
    const name = project?.merges;
    if (name === undefined || this.#leftConflict !== undefined) return undefined;
    const commit = (await this.#round.git.repository.fetch([name])).get(name);
    if (commit === undefined) throw new RoundFailure(`The branch ${name} does not exist any more.`);
    return await this.#merge(() => this.#prepared.branch.merge(commit, name));
  }

  /**
   * Whether a person has changed the base since the work was checked, or dropped commits from it that the work has.
   *
   * @param reading the task as it is now. Gitea is asked for the base meanwhile
   */
  async hasOtherBase(reading: Promise<work.TaskWork>): Promise<boolean> {
    const { branch, baseBranch } = this.#prepared;
    const { repository } = this.#round.git;
    const isOwnBranch = this.#round.task.request?.pull === undefined;
    const [task, isCurrent] = await Promise.all([
      reading,
      isOwnBranch && repository.isCurrent([baseBranch.name]),
    ]);
    if (task.request?.pull !== undefined) return false;
    const isChanged = baseBranch.follow(task);
    if (isChanged || !isCurrent) await repository.fetch([baseBranch.name]);
    const mayMove = branch.base !== this.#unmerged?.commit;
    return isChanged || (mayMove && (await baseBranch.findForeign(branch.head)) !== undefined);
  }

  /** A conflict with the base that the agent has left becomes a notice. One with the branch itself ends the round. */
  giveUp(task: work.TaskWork, { name, theirs, conflicts }: MergeConflicts): void {
    const files = pathList(conflicts.map(({ path }) => path));
    if (name === task.branch) {
      throw new RoundFailure(`The agent could not merge the new commits of ${name}. Conflicts: ${files}.`);
    }
    const notice = `The branch conflicts with \`${name}\` in ${files}.`;
    if (name === task.project?.merges) this.#leftConflict = notice;
    if (name === this.#prepared.baseBranch.name || name !== task.project?.merges)
      this.#unmerged = { commit: theirs, notice };
  }

  async #merge(merge: () => Promise<MergeConflicts | undefined>): Promise<MergeConflicts | undefined> {
    const { branch } = this.#prepared;
    const before = branch.head;
    await this.#round.folder.forgetProgress();
    const conflicts = await merge();
    if (conflicts !== undefined || branch.head !== before) this.#listener.onChange();
    await this.#listener.saveProgress();
    return conflicts;
  }
}
