import { existsSync, readdirSync } from 'node:fs';
import { glob, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type CacheEntry } from '@whoosh/workspace';
import { GitError, type GitOptions, type GitRunner } from '@whoosh/workspace/git';
import { type Origin } from './domain/git-config.ts';

const FETCH = ['fetch', '--quiet', '--no-tags', '--no-write-fetch-head', '--no-recurse-submodules'];
/** A round that waits for its provider still needs the commits that people have replaced meanwhile. */
const KEPT_FOR = '1.month.ago';
const LOOSE_OBJECTS_MAX = 6_700;
const PACKS_MAX = 50;

/** Asks Gitea for the ids of these refs. Undefined when it does not answer. */
export type ListRefs = (refs: readonly string[]) => Promise<ReadonlyMap<string, string> | undefined>;

/**
 * The branches, tags and objects of the repository at Gitea, in the cache. The host and all checkouts borrow its objects, so a task fetches only
 * what is new, and stores no history. It contains nothing that an agent has not pushed.
 */
export class Mirror {
  readonly #entry: CacheEntry;
  readonly #origin: Origin;
  readonly #git: GitRunner;
  readonly #listRefs: ListRefs;
  #refs: ReadonlyMap<string, string> = new Map();
  /** Commits whose files are all here. */
  readonly #complete = new Set<string>();

  constructor(entry: CacheEntry, origin: Origin, git: GitRunner, listRefs: ListRefs) {
    this.#listRefs = listRefs;
    this.#entry = entry;
    this.#origin = origin;
    this.#git = git;
  }

  get folder(): string {
    return this.#entry.folder;
  }

  get objects(): string {
    return join(this.#entry.folder, 'objects');
  }

  /** Branches and tags by their full names, as this process has last fetched them. */
  get refs(): ReadonlyMap<string, string> {
    return this.#refs;
  }

  /** Whether Gitea still has these branches as this process has fetched them. This takes one request, and no process and no lock. */
  async isCurrent(branches: readonly string[]): Promise<boolean> {
    if (this.#refs.size === 0) return false;
    const refs = branches.map((name) => `refs/heads/${name}`);
    const listed = await this.#listRefs(refs);
    return listed !== undefined && refs.every((ref) => listed.get(ref) === this.#refs.get(ref));
  }

  async update(): Promise<void> {
    const filter = this.#origin.isPartial ? ['--filter=blob:none'] : [];
    const all = ['+refs/heads/*:refs/heads/*', '+refs/tags/*:refs/tags/*'];
    await this.#locked(async () => {
      const { folder } = this.#entry;
      if (!existsSync(join(folder, 'config')))
        await this.#git.once(['init', '--quiet', '--bare', '--template=', folder], {});
      // Version 2 needs one more request for the list of refs, and Gitea starts a process for each request.
      await this.#run([...FETCH, '--prune', ...filter, 'origin', ...all], {}, { 'protocol.version': '0' });
      const listed = await this.#run(['for-each-ref', '--format=%(objectname) %(refname)']);
      const lines = listed.split('\n').filter((line) => line !== '');
      this.#refs = new Map(lines.map((line) => line.split(' ').toReversed() as [string, string]));
    });
  }

  /** The commit of the default branch. Undefined when the repository is empty. */
  async readDefault(): Promise<string | undefined> {
    const { output } = await this.#git.run(['ls-remote', this.#origin.url, 'HEAD'], { cwd: '/' });
    return /^(\w+)\tHEAD$/m.exec(output)?.[1];
  }

  /** In a partial clone, fetches the files of a commit at once, for all checkouts of the round. */
  async complete(commit: string): Promise<void> {
    if (!this.#origin.isPartial || this.#complete.has(commit)) return;
    await this.#locked(async () => {
      const listed = await this.#run([
        'rev-list',
        '--objects',
        '--no-walk',
        '--missing=print',
        '--quiet',
        commit,
      ]);
      const input = [...listed.matchAll(/^\?(\w+)$/gm)].map(([, id]) => `${id}\n`).join('');
      if (input === '') return;
      const settings = { 'fetch.negotiationAlgorithm': 'noop' };
      await this.#run([...FETCH, '--filter=blob:none', '--stdin', 'origin'], { input }, settings);
    });
    this.#complete.add(commit);
  }

  /** Git LFS finds these files through the borrowed objects. A checkout names those that are missing. */
  async fetchLfs(commit: string): Promise<void> {
    await this.#git
      .repeat(() => this.#run(['lfs', 'fetch', 'origin', commit]))
      .catch((cause: unknown) => {
        this.#git.signal.throwIfAborted();
        if (!(cause instanceof GitError)) throw cause;
      });
  }

  /** Packs the objects of many small fetches. */
  async tidy(): Promise<void> {
    const count = (folder: string) =>
      existsSync(join(this.objects, folder)) ? readdirSync(join(this.objects, folder)).length : 0;
    // Git estimates the loose objects by one of their 256 folders, and it decides exactly.
    if (count('17') * 256 <= LOOSE_OBJECTS_MAX && count('pack') <= PACKS_MAX) return;
    const settings = {
      'gc.auto': String(LOOSE_OBJECTS_MAX),
      'gc.autoDetach': 'false',
      'gc.pruneExpire': KEPT_FOR,
    };
    await this.#locked(async () => void (await this.#run(['gc', '--auto', '--quiet'], {}, settings)));
  }

  async #locked(change: () => Promise<void>): Promise<void> {
    await this.#git.repeat(async () => {
      await using _lock = await this.#entry.lock(this.#git.signal);
      // A git process that was killed can have left lock files.
      const cwd = this.#entry.folder;
      for await (const path of glob(['*.lock', 'refs/**/*.lock'], { cwd }))
        await rm(join(cwd, path), { force: true });
      await change();
    });
  }

  async #run(
    args: readonly string[],
    options: GitOptions = {},
    settings: Readonly<Record<string, string>> = {},
  ): Promise<string> {
    const cwd = this.#entry.folder;
    const all = { 'remote.origin.url': this.#origin.url, ...settings };
    return (await this.#git.once(args, { cwd, env: { GIT_DIR: cwd }, ...options }, all)).output;
  }
}
