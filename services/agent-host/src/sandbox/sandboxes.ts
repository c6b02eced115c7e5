/**
 * The sandboxes of the round that this host works on. A path decides which one runs a process or uses a file. While the round lasts, a path
 * that belongs to none is an error, so nothing gets outside by mistake. Without such a round, everything happens on the machine.
 */
import assert from 'node:assert';
import { spawn } from 'node:child_process';
import { type EventEmitter } from 'node:events';
import { resolve } from 'node:path';
import { type Readable, type Writable } from 'node:stream';
import { type OwnFiles } from './isolation.ts';
import { PROXY_PORT, Sandbox, type Shared } from './sandbox.ts';
import { type ProcessOptions } from './sandboxed-process.ts';
import { createTemporaryFolder } from './temporary-folders.ts';

const PROXY = `http://127.0.0.1:${PROXY_PORT}`;
const LOOPBACK = 'localhost,127.0.0.1,::1';

interface Round {
  readonly shared: Shared;
  readonly open: Set<Sandbox>;
}

let round: Round | undefined;

/** Dispose ends all of them, and the proxy. */
export function useSandboxes(shared: Shared): AsyncDisposable {
  assert(round === undefined, 'a host works on one round at a time');
  const open = new Set<Sandbox>();
  round = { shared, open };
  return {
    async [Symbol.asyncDispose]() {
      const ending = [...open].map((sandbox) => sandbox.stop());
      open.clear();
      await Promise.allSettled(ending);
      await shared.isolation.proxy?.[Symbol.asyncDispose]();
      round = undefined;
    },
  };
}

export function hasSandboxes(): boolean {
  return round !== undefined;
}

/**
 * Gives these folders a sandbox of their own, until dispose. Only the host may have changed the folders above them. The first one also gets
 * a TMPDIR, with or without sandboxes.
 */
export async function enclose(own: OwnFiles): Promise<AsyncDisposable> {
  await using resources = new AsyncDisposableStack();
  const temporary = resources.use(await createTemporaryFolder(own.writable[0] ?? ''));
  if (round !== undefined) {
    const { shared, open } = round;
    const writable = temporary ? [...own.writable, temporary.path] : own.writable;
    const sandbox = await Sandbox.create(shared, { ...own, writable });
    open.add(sandbox);
    resources.defer(async () => {
      open.delete(sandbox);
      await sandbox.stop();
    });
  }
  return resources.move();
}

/** Undefined without sandboxes. */
export function sandboxOf(path: string): Sandbox | undefined {
  if (round === undefined) return undefined;
  const sandbox = round.open.values().find((each) => each.has(resolve(path)));
  assert(sandbox, `${path} belongs to no sandbox`);
  return sandbox;
}

/** For all sandboxes that start afterwards. Dispose closes the ports, which another program can get then. */
export function share({
  readable = [],
  ports = [],
}: {
  readonly readable?: readonly string[];
  readonly ports?: readonly number[];
}): Disposable {
  for (const folder of readable) round?.shared.readable.add(folder);
  for (const port of ports) round?.shared.ports.add(port);
  return { [Symbol.dispose]: () => ports.forEach((port) => round?.shared.ports.delete(port)) };
}

/** They replace the proxy of the machine. */
export function proxyVariables(): Record<string, string> {
  if (round?.shared.isolation.proxy === undefined) return {};
  const variables = Object.entries({ HTTP_PROXY: PROXY, HTTPS_PROXY: PROXY, NO_PROXY: LOOPBACK });
  const lowerCase = variables.map(([name, value]) => [name.toLowerCase(), value] as const);
  return { ...Object.fromEntries([...variables, ...lowerCase]), NODE_USE_ENV_PROXY: '1' };
}

/** Why connections were refused since then, on the clock of `performance.now()`. Undefined without a proxy of this host. */
export function refusalsSince(sinceMs: number): string[] | undefined {
  return round?.shared.isolation.proxy?.refusedSince(sinceMs).map(({ reason }) => reason);
}

/** What a `ChildProcess` and a process in a sandbox have in common. */
export interface StartedProcess extends EventEmitter {
  readonly stdin: Writable | null;
  readonly stdout: Readable;
  readonly stderr: Readable;
  readonly pid?: number | undefined;
  readonly exitCode: number | null;
  kill(signal: NodeJS.Signals): unknown;
}

/**
 * @param owner a path whose sandbox runs it. Null for a program that reads nothing of a checkout or a home folder
 * @param isLeader of a new process group. In a sandbox, each process is one
 */
export function startProcess(
  owner: string | null,
  options: ProcessOptions,
  { isLeader = false } = {},
): StartedProcess {
  const { program, args, cwd, env, hasInput } = options;
  const stdio = [hasInput ? 'pipe' : 'ignore', 'pipe', 'pipe'] as ['pipe', 'pipe', 'pipe'];
  const sandbox = owner === null ? undefined : sandboxOf(owner);
  return sandbox?.spawn(options) ?? spawn(program, args, { cwd, env, stdio, detached: isLeader });
}
