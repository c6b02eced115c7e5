import { join, resolve } from 'node:path';
import { type MergedTree } from '@whoosh/workspace/domain';
import { GitError, type GitOptions, type GitRunner, lfsNotice, usesLfs } from '@whoosh/workspace/git';
import { type Files } from '@whoosh/workspace/isolation';
import { localConfig, type Origin } from './domain/git-config.ts';
import { EXCLUDED, isAgentFile } from './domain/ignored.ts';
import { lfsServerNotice } from './domain/missing-files.ts';
import { type Mirror } from './mirror.ts';
import { addNestedRepositories } from './nested-repositories.ts';
import { readHead, readSmallFile } from './read-head.ts';
import { Submodules } from './submodules.ts';
import { type WorkRepository } from './work-repository.ts';

export interface CheckoutParts {
  readonly repository: WorkRepository;
  readonly mirror: Mirror;
  readonly git: GitRunner;
  readonly origin: Origin;
  readonly hasLfs: boolean;
  /** Why the relay has refused other repositories. */
  readonly refusals: ReadonlyMap<string, string>;
}

export interface Branches {
  /** The branch that is checked out. */
  readonly own: string;
  readonly base: string;
  /** The branch of `origin/HEAD`. */
  readonly main: string;
}

/** The state of a checkout. Its commits and its tree are in the host's repository. */
export interface Snapshot {
  /** Undefined on a branch without a commit. */
  readonly head: string | undefined;
  /** The other parent of a merge that is not committed yet. */
  readonly mergeHead: string | undefined;
  /** What `git add --all` would stage. */
  readonly tree: string;
}

/** What a merge, a rebase or a cherry-pick leaves while it is unfinished. */
const UNFINISHED = [
  'MERGE_HEAD',
  'MERGE_MSG',
  'MERGE_MODE',
  'CHERRY_PICK_HEAD',
  'REVERT_HEAD',
  'rebase-merge',
  'rebase-apply',
  'sequencer',
];

/** An ordinary clone that borrows its objects. The host's commands run no hook in it, and have no right to push. */
export class Checkout {
  readonly folder: string;
  readonly submodules: Submodules;
  readonly #branches: Branches;
  readonly #parts: CheckoutParts;
  readonly #gitFolder: string;
  readonly #files: Files;
  /** Snapshots use this index, and so leave the index of the agent as it is. */
  readonly #index: Readonly<Record<'GIT_INDEX_FILE', string>>;

  /** The tree in the index of {@link changedSince}. */
  #compared: string | undefined;

  /** The text of `.git/config` as the host has written it. */
  #config: string | undefined;

  constructor(folder: string, branches: Branches, parts: CheckoutParts) {
    this.folder = folder;
    this.#branches = branches;
    this.#parts = parts;
    this.#files = parts.git.isolation.files;
    this.#gitFolder = join(folder, '.git');
    this.#index = { GIT_INDEX_FILE: `${folder}.index` };
    this.submodules = new Submodules(folder, parts);
  }

  /** Replaces the folder. Returns what is missing in it. */
  async create(commit: string): Promise<readonly string[]> {
    await this.#files.remove(this.folder);
    await this.#files.makeFolder(this.folder);
    await this.#init(commit);
    return await this.#fill(commit, {});
  }

