import { join } from 'node:path';
import { GitError, type GitRunner } from '@whoosh/workspace/git';
import { staysInside } from '@whoosh/workspace/isolation';
import { submoduleNotice } from './domain/missing-files.ts';

/** A submodule can be on a host that never answers. So an outage does not get the patience that the own repository gets. */
const ATTEMPTS_MAX = 2;

/** The submodules of a checkout. */
export class Submodules {
  readonly #folder: string;
  readonly #git: GitRunner;
  readonly #refusals: ReadonlyMap<string, string>;

  constructor(
    folder: string,
    { git, refusals }: { readonly git: GitRunner; readonly refusals: ReadonlyMap<string, string> },
  ) {
    this.#folder = folder;
    this.#git = git;
    this.#refusals = refusals;
  }

  /** Returns the paths that `.gitmodules` names now. */
  async paths(): Promise<readonly string[]> {
    if (!(await this.#git.isolation.files.exists(join(this.#folder, '.gitmodules')))) return [];
    const args = ['config', '--file', '.gitmodules', '-z', '--get-regexp', String.raw`^submodule\..*\.path$`];
    const { output } = await this.#git.once(args, {
      checkout: this.#folder,
      cwd: this.#folder,
      accept: [0, 1, 128],
      hasPaths: true,
    });
    return [...output.matchAll(/\.path\n([^\0]+?)\/?\0/g)].map(([, path = '']) => path);
  }

  /** Checks out the commits that the index names. Returns a sentence for each submodule that is missing. */
  async update(env: Readonly<Record<string, string>>): Promise<readonly string[]> {
    const missing: string[] = [];
    for (const path of await this.paths()) {
      const args = ['submodule', '--quiet', 'update', '--init', '--recursive', '--', path];
      for (let attempt = 1; attempt <= ATTEMPTS_MAX; attempt += 1) {
        const stderr = await this.#errorOf(args, env);
        // An entry of `.gitmodules` can have outlived its submodule.
        if (stderr === undefined || stderr.includes('did not match any file')) break;
        if (attempt === ATTEMPTS_MAX) missing.push(submoduleNotice(path, stderr, this.#refusals));
      }
    }
    return missing;
  }

  /** Whether a commit exists only in the checkout of the submodule. Nobody else could check it out. */
  async isLocalCommit(path: string, commit: string): Promise<boolean> {
    const args = ['for-each-ref', '--count=1', `--contains=${commit}`, 'refs/remotes', 'refs/tags'];
    if ((await this.#inside(path, args)) !== '') return false;
    // The submodule can also be at the commit of a pull request, which no branch contains. Git has fetched such a commit, and not made it.
    const made = await this.#inside(path, ['log', '--walk-reflogs', '--all', '--format=%H %gs']);
    return new RegExp(`^${commit} (?!checkout|reset|clone|branch)`, 'm').test(made ?? '');
  }

  /** Submodules with changed or new files. */
  async changed(): Promise<readonly string[]> {
    const found: string[] = [];
    for (const path of await this.paths())
      if (await this.#inside(path, ['status', '--porcelain'])) found.push(path);
    return found;
  }

  /** Undefined when the submodule is not checked out, or the command fails. */
  async #inside(path: string, args: readonly string[]): Promise<string | undefined> {
    const cwd = join(this.#folder, path);
    if (!staysInside(path) || !(await this.#git.isolation.files.exists(join(cwd, '.git')))) return undefined;
    const { code, output } = await this.#git.once(args, {
      checkout: this.#folder,
      cwd,
      accept: [0, 128, 129],
    });
    return code === 0 ? output : undefined;
  }

  async #errorOf(
    args: readonly string[],
    env: Readonly<Record<string, string>>,
  ): Promise<string | undefined> {
    try {
      await this.#git.once(args, {
        checkout: this.#folder,
        cwd: this.#folder,
        env: { ...env, GIT_SSH_COMMAND: 'ssh -F /dev/null -o BatchMode=yes -o IdentityFile=none' },
      });
      return undefined;
    } catch (cause) {
      this.#git.signal.throwIfAborted();
      if (cause instanceof GitError) return cause.stderr;
      throw cause;
    }
  }
}
