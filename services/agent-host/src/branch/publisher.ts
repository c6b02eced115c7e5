import { GitError } from '@whoosh/workspace/git';
import { RoundFailure } from '../results/round-failure.ts';
import { rejectionReason } from '../git/domain/transfer-problem.ts';
import { hasLfsObjects } from '../git/lfs.ts';
import { type MergeConflicts } from './domain/conflicts.ts';
import { hasSecrets, secretsBetween, secretsInLfs, squash } from './unpushed.ts';
import { type BranchParts, type WorkingBranch } from './working-branch.ts';

/** The branch at Gitea, as far as the host has seen it. */
export interface Pushed {
  /** The newest commit that the host has merged or pushed. */
  readonly known?: string | undefined;
  /** A commit whose push has begun. After a crash, the branch can be there. */
  readonly pushing?: string | undefined;
}

const FORCED =
  'A person has rewritten the branch by a forced push during this round. What it removed stays removed: only the new changes are on top.';

/** WHOOSH does not create it again. */
export class BranchGone extends RoundFailure {
  constructor(name: string) {
    super(
      `The branch \`${name}\` does not exist any more: a person has deleted or renamed it. So the work of this round is dropped. To go on, restore the branch under this name.`,
    );
  }
}

/** Decides whether commits may leave this machine, and pushes them. */
export class Publisher {
  /** Why Gitea or the relay has refused the push to a person's branch. */
  refusal: string | undefined;
  readonly #parts: BranchParts;
  readonly #branch: WorkingBranch;
  readonly #filesMax: number;
  #pushed: Pushed;

  constructor(parts: BranchParts, branch: WorkingBranch, pushed: Pushed, filesMax: number) {
    this.#parts = parts;
    this.#branch = branch;
    this.#pushed = pushed;
    this.#filesMax = filesMax;
  }

  get pushed(): Pushed {
    return this.#pushed;
  }