  /** Repairs what the agent or an earlier version has changed in `.git`. Only while nothing else runs git in the checkout. */
  async repair(commit: string): Promise<void> {
    await this.#files.remove(join(this.#gitFolder, 'index.lock')).catch(() => undefined);
    const [known, origin] = await Promise.all([
      this.#find(`${commit}^{tree}`),
      this.#hasOwnConfig().then((isOwn) =>
        isOwn ? 'unchanged' : this.#run(['config', 'remote.origin.fetch']).catch(() => ''),
      ),
    ]);
    if (known !== undefined && origin !== '') return;
    await this.#files.remove(this.#gitFolder);
    await this.#init(commit);
    await this.moveTo(commit);
  }

  async snapshot(): Promise<Snapshot> {
    const { repository } = this.#parts;
    const head = (await readHead(this.#files, this.#gitFolder)) ?? (await this.#find('HEAD'));
    const mergeHead = (await this.#files.exists(join(this.#gitFolder, 'MERGE_HEAD')))
      ? await this.#find('MERGE_HEAD')
      : undefined;
    const tree = await this.#stage();
    if (head !== undefined && mergeHead === undefined && repository.known.tree(head) === tree)
      return { head, mergeHead, tree };
    const parents = [head, mergeHead].flatMap((parent) => (parent === undefined ? [] : ['-p', parent]));
    const all = await this.#run(['commit-tree', '--no-gpg-sign', tree, ...parents], { input: 'snapshot' });
    await repository.take(this.folder, objectId(all), [this.#branches.own, this.#branches.base]);
    repository.known.addTree(tree);
    return { head, mergeHead, tree };
  }

  /**
   * The paths that differ from a tree, without ignored files. It may run while the agent works: it has an index of its own, writes no
   * objects, and reads only the files whose size or time has changed.
   */
  async changedSince(tree: string): Promise<readonly string[]> {
    const env = { GIT_INDEX_FILE: `${this.folder}.watched` };
    if (this.#compared !== tree) {
      this.#compared = undefined;
      await this.#copyIndex(env.GIT_INDEX_FILE);
      await this.#run(['read-tree', '--reset', tree], { env });
      this.#compared = tree;
    }
    await this.#run(['update-index', '-q', '--ignore-submodules', '--refresh'], { env, accept: [0, 1] });
    const args = ['ls-files', '--modified', '--others', '--exclude-standard', '-z'];
    return (await this.#run(args, { env, hasPaths: true })).split('\0').slice(0, -1);
  }

  /** Files and folders of the last snapshot that only the list of well-known caches excludes. */
  async caches(): Promise<readonly string[]> {
    const args = [
      'ls-files',
      '--others',
      '--directory',
      '--no-empty-directory',
      '--exclude-per-directory=.gitignore',
      '-z',
    ];
    const others = await this.#run(args, { env: this.#index, hasPaths: true });
    return others.split('\0').filter((path) => path !== '' && !isAgentFile(path));
  }

  /** Stashes, and other local branches, with commits that are neither checked out nor at Gitea. */
  async workElsewhere(): Promise<readonly string[]> {
    const refs = await this.#run([
      'for-each-ref',
      '--format=%(objectname) %(refname:short)',
      'refs/heads',
      'refs/stash',
    ]);
    const { branches } = this.#parts.repository;
    const found: string[] = [];
    for (const [id, name] of refs.split('\n').map((line) => line.split(' '))) {
      if (name === undefined || name === this.#branches.own || branches.get(name) === id) continue;
      // Changes, not commits: the host signs the commits of the agent again.
      const known = await this.#run(['rev-list', '--count', name, '--not', '--remotes', 'HEAD', '--']);
      if (known.trim() !== '0' && /^\+/m.test(await this.#run(['cherry', 'HEAD', name]))) found.push(name);
    }
    return found;
  }

  /** What `git status` prints during a rebase, or while git knows of conflicts. Then the files are not what the agent means. */
  async unfinished(): Promise<string | undefined> {
    const isRebasing = (await this.#files.list(this.#gitFolder)).some(({ name }) =>
      ['rebase-merge', 'rebase-apply'].includes(name),
    );
    const isUnfinished = isRebasing || (await this.#run(['ls-files', '--unmerged'])) !== '';
    return isUnfinished ? await this.#run(['status']) : undefined;
  }

  /** Puts the branch and the index at a commit, and keeps the files. */
  async moveTo(commit: string, staged: string = commit): Promise<void> {
    await Promise.all(UNFINISHED.map((name) => this.#files.remove(join(this.#gitFolder, name))));
    await this.#moveRefs(commit);
    await this.#run(['read-tree', '--reset', staged]);
  }

  /** Makes the files those of a tree. Ignored files stay. Returns what is missing. */
  async writeFiles(tree: string): Promise<readonly string[]> {
    await this.#stage();
    return await this.#fill(tree, this.#index);
  }

  /** Makes git show the conflicts as after `git merge`, so that `git status` and `git checkout --theirs` work. */
  async showMerge(head: string, theirs: string, { tree, conflicts }: MergedTree): Promise<void> {
    await this.moveTo(head, tree);
    const entries = conflicts.flatMap(({ path, base, ours, theirs: other }) => [
      `0 ${'0'.repeat(head.length)}\t${path}\0`,
      ...[base, ours, other].flatMap((entry, index) =>
        entry ? [`${entry.mode} ${entry.id} ${index + 1}\t${path}\0`] : [],
      ),
    ]);
    await this.#run(['update-index', '-z', '--index-info'], { input: entries.join('') });
    await this.#files.write(join(this.#gitFolder, 'MERGE_HEAD'), `${theirs}\n`);
  }

  /** Undoes changes of tracked files, and returns their paths. */
  async restore(commit: string): Promise<readonly string[]> {
    const args = ['diff', '--name-only', '--no-renames', '--ignore-submodules', '-z', commit, '--'];
    const changed = (await this.#run(args, { hasPaths: true })).split('\0').slice(0, -1);
    if (changed.length > 0) await this.#run(['reset', '--quiet', '--hard', commit]);
    return changed;
  }

  /** The paths of those of these hooks that are installed. */
  async hooks(names: readonly string[]): Promise<readonly string[]> {
    // The host's own setting is last, and switches all hooks off.
    const listed = (await this.#hasOwnConfig())
      ? ''
      : await this.#run(['config', '--type=path', '--get-all', 'core.hooksPath']);
    const folder = resolve(this.folder, listed.trim().split('\n').at(-2) ?? '.git/hooks');
    const found = await Promise.all(
      names.map(async (name) => {
        const path = join(folder, name);
        const hook = await this.#files.readProgram(this.folder, path);
        // The host uploads the files of Git LFS by itself.
        const isOwn = hook !== undefined && !/^#!.*\ncommand -v git-lfs.*\ngit lfs \S+ "\$@"\s*$/.test(hook);
        return isOwn ? [path] : [];
      }),
    );
    return found.flat();
  }

  /** Whether nobody has changed the settings of the checkout. Then git need not be asked for them. */
  async #hasOwnConfig(): Promise<boolean> {
    return (
      this.#config !== undefined &&
      this.#config === (await readSmallFile(this.#files, join(this.#gitFolder, 'config')))
    );
  }

  async #init(commit: string): Promise<void> {
    const { repository, mirror, origin } = this.#parts;
    const { own, main } = this.#branches;
    await this.#parts.git.run(['init', '--quiet', '--template=', `--initial-branch=${own}`, this.folder], {
      checkout: this.folder,
    });
    const write = (path: string, text: string, flag?: 'a') =>
      this.#files.write(join(this.#gitFolder, path), text, flag && { flag });
    // In a sandbox, the host's repository is read-only.
    const lfsFolder = join(this.#parts.git.isolation.isConfined ? this.#gitFolder : repository.folder, 'lfs');
    const fetched = [...mirror.refs].map(
      ([ref, id]) => [ref.replace(/^refs\/heads\//, 'refs/remotes/origin/'), id] as const,
    );
    const refs = [...new Map([...fetched, ...this.#refsAt(commit)])].map(([ref, id]) => `${id} ${ref}\n`);
    await Promise.all([
      this.#files.makeFolder(join(this.#gitFolder, 'hooks')),
      write('config', localConfig(origin, lfsFolder), 'a'),
      write('objects/info/alternates', `${join(repository.folder, 'objects')}\n${mirror.objects}\n`),
      write('info/exclude', EXCLUDED),
      write('packed-refs', refs.join('')),
      // A clone has this file too, and some build scripts read it.
      write(`refs/heads/${own}`, `${commit}\n`),
      repository.branches.has(main) &&
        write('refs/remotes/origin/HEAD', `ref: refs/remotes/origin/${main}\n`),
    ]);
    this.#config = await readSmallFile(this.#files, join(this.#gitFolder, 'config'));
  }

  #refsAt(commit: string): (readonly [ref: string, id: string])[] {
    const { own, base } = this.#branches;
    const { branches } = this.#parts.repository;
    const refs = new Map([
      [`refs/remotes/origin/${own}`, branches.get(own)],
      [`refs/remotes/origin/${base}`, branches.get(base)],
      [`refs/heads/${base}`, branches.get(base)],
      [`refs/heads/${own}`, commit],
    ]);
    return [...refs].flatMap(([ref, id]) => (id === undefined ? [] : [[ref, id] as const]));
  }

  async #moveRefs(commit: string): Promise<void> {
    const input = this.#refsAt(commit)
      .map(([ref, id]) => `update ${ref} ${id}\n`)
      .join('');
    await this.#run(['update-ref', '--stdin'], { input });
    await this.#files.write(join(this.#gitFolder, 'HEAD'), `ref: refs/heads/${this.#branches.own}\n`);
  }

  /** Writes the files of a tree, with those of Git LFS and of submodules. */
  async #fill(tree: string, env: Readonly<Record<string, string>>): Promise<readonly string[]> {
    const { repository, mirror, origin, hasLfs } = this.#parts;
    const needsLfs = await usesLfs(repository, tree);
    const fetched = [...repository.branches].filter(
      ([name]) => name === this.#branches.base || name === this.#branches.own,
    );
    if (needsLfs && hasLfs) for (const [, commit] of fetched) await mirror.fetchLfs(commit);
    await this.#run(
      ['read-tree', '--reset', '-u', '--no-recurse-submodules', tree],
      { env },
      { 'checkout.workers': '0' },
    );
    const missing = await this.submodules.update(env);
    if (!needsLfs) return missing;
    const listed = hasLfs ? await this.#run(['lfs', 'ls-files']) : undefined;
    return [
      ...missing,
      ...lfsNotice(listed),
      ...lfsServerNotice(await repository.read(tree, '.lfsconfig'), origin.url),
    ];
  }

  async #stage(): Promise<string> {
    const env = this.#index;
    await this.#copyIndex(env.GIT_INDEX_FILE);
    const run = (args: readonly string[], options?: GitOptions) => this.#run(args, { ...options, env });
    await addNestedRepositories(this.#files, this.folder, await this.submodules.paths(), run);
    await run(['add', '--all', '.']);
    return objectId(await run(['write-tree', '--missing-ok']));
  }

  async #copyIndex(copy: string): Promise<void> {
    await Promise.all([copy, `${copy}.lock`].map((path) => this.#files.remove(path)));
    // Git compares the content of files that are as new as the index, so the copy keeps its time.
    await this.#files.copy(join(this.#gitFolder, 'index'), copy);
  }

  async #find(name: string): Promise<string | undefined> {
    try {
      return objectId(await this.#run(['rev-parse', '--verify', '--quiet', name]));
    } catch (cause) {
      this.#parts.git.signal.throwIfAborted();
      if (cause instanceof GitError) return undefined;
      throw cause;
    }
  }

  async #run(
    args: readonly string[],
    options: GitOptions = {},
    settings?: Readonly<Record<string, string>>,
  ): Promise<string> {
    const env = { GIT_DIR: this.#gitFolder, GIT_WORK_TREE: this.folder, ...options.env };
    return (
      await this.#parts.git.run(args, { checkout: this.folder, cwd: this.folder, ...options, env }, settings)
    ).output;
  }
}

/** The id is checked, because it becomes an argument of the host's own git. */
function objectId(output: string): string {
  if (!/^[0-9a-f]{40,64}\n$/.test(output))
    throw new GitError('in the checkout', 'It has printed no object id.');
  return output.trim();
}
