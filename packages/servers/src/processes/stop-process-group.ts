/** Stops a process that is not a child of this one. */
import { setTimeout as delay } from 'node:timers/promises';
import { isRunning, type ProcessIdentity } from '../system/process-identity.ts';

const graceMs = 10_000;
const pollEveryMs = 50;

/** Signals the process group and, after 10 s, kills it. Returns false when the process had ended before. */
export async function stopProcessGroup(identity: ProcessIdentity, signal: NodeJS.Signals): Promise<boolean> {
  if (!(await isRunning(identity))) return false;
  signalGroup(identity.pid, signal);
  const deadlineMs = performance.now() + graceMs;
  while (await isRunning(identity)) {
    if (performance.now() > deadlineMs) signalGroup(identity.pid, 'SIGKILL');
    await delay(pollEveryMs);
  }
  return true;
}

export function signalGroup(pid: number | undefined, signal: NodeJS.Signals): void {
  if (pid === undefined) return;
  try {
    process.kill(-pid, signal);
  } catch (cause) {
    // The process ended between the check and the signal.
    if ((cause as NodeJS.ErrnoException).code !== 'ESRCH') throw cause;
  }
}
