/**
 * Stops child processes when this process ends, even after SIGKILL. A small second process does it: its standard input
 * closes when this process ends (see `orphan-reaper.ts`).
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { assert } from '@whoosh/stdx';
import { identityOf, type ProcessIdentity } from '../system/process-identity.ts';

export interface ReapedProcess extends ProcessIdentity {
  /** The signal that stops the process. Its whole group gets it. */
  readonly signal: NodeJS.Signals;
}

/** What the reaper stops. */
export interface Orphans {
  readonly processes: readonly ReapedProcess[];
  /** Folders with the files of running agents. */
  readonly agents: readonly string[];
}

/**
 * A shell waits for the end of this process, because it needs 1 MB where Node needs 50. It keeps the last complete line, and starts the
 * reaper with it. Ctrl-C in a terminal must not end it. After an orderly stop the line is empty.
 */
const WAIT_SCRIPT = `trap '' INT TERM HUP; last=; while read -r line; do last=$line; done; [ -z "$last" ] || exec "$0" "$1" "$last"`;

const guarded = new Map<number, ReapedProcess>();
const agentDirectories = new Set<string>();
let reaper: ChildProcess | undefined;

/**
 * Registers a child until it exits. The child must lead its own process group (`detached: true`), because the whole
 * group is stopped.
 */
export async function stopWhenOrphaned(
  child: ChildProcess,
  signal: NodeJS.Signals,
): Promise<ProcessIdentity> {
  const { pid } = child;
  assert(pid !== undefined, 'a process under guard has been started');
  const identity = await identityOf(pid);
  // The child has already ended. The caller reports the reason when it waits for the child to be ready.
  if (identity === undefined) return { pid, started: 'gone' };
  guarded.set(pid, { ...identity, signal });
  tellReaper();
  child.once('exit', () => {
    guarded.delete(pid);
    tellReaper();
  });
  return identity;
}

/** Stops the agents whose files are in this folder, too. */
export function stopAgentsWhenOrphaned(directory: string): void {
  agentDirectories.add(directory);
  tellReaper();
}

function tellReaper(): void {
  const orphans: Orphans = { processes: [...guarded.values()], agents: [...agentDirectories] };
  reaper ??= startReaper();
  reaper.stdin?.write(`${guarded.size === 0 ? '' : JSON.stringify(orphans)}\n`);
}

function startReaper(): ChildProcess {
  const program = join(import.meta.dirname, 'orphan-reaper.ts');
  const child = spawn('/bin/sh', ['-c', WAIT_SCRIPT, process.execPath, program], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  // Without a reaper, children can stay after SIGKILL. Everything else works.
  child.on('error', () => {});
  child.stdin?.on('error', () => {});
  child.once('exit', () => (reaper = undefined));
  child.unref();
  (child.stdin as unknown as { unref?: () => void } | null)?.unref?.();
  return child;
}