  /** Why the files of a commit must not be pushed. */
  async problems(head: string): Promise<string[]> {
    const { repository } = this.#parts;
    const from = await this.#branch.origin(head);
    // Finding renames can only lower the count.
    const paths = (await repository.changes(from, head)).length;
    const count = paths > this.#filesMax ? await repository.countChanged(from, head) : paths;
    if (count > this.#filesMax)
      return [
        `it has ${count} files, and the limit is ${this.#filesMax} (\`WHOOSH_PULL_REQUEST_FILES_MAX\`, or a lower \`limits.files\`)`,
      ];
    const secrets = await secretsBetween(this.#parts, from, head);
    if (!hasLfsObjects(repository)) return secrets;
    const flat = await repository.line(['commit-tree', `${head}^{tree}`, '-p', from], {
      input: 'only for a search',
    });
    return [...secrets, ...(await secretsInLfs(this.#parts, flat, [from]))];
  }

  /** Removes commits with secrets from the history, after the files have none any more. */
  async cleanHistory(): Promise<void> {
    const head = await this.#withoutSecrets(this.#branch.head);
    if (head !== this.#branch.head)
      await this.#branch.replaceHead(
        head,
        'The new commits of the agent became one commit, because one of them contained a secret.',
      );
  }

  /** Merges what other people have pushed to the branch. What they have removed stays removed. */
  async mergeTheirs(theirs: string | undefined): Promise<MergeConflicts | undefined> {
    const { repository, name, pull } = this.#parts;
    if (pull?.mayPush === false) return undefined;
    const { pushing, known: last } = this.#pushed;
    const known = theirs !== undefined && theirs === pushing ? pushing : last;
    if (theirs === undefined && known !== undefined) throw new BranchGone(name);
    if (theirs === undefined || theirs === known) {
      this.#pushed = { known: theirs };
      return undefined;
    }
    const { head } = this.#branch;
    const isForced = known !== undefined && !(await repository.isAncestor(known, theirs));
    const isContinued = known === undefined || (!isForced && (await repository.isAncestor(known, head)));
    // A person's branch gets no merge commit that nobody has asked for, and a linear history none at all.
    const staysLinear =
      (pull !== undefined || this.#parts.base.isLinear) &&
      (await this.#unpushed(head)).every(({ parents }) => parents.length === 1);
    const merges =
      !isForced && ((isContinued && !staysLinear) || (await repository.isAncestor(theirs, head)));
    if (isForced) this.#branch.addNotice(FORCED);
    const conflicts = await this.#branch.merge(theirs, name, merges ? undefined : known);
    // A push must not replace the commits of others before they are merged.
    this.#pushed = { known: conflicts === undefined ? theirs : known };
    return conflicts;
  }

  /** Returns false when the branch has another commit now: that of other people, or a new one of WHOOSH that is not checked yet. */
  async push(beforePush: () => Promise<void>): Promise<boolean> {
    const { head } = this.#branch;
    const { known } = this.#pushed;
    if (this.#parts.pull?.mayPush === false) return true;
    const result = await this.#push(head, beforePush).catch((cause: unknown) => this.#keepRefusal(cause));
    if (result === 'kept') {
      const { base, name } = this.#parts;
      // A commit on top would keep the commits of the former base in the history, and undo them wherever they are merged later.
      if (
        known !== undefined &&
        this.#parts.pull === undefined &&
        (await base.findForeign(known)) !== undefined
      )
        throw new RoundFailure(
          `The branch \`${name}\` has commits that \`${base.name}\` lacks, and allows no forced push. So the work of this round is dropped. Allow forced pushes to it, or start a new attempt.`,
        );
      base.forbidRebase();
      const notice =
        'This branch allows no forced push. So the commits that this round has rewritten stay, and its changes are one commit on top.';
      await this.#branch.replaceHead(
        await squash(this.#parts, head, await this.#unpushed(head), known),
        notice,
      );
    }
    return result === 'pushed' || result === 'refused';
  }

  /** Pushes unfinished work, which the next push replaces. Returns the pushed commit. A person's branch gets none. */
  async pushDraft(draft: string, beforePush: () => Promise<void>): Promise<string | undefined> {
    if (this.#parts.pull !== undefined || (await this.problems(draft)).length > 0) return undefined;
    let commit = await this.#withoutSecrets(draft);
    // The agent can be in the middle of a rebase. Then the draft lacks finished commits.
    let result = (await this.#parts.repository.isAncestor(this.#branch.head, commit))
      ? await this.#push(commit, beforePush)
      : 'kept';
    if (
      result === 'kept' &&
      (await this.#parts.base.findForeign(this.#pushed.known ?? commit)) === undefined
    ) {
      commit = await squash(this.#parts, commit, await this.#unpushed(commit), this.#pushed.known);
      result = await this.#push(commit, beforePush);
    }
    return result === 'pushed' ? commit : undefined;
  }

  async #push(commit: string, beforePush: () => Promise<void>): Promise<'pushed' | 'moved' | 'kept'> {
    const { repository, pull } = this.#parts;
    const { known } = this.#pushed;
    if (pull !== undefined && known !== undefined && !(await repository.isAncestor(known, commit)))
      return 'kept';
    this.#pushed = { known, pushing: commit };
    await beforePush();
    const result = await this.#parts.remote.push(commit, this.#parts.name, known);
    this.#pushed = { known: result === 'pushed' ? commit : known };
    return result;
  }

  /** The work on a person's pull request is still of use as a suggestion. */
  #keepRefusal(cause: unknown): 'refused' {
    if (this.#parts.pull === undefined || !(cause instanceof GitError)) throw cause;
    this.refusal = rejectionReason(cause.stderr) ?? cause.message;
    return 'refused';
  }

  async #withoutSecrets(head: string): Promise<string> {
    const commits = await this.#unpushed(head);
    const isClean =
      !(await hasSecrets(this.#parts, commits)) &&
      (await secretsInLfs(this.#parts, head, this.#published)).length === 0;
    return isClean ? head : await squash(this.#parts, head, commits);
  }

  get #published(): readonly string[] {
    const { repository, name } = this.#parts;
    return [this.#branch.base, this.#branch.target, this.#pushed.known, repository.branches.get(name)].filter(
      (commit) => commit !== undefined,
    );
  }

  #unpushed(head: string) {
    return this.#parts.repository.commits(head, this.#published);
  }
}
