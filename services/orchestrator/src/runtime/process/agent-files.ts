import { randomBytes } from 'node:crypto';
import {
  copyFile,
  mkdir,
  open,
  readdir,
  readFile,
  rename,
  rm,
  stat,
  truncate,
  writeFile,
} from 'node:fs/promises';
import { join } from 'node:path';
import * as z from 'zod';

/** The lease of one agent process. The orchestrator writes it before the process starts; the process adds pid and address. */
export const AgentFile = z.object({
  nonce: z.string().min(16),
  started_at: z.iso.datetime(),
  pid: z.int().min(2).nullable(),
  admin_url: z.url().nullable(),
  /** The `WHOOSH_RUN` of the processes that the agent starts. Null: it starts none. */
  run: z.string().min(1).nullable(),
});
export type AgentFile = z.infer<typeof AgentFile>;

export interface AgentName {
  readonly deploymentId: string;
  readonly generation: number;
}

const NAME = /^([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})\.([1-9]\d{0,8})$/;
const LOG_TAIL_BYTES_MAX = 64 * 1024;
const TEMPORARY = '.tmp';
const UNFINISHED_KEPT_MS = 60_000;
const LOG = /\.log(?:\.1)?$/;
const SECRET = /\.(?:token|key)$/;

/** `<deployment>.<generation>`: the reference of an agent in this runtime, and the name of its files. */
export function formatRef({ deploymentId, generation }: AgentName): string {
  return `${deploymentId}.${generation}`;
}

export function parseRef(ref: string): AgentName | undefined {
  const [, deploymentId, generation] = NAME.exec(ref) ?? [];
  return deploymentId === undefined ? undefined : { deploymentId, generation: Number(generation) };
}

/** What only the agent itself may read. */
export interface AgentSecrets {
  readonly joinToken: string;
  /** PEM. */
  readonly privateKey?: string | undefined;
}

export interface LogLimits {
  /** The log of an agent that writes no more is deleted after this time. */
  readonly keptMs: number;
  /** A longer log is moved to a second file, which replaces the one before. */
  readonly bytesMax: number;
}

/** The folder with one lease, one token, one log and perhaps one key per agent. Only its owner can read it. */
export class AgentFiles {
  readonly directory: string;
  readonly #limits: LogLimits;

  private constructor(directory: string, limits: LogLimits) {
    this.directory = directory;
    this.#limits = limits;
  }

  /** Creates the folder when it is missing. */
  static async open(stateDirectory: string, limits: LogLimits): Promise<AgentFiles> {
    const directory = join(stateDirectory, 'agents');
    await mkdir(directory, { recursive: true, mode: 0o700 });
    const files = new AgentFiles(directory, limits);
    await files.clean();
    return files;
  }

  /** Applies the limits of the logs, and deletes what a crash left half written. */
  async clean(): Promise<void> {
    const { keptMs, bytesMax } = this.#limits;
    const names = new Set(await readdir(this.directory));
    for (const name of names) {
      const path = join(this.directory, name);
      const found = await stat(path).catch(() => undefined);
      if (found === undefined) continue;
      const ageMs = Date.now() - found.mtimeMs;
      const isUnfinished =
        name.endsWith(TEMPORARY) || (SECRET.test(name) && !names.has(name.replace(SECRET, '.json')));
      const isExpired = LOG.test(name) ? ageMs > keptMs : isUnfinished && ageMs > UNFINISHED_KEPT_MS;
      if (isExpired) await rm(path, { force: true });
      else if (name.endsWith('.log') && found.size > bytesMax) await cutLog(path);
    }
  }

  leasePath(ref: string): string {
    return join(this.directory, `${ref}.json`);
  }
  tokenPath(ref: string): string {
    return join(this.directory, `${ref}.token`);
  }
  keyPath(ref: string): string {
    return join(this.directory, `${ref}.key`);
  }
  logPath(ref: string): string {
    return join(this.directory, `${ref}.log`);
  }

  /** The references of all agents that have a lease. */
  async refs(): Promise<string[]> {
    const names = await readdir(this.directory);
    return names
      .filter((name) => name.endsWith('.json'))
      .map((name) => name.slice(0, -'.json'.length))
      .filter((ref) => parseRef(ref) !== undefined);
  }

  /** Undefined when there is no lease. */
  async read(ref: string): Promise<AgentFile | 'invalid' | undefined> {
    try {
      return AgentFile.safeParse(JSON.parse(await readFile(this.leasePath(ref), 'utf8'))).data ?? 'invalid';
    } catch (cause) {
      if (cause instanceof SyntaxError) return 'invalid';
      if ((cause as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
      throw cause;
    }
  }

  /** Writes the lease first: after a crash, {@link remove} finds the secrets by it. */
  async write(ref: string, file: AgentFile, { joinToken, privateKey }: AgentSecrets): Promise<void> {
    // Renamed, so that no other process reads half a file.
    const next = join(this.directory, `.${ref}.${randomBytes(4).toString('hex')}${TEMPORARY}`);
    await writeFile(next, JSON.stringify(file), { mode: 0o600 });
    await rename(next, this.leasePath(ref));
    await writeFile(this.tokenPath(ref), joinToken, { mode: 0o600 });
    if (privateKey !== undefined) await writeFile(this.keyPath(ref), privateKey, { mode: 0o600 });
  }

  /** Deletes the lease last: after a crash, the next pass continues with the rest. The log stays until its time is over. */
  async remove(ref: string): Promise<void> {
    await rm(this.keyPath(ref), { force: true });
    await rm(this.tokenPath(ref), { force: true });
    await rm(this.leasePath(ref), { force: true });
  }

  async logTail(ref: string, linesMax: number): Promise<string[]> {
    const handle = await open(this.logPath(ref)).catch(() => undefined);
    if (handle === undefined) return [];
    try {
      const { size } = await handle.stat();
      const from = Math.max(0, size - LOG_TAIL_BYTES_MAX);
      const { buffer, bytesRead } = await handle.read({ buffer: Buffer.alloc(size - from), position: from });
      const lines = buffer.subarray(0, bytesRead).toString('utf8').split('\n');
      return lines.filter((line) => line !== '').slice(-linesMax);
    } finally {
      await handle.close();
    }
  }
}

/** The agent keeps its log open and appends to it, so the file is copied and emptied, not renamed. */
async function cutLog(path: string): Promise<void> {
  await copyFile(path, `${path}.1`);
  await truncate(path);
}
