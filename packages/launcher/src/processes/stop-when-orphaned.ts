/**
 * Stops child processes when this process ends, even after SIGKILL. A small second process does it: its standard input
 * closes when this process ends (see `orphan-reaper.ts`).
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { assert } from '@whoosh/stdx';
import { identityOf, type ProcessIdentity } from './process-identity.ts';

export interface ReapedProcess extends ProcessIdentity {
  /** The signal that stops the process. Its whole group gets it. */
  readonly signal: NodeJS.Signals;
}

export type ReaperMessage =
  | { readonly add: ReapedProcess }
  | { readonly remove: number }
  /** A folder with the files of running agents. The reaper stops these agents too. */
  | { readonly agents: string };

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
  sendToReaper({ add: { ...identity, signal } });
  child.once('exit', () => sendToReaper({ remove: pid }));
  return identity;
}

/** Stops the agents whose files are in this folder, too. */
export function stopAgentsWhenOrphaned(directory: string): void {
  sendToReaper({ agents: directory });
}

function sendToReaper(line: ReaperMessage): void {
  reaper ??= startReaper();
  reaper.stdin?.write(`${JSON.stringify(line)}\n`);
}

function startReaper(): ChildProcess {
  const child = spawn(process.execPath, [join(import.meta.dirname, 'orphan-reaper.ts')], {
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
