/** Gives a checkout a copy of what the compilers have kept from the checks of the default branch. Without it, they only take longer. */
import { basename, dirname, join } from 'node:path';
import { BUILD_CACHES, type BuildCacheFacts } from '@whoosh/ecosystems';
import { type CacheEntry } from '../../cache/cache.ts';
import { gitList, pathOf, SUBMODULE_MODE } from '../install/install-key.ts';
import { runCommand } from '../run-command.ts';
import { type TooledCheckout } from '../tooled-checkout.ts';
import { type BuildUse, type EnvironmentOptions } from '../types.ts';
import { type BuildPlace, packBuild, readBuild, unpackBuild, writeBuild } from './stored-build.ts';

const PRUNE_TIMEOUT_MS = 2 * 60_000;

interface Parts {
  readonly facts: BuildCacheFacts;
  readonly tooled: TooledCheckout;
  readonly entry: CacheEntry;
  /** The folders that the cache can have, relative to its side. */
  readonly folders: readonly string[];
  /** The checkout has this commit of the default branch, and the lock of the entry. */
  readonly fills: string | undefined;
  readonly waits: boolean;
}

/** Code that is not trusted has no default branch in its options, and so gets no cache. */
export async function openBuildCaches(
  options: EnvironmentOptions,
  tooled: TooledCheckout,
  use: BuildUse | undefined,
  resources: AsyncDisposableStack,
): Promise<BuildCache[]> {
  const { defaultBranch, repositoryKey, plan, cache, isolation } = options;
  if (defaultBranch === undefined) return [];
  const listed = await gitList(tooled, ['ls-files', '--stage', '-z']).catch(() => []);
  // A branch can have commands of its own. What they build must not reach the others.
  const { install, setup, services, checks, env, path, image } = plan;
  const common = [
    repositoryKey,
    tooled.toolchain,
    isolation.isConfined,
    install,
    setup,
    services,
    checks,
    env,
    path,
    image,
  ];
  const caches: BuildCache[] = [];
  for (const facts of BUILD_CACHES) {
    const markers = listed.map(pathOf).filter((file) => basename(file) === facts.marker);
    if (markers.length === 0) continue;
    const inputs = listed.filter(
      (line) => line.startsWith(SUBMODULE_MODE) || facts.inputs.test(pathOf(line)),
    );
    const entry = resources.use(await cache.use('build', JSON.stringify([common, facts.folder, inputs])));
    const { commit } = defaultBranch;
    const stored = await readBuild(entry.folder);
    const mayFill =
      use?.checkedCommit === commit && (stored?.commit !== commit || stored.checksum === undefined);
    const fills = mayFill && resources.use(await entry.tryLock()) ? commit : undefined;
    const folders =
      facts.side === 'home' ? [facts.folder] : markers.map((file) => join(dirname(file), facts.folder));
    caches.push(
      new BuildCache(options, { facts, tooled, entry, folders, fills, waits: use !== undefined && !mayFill }),
    );
  }
  return caches;
}

export class BuildCache {
  readonly #options: EnvironmentOptions;
  readonly #parts: Parts;
  readonly #place: BuildPlace;

  constructor(options: EnvironmentOptions, parts: Parts) {
    const root = parts.tooled[parts.facts.side];
    this.#options = options;
    this.#parts = parts;
    this.#place = { root, sandbox: options.isolation.sandboxOf(root), signal: options.signal };
  }

  async restore(): Promise<void> {
    const { facts, entry, waits } = this.#parts;
    const { signal, log, isolation, timeoutMs } = this.#options;
    // Runs that compile the same at the same time only slow each other.
    if (waits && (await readBuild(entry.folder)) === undefined) {
      const limit = AbortSignal.any([signal, AbortSignal.timeout(timeoutMs)]);
      await using _ended = await entry.lock(limit).catch(() => undefined);
      signal.throwIfAborted();
    }
    const build = await readBuild(entry.folder);
    if (build?.checksum === undefined) return;
    // In a checkout, what the repository tracks or its install has built stays as it is.
    if (facts.side === 'checkout' && (await this.#existing(build.folders)).length > 0) return;
    try {
      await unpackBuild(entry.folder, build, this.#place);
    } catch (cause) {
      signal.throwIfAborted();
      log.warn({ err: cause, folder: entry.folder }, 'build cache not restored');
      for (const folder of await this.#existing(build.folders))
        await isolation.files.remove(join(this.#place.root, folder));
    }
  }

  /** Does nothing unless this checkout fills the cache. After a failure the entry is empty, so one that has grown too large begins anew. */
  async save(): Promise<void> {
    const { entry, fills: commit } = this.#parts;
    const { signal, log } = this.#options;
    if (commit === undefined) return;
    try {
      const folders = await this.#existing(this.#parts.folders);
      for (const folder of folders) await this.#prune(folder);
      const checksum = folders.length > 0 ? await packBuild(entry.folder, folders, this.#place) : undefined;
      await writeBuild(entry.folder, { commit, folders, checksum });
    } catch (cause) {
      signal.throwIfAborted();
      log.warn({ err: cause, folder: entry.folder }, 'build cache not stored');
      await writeBuild(entry.folder, { commit, folders: [] }).catch(() => undefined);
    }
  }

  async #prune(folder: string): Promise<void> {
    const { facts, tooled } = this.#parts;
    const context = { ...tooled.commands, folder: join(this.#place.root, folder) };
    const { exitCode, output } = await runCommand(facts.prune, context, PRUNE_TIMEOUT_MS);
    if (exitCode !== 0) throw new Error(output);
  }

  async #existing(folders: readonly string[]): Promise<string[]> {
    const { files } = this.#options.isolation;
    const found = await Promise.all(folders.map((folder) => files.exists(join(this.#place.root, folder))));
    return folders.filter((_, index) => found[index]);
  }
}
