import { randomUUID } from 'node:crypto';
import { glob, mkdir, readFile, rename, rm, stat, statfs, utimes, writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { basename, join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { deleteFolder } from '@whoosh/lifecycle';
import { sha256Hex } from '@whoosh/stdx';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { sizeMib } from './size-mib.ts';

export interface CacheOptions {
  readonly folder: string;
  /** Whether other verifiers use the same folder. */
  readonly isShared: boolean;
  /** The containers of a node keep their tools, installs and builds together in this folder. Only root may write it. */
  readonly nodeFolder?: string | undefined;
  /** The limit of each of the two folders. */
  readonly mibMax: number;
  /** The cache shrinks until its disk has this much room. The default is 2 GiB. */
  readonly freeMibMin?: number;
  readonly log: Log;
}

export type CacheKind = 'repository' | 'tools' | 'install' | 'build' | 'unpacked' | 'results';

/** Dispose allows other processes to delete it. */
export interface CacheEntry extends Disposable {
  /** May not exist yet. */
  readonly folder: string;
  /** Waits until no other process changes this entry. The lock of a killed process expires. */
  lock(signal: AbortSignal): Promise<AsyncDisposable>;
  /** Returns undefined while another process has the lock. */
  tryLock(): Promise<AsyncDisposable | undefined>;
}

const TOUCH_INTERVAL_MS = 2_000;
const LOCK_EXPIRES_MS = 30_000;
const LOCK_POLL_MS = 50;
/** A restarted process continues with the same entries. */
const IN_USE_MS = 10 * 60_000;
/** An unpacked archive is quickly made again, and each new archive leaves one behind. */
const UNPACKED_UNUSED_MS = 24 * 3_600_000;
/** The database and NATS often share the disk, and the next checkout needs room too. */
const FREE_MIB_MIN = 2_048;
const KEY_CHARACTERS = 24;
/** Sandboxes read tools themselves. They never open the other folder, because the verifier passes them its archives. */
const ON_NODE: Partial<Record<CacheKind, string>> = { tools: 'tools', install: 'private', build: 'private' };
const ENTRY = /^[a-z]+-[0-9a-f]+$/;

/** Folders that outlive a verifier. Beside each entry are the time of its last use, its size and its lock. */
export class Cache {
  readonly isShared: boolean;
  /** Whether later verifiers get the builds of this one. */
  readonly keepsBuilds: boolean;
  readonly #options: CacheOptions;

  constructor(options: CacheOptions) {
    this.#options = options;
    this.isShared = options.isShared;
    this.keepsBuilds = options.isShared || options.nodeFolder !== undefined;
  }

  async use(kind: CacheKind, key: string): Promise<CacheEntry> {
    const { folder: own, nodeFolder } = this.#options;
    const part = ON_NODE[kind];
    const parent = nodeFolder === undefined || part === undefined ? own : join(nodeFolder, part);
    const folder = join(parent, `${kind}-${sha256Hex(key).slice(0, KEY_CHARACTERS)}`);
    await mkdir(parent, { recursive: true, mode: 0o700 });
    await writeFile(`${folder}.used`, kind);
    const touching = keepFresh(`${folder}.used`);
    return {
      folder,
      lock: (signal) => lock(`${folder}.lock`, signal),
      tryLock: () => tryLock(`${folder}.lock`),
      [Symbol.dispose]: () => clearInterval(touching),
    };
  }

  /** A lock without an entry. Undefined while it is held. */
  async tryLock(name: string): Promise<AsyncDisposable | undefined> {
    await mkdir(this.#options.folder, { recursive: true, mode: 0o700 });
    return await tryLock(join(this.#options.folder, `${sha256Hex(name).slice(0, KEY_CHARACTERS)}.lock`));
  }

  /** The path of a file that is too small to count towards the limit. Its folder may not exist. */
  smallFile(kind: 'layer', key: string): string {
    return join(this.#options.folder, `${kind}-${sha256Hex(key).slice(0, KEY_CHARACTERS)}.json`);
  }

  /** Deletes the least recently used entries until the others fit into the limit, and the disk has room. Entries in use stay. Never rejects. */
  async trim(signal: AbortSignal): Promise<void> {
    const { folder, nodeFolder } = this.#options;
    if (nodeFolder !== undefined) await this.#trim(nodeFolder, '*/*', signal);
    await this.#trim(folder, '*', signal);
  }

  async #trim(folder: string, pattern: string, signal: AbortSignal): Promise<void> {
    const { freeMibMin = FREE_MIB_MIN, log } = this.#options;
    try {
      const entries = [];
      for (const name of await Array.fromAsync(glob(pattern, { cwd: folder }))) {
        const path = join(folder, name);
        if (name.endsWith('.deleted')) await deleteFolder(path);
        if (!ENTRY.test(basename(name))) continue;
        entries.push({ path, mib: await sizeOf(path, signal), ageMs: await ageOf(`${path}.used`) });
      }
      let total = entries.reduce((sum, { mib }) => sum + mib, 0);
      const room = Math.max(0, total + (await freeMib(folder)) - freeMibMin);
      const mibMax = Math.min(this.#options.mibMax, room);
      for (const { path, mib } of entries.toSorted((one, other) => other.ageMs - one.ageMs)) {
        const isUnpacked = basename(path).startsWith('unpacked-');
        if (total <= mibMax && !isUnpacked) continue;
        if ((await ageOf(`${path}.used`)) < (total > mibMax ? IN_USE_MS : UNPACKED_UNUSED_MS)) continue;
        // No process sees half of an entry.
        const deleted = `${path}.${randomUUID()}.deleted`;
        await rename(path, deleted);
        await Promise.all(['used', 'size'].map((ending) => rm(`${path}.${ending}`, { force: true })));
        await deleteFolder(deleted);
        total -= mib;
      }
      if (total > mibMax) log.warn({ mib: total, mib_max: mibMax }, 'cache entries in use exceed the limit');
    } catch (cause) {
      log.info({ err: cause }, 'cache not trimmed');
    }
  }
}

/** Some file systems report no size. */
async function freeMib(folder: string): Promise<number> {
  const { blocks, bavail, bsize } = await statfs(folder);
  return blocks === 0 ? Number.POSITIVE_INFINITY : (bavail * bsize) / 2 ** 20;
}

async function lock(path: string, signal: AbortSignal): Promise<AsyncDisposable> {
  for (;;) {
    const held = await tryLock(path);
    if (held !== undefined) return held;
    await wait(LOCK_POLL_MS, undefined, { signal });
  }
}

async function tryLock(path: string): Promise<AsyncDisposable | undefined> {
  for (;;) {
    try {
      await writeFile(path, `${process.pid} ${hostname()}`, { flag: 'wx' });
      break;
    } catch (cause) {
      if ((cause as NodeJS.ErrnoException).code !== 'EEXIST') throw cause;
    }
    if (!(await isAbandoned(path))) return undefined;
    await rm(path, { force: true });
  }
  const touching = keepFresh(path);
  return {
    async [Symbol.asyncDispose]() {
      clearInterval(touching);
      await rm(path, { force: true });
    },
  };
}

/** The pid of a killed process can belong to another process now, and that of another container means nothing here. Then the age decides. */
async function isAbandoned(path: string): Promise<boolean> {
  const [pid, host = hostname()] = (await readFile(path, 'utf8').catch(() => '')).split(' ');
  try {
    if (Number(pid) > 0 && host === hostname()) process.kill(Number(pid), 0);
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === 'ESRCH') return true;
  }
  return (await ageOf(path, 0)) > LOCK_EXPIRES_MS;
}

/** Measures an entry only when it can have changed. An install or a layer never changes after the last file in its top folder. */
async function sizeOf(path: string, signal: AbortSignal): Promise<number> {
  const changed = /^(?:install|unpacked)-/.test(basename(path)) ? path : `${path}.used`;
  const isKnown = (await ageOf(`${path}.size`)) + TOUCH_INTERVAL_MS < (await ageOf(changed));
  if (isKnown) return Number(await readFile(`${path}.size`, 'utf8'));
  const mib = await sizeMib(path, signal);
  signal.throwIfAborted();
  await writeFile(`${path}.size`, String(mib));
  return mib;
}

function keepFresh(path: string): NodeJS.Timeout {
  const touch = () => void utimes(path, new Date(), new Date()).catch(() => undefined);
  return setInterval(touch, TOUCH_INTERVAL_MS).unref();
}

async function ageOf(path: string, whenMissing: number = Number.MAX_SAFE_INTEGER): Promise<number> {
  const status = await stat(path).catch(() => undefined);
  return status ? Date.now() - status.mtimeMs : whenMissing;
}
