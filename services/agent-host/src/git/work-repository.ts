import { join } from 'node:path';
import { GitError, type GitRunner, Repository } from '@whoosh/workspace/git';
import { localConfig, type Origin } from './domain/git-config.ts';
import { type Mirror } from './mirror.ts';
import { takeFromSandbox } from './take-from-sandbox.ts';

/**
 * The host's own repository, without a working tree. Only here commits are checked, signed and pushed. The coding agent may change the `.git`
 * folder of its checkout as it likes: the host takes only objects from it.
 */
export class WorkRepository extends Repository {
  readonly #mirror: Mirror;
  readonly #git: GitRunner;

  private constructor(folder: string, mirror: Mirror, git: GitRunner) {
    super(folder, mirror, git);
    this.#mirror = mirror;
    this.#git = git;
  }

  static async open(folder: string, origin: Origin, mirror: Mirror, git: GitRunner): Promise<WorkRepository> {
    await Repository.init(folder, mirror, localConfig(origin));
    return new WorkRepository(folder, mirror, git);
  }

  /** Returns the newest commits of these branches. It fetches all branches and tags the first time, and when one of these has moved. A branch that does not exist is missing. */
  async fetch(branches: readonly string[]): Promise<ReadonlyMap<string, string>> {
    if (!(await this.#mirror.isCurrent(branches))) await this.#mirror.update();
    const heads = new Map([...this.branches].filter(([name]) => branches.includes(name)));
    for (const commit of heads.values()) await this.#mirror.complete(commit);
    return heads;
  }

  /** Whether a fetch of these branches would change nothing. */
  isCurrent(branches: readonly string[]): Promise<boolean> {
    return this.#mirror.isCurrent(branches);
  }

  /** Fetches the default branch and returns its newest commit. Undefined when the repository is empty. */
  async fetchDefault(): Promise<string | undefined> {
    const commit = await this.#mirror.readDefault();
    if (commit === undefined) return undefined;
    await this.#mirror.update();
    await this.#mirror.complete(commit);
    return commit;
  }

  /**
   * Fetches a commit of a pull request, also of a fork. It stays out of the mirror, which other tasks share. Returns false when Gitea no longer
   * has it.
   */
  fetchPull(number: number, commit: string): Promise<boolean> {
    // After a forced push, only its id names the commit. Some servers serve only names.
    return this.fetchCommit(commit, [`refs/pull/${number}/head`]);
  }

  /** @param refs those that may have it */
  async fetchCommit(commit: string, refs: readonly string[] = []): Promise<boolean> {
    const options = [
      '--quiet',
      '--no-tags',
      '--no-write-fetch-head',
      '--no-recurse-submodules',
      '--no-filter',
    ];
    for (const wanted of [...refs, commit]) {
      await this.run(['fetch', ...options, 'origin', wanted]).catch((cause: unknown) => {
        const isMissing =
          cause instanceof GitError && /couldn't find remote ref|not our ref|unadvertised/.test(cause.stderr);
        if (!isMissing) throw cause;
      });
      if (await this.has(commit)) return true;
    }
    return false;
  }

  /** The newest commit of each branch at the last fetch. */
  get branches(): ReadonlyMap<string, string> {
    const heads = [...this.#mirror.refs].filter(([ref]) => ref.startsWith('refs/heads/'));
    return new Map(heads.map(([ref, id]) => [ref.slice('refs/heads/'.length), id]));
  }

  /** Copies a commit of a checkout, with its history. That of these branches is here already. */
  async take(checkout: string, commit: string, branches: readonly string[]): Promise<void> {
    if (this.#git.isolation.isConfined) {
      const known = branches.flatMap((name) => this.branches.get(name) ?? []);
      const repositories = [this.folder, this.#mirror.folder] as const;
      return await takeFromSandbox({ git: this.#git, checkout, repositories, commit, known });
    }
    const options = ['--quiet', '--no-tags', '--no-write-fetch-head', '--no-recurse-submodules'];
    await this.run(['fetch', ...options, join(checkout, '.git'), commit]);
  }
}
