import { readFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { git, GitError, type GitOptions } from '../git/git.ts';
import { FILE_OPERATIONS } from '../isolation/inside/file-operations.ts';
import { InvalidInput } from '../workspace-error.ts';

/** A hook gets these variables. They would make git ignore the folder in which it runs. */
const REPOSITORY_VARIABLE = /^GIT_(?:DIR|WORK_TREE|INDEX_FILE|PREFIX|COMMON_DIR|OBJECT_DIRECTORY)$/;
const SETTINGS = [
  'core.hooksPath=/dev/null',
  'core.fsmonitor=false',
  'core.splitIndex=false',
  'core.safecrlf=false',
];

/** A person's own git checkout. Git runs there with that person's settings, and writes no file, index or branch. */
export class UserCheckout {
  /** The top of the working tree. */
  readonly folder: string;
  /** The `.git` folder that all working trees of the repository share. */
  readonly gitFolder: string;
  readonly #signal: AbortSignal;

  private constructor(folder: string, gitFolder: string, signal: AbortSignal) {
    this.folder = folder;
    this.gitFolder = gitFolder;
    this.#signal = signal;
  }

  /** @param folder any folder of the working tree */
  static async open(folder: string, signal: AbortSignal): Promise<UserCheckout> {
    const args = ['rev-parse', '--path-format=absolute', '--show-toplevel', '--git-common-dir'];
    const output = await new UserCheckout(folder, '', signal).run(args).catch((cause: unknown) => {
      if (!(cause instanceof GitError) || signal.aborted) throw cause;
      throw new InvalidInput(
        `Git cannot open a checkout in ${folder}: ${cause.stderr.replace(/^fatal: /, '').trim()}`,
      );
    });
    const [top = '', gitFolder = ''] = output.split('\n');
    return new UserCheckout(top, gitFolder, signal);
  }

  /** Returns undefined when the name is no commit, as `HEAD` is before the first one. */
  async findCommit(name: string): Promise<string | undefined> {
    const args = ['rev-parse', '--quiet', '--verify', '--end-of-options', `${name}^{commit}`];
    // For a range such as `main..fix`, git prints several lines.
    return /^\w+$/.exec(await this.run(args, { accept: [0, 1, 128] }))?.[0];
  }

  /** Returns the ids of the branches and tags, by their full names. */
  async readRefs(): Promise<Map<string, string>> {
    const folders = ['refs/heads', 'refs/remotes', 'refs/tags'];
    const listed = await this.run(['for-each-ref', '--format=%(refname) %(objectname)', ...folders]);
    return new Map([...listed.matchAll(/^(\S+) (\w+)$/gm)].map(([, name = '', id = '']) => [name, id]));
  }

  /** Reads a file of git such as `MERGE_HEAD`. A missing one has no lines. */
  async readState(name: string): Promise<string[]> {
    const file = resolve(this.folder, await this.run(['rev-parse', '--git-path', name]));
    return (await readFile(file, 'utf8').catch(() => '')).match(/.+/g) ?? [];
  }

  /**
   * Writes what `git add --all` would stage as a tree of another repository, with a copy of the index. Returns the tree, and the folders
   * whose uncommitted files it leaves out: submodules, and other repositories inside this one.
   *
   * @param target the folder of a repository that borrows the objects of this one
   * @param excluded patterns for untracked files, in addition to those of `.gitignore`
   */
  async writeTree(target: string, excluded: readonly string[]): Promise<{ tree: string; leftOut: string[] }> {
    const env = {
      GIT_INDEX_FILE: join(target, 'working-index'),
      GIT_OBJECT_DIRECTORY: join(target, 'objects'),
    };
    const index = resolve(this.folder, await this.run(['rev-parse', '--git-path', 'index']));
    // Git compares the content of files that are as new as the index, so the copy keeps its time.
    await FILE_OPERATIONS.copy(index, env.GIT_INDEX_FILE);
    if ((await this.run(['ls-files', '--unmerged'], { env })) !== '')
      throw new InvalidInput('The checkout has unresolved conflicts. Resolve them first, or name a commit.');
    await this.run(['add', '--update'], { env });
    const listPaths = async (...args: string[]) =>
      (await this.run([...args, '-z'], { env, hasPaths: true })).split('\0').slice(0, -1);
    const exclusions = excluded.map((pattern) => `--exclude=${pattern}`);
    const others = await listPaths('ls-files', '--others', '--exclude-standard', ...exclusions);
    const input = others.map((path) => (path.endsWith('/') ? '' : `${path}\0`)).join('');
    await this.run(['update-index', '--add', '--remove', '--replace', '-z', '--stdin'], { env, input });
    // All other files are staged now.
    const submodules = await listPaths('diff', '--name-only', '--ignore-submodules=none');
    return {
      tree: await this.run(['write-tree', '--missing-ok'], { env }),
      leftOut: [...others.filter((path) => path.endsWith('/')), ...submodules],
    };
  }

  /** Makes a partial clone fetch the files of a commit. Any other clone has them already. */
  async fetchFiles(commit: string): Promise<void> {
    const args = ['config', '--get-regexp', String.raw`^remote\..*\.promisor$`];
    if ((await this.run(args, { accept: [0, 1] })) === '') return;
    const empty = await this.run(['hash-object', '-t', 'tree', '--stdin']);
    await this.run(['diff-tree', '-r', '--shortstat', empty, commit]);
  }

  /** Returns the output without its last line end. */
  async run(args: readonly string[], options: GitOptions = {}): Promise<string> {
    const own = Object.entries(process.env).filter(([name]) => !REPOSITORY_VARIABLE.test(name));
    const env = {
      // These three replace the settings that WHOOSH uses in its own repositories.
      GIT_CONFIG_NOSYSTEM: undefined,
      GIT_CONFIG_GLOBAL: undefined,
      GIT_CONFIG_COUNT: undefined,
      ...Object.fromEntries(own),
      LC_ALL: 'C',
      GIT_OPTIONAL_LOCKS: '0',
      ...options.env,
    };
    const all = [...SETTINGS.flatMap((each) => ['-c', each]), ...args];
    const { output } = await git(all, { ...options, cwd: this.folder, env, signal: this.#signal });
    return output.replace(/\n$/, '');
  }
}
