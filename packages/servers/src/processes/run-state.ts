/**
 * The file with the running processes of a state directory. The supervisor writes it; the next start, `whoosh ps` and
 * `whoosh down` read it. It identifies each process by pid and start time.
 */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { stopProcessGroup } from './stop-process-group.ts';
import { identityOf, isRunning, type ProcessIdentity } from '../system/process-identity.ts';
import { tryReadJson } from '../files/read-if-exists.ts';

export interface RunState {
  readonly supervisor: ProcessIdentity;
  readonly processes: readonly (ProcessIdentity & {
    readonly name: string;
    /** The services in this process, when it has several. */
    readonly services?: readonly string[];
    readonly signal: NodeJS.Signals;
  })[];
}

export function runStateFile(directory: string): string {
  return join(directory, 'run.json');
}

export async function readRunState(file: string): Promise<RunState | undefined> {
  return await tryReadJson(file);
}

/** The running supervisor of this state directory, or undefined. */
export async function runningSupervisor(file: string): Promise<ProcessIdentity | undefined> {
  const state = await readRunState(file);
  return state !== undefined && (await isRunning(state.supervisor)) ? state.supervisor : undefined;
}

/** Stops the processes that a killed supervisor left, in reverse order of their start. Returns their names. */
export async function stopOrphanedProcesses(file: string): Promise<readonly string[]> {
  const state = await readRunState(file);
  const ended: string[] = [];
  for (const leftover of (state?.processes ?? []).toReversed()) {
    if (await stopProcessGroup(leftover, leftover.signal)) ended.push(leftover.name);
  }
  await rm(file, { force: true });
  return ended;
}

export async function ownIdentity(): Promise<ProcessIdentity> {
  return (await identityOf(process.pid)) ?? { pid: process.pid, started: 'unknown' };
}
