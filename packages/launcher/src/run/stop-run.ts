import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { withFileLock } from '@whoosh/servers/files';
import { type PrintLine, withProgress } from '@whoosh/servers/messages';
import {
  isRunning,
  readRunState,
  runningSupervisor,
  runStateFile,
  stopOrphanedAgents,
  stopOrphanedProcesses,
} from '@whoosh/servers/processes';
import { devFilePath } from './dev-file.ts';

/** Each of the stages may take 10 s. */
const STOP_MS_MAX = 120_000;
const POLL_MS = 100;

/** Stops the run of another process, and what a killed one has left. Returns false when nothing ran. */
export async function stopRun(directory: string, print: PrintLine): Promise<boolean> {
  const stateFile = runStateFile(directory);
  const supervisor = (await readRunState(stateFile))?.supervisor;
  if (supervisor === undefined) return false;
  const ran = await isRunning(supervisor);
  const stop = async (): Promise<void> => {
    process.kill(supervisor.pid, 'SIGTERM');
    const deadlineMs = performance.now() + STOP_MS_MAX;
    while (await isRunning(supervisor)) {
      if (performance.now() > deadlineMs) process.kill(supervisor.pid, 'SIGKILL');
      await delay(POLL_MS);
    }
  };
  if (ran) await withProgress('stopping', stop, { print });
  return await withFileLock(`${stateFile}.lock`, async () => {
    // A service manager can have started the next run already.
    if ((await runningSupervisor(stateFile)) !== undefined) return ran;
    const left = await stopOrphanedProcesses(stateFile);
    await stopOrphanedAgents(join(directory, 'agents'));
    await rm(devFilePath(directory), { force: true });
    return ran || left.length > 0;
  });
}
