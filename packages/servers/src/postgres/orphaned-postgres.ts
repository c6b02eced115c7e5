/**
 * Stops the PostgreSQL server that a killed run left in a data folder. The file `postmaster.pid` contains its pid, but
 * another process can have that pid by now. So the command line must name this data folder.
 */
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { commandLineOf, identityOf, isRunning } from '../system/process-identity.ts';

const stopTimeoutMs = 20_000;
const pollEveryMs = 50;

export async function stopOrphanedPostgres(
  dataDir: string,
  { allowed }: { allowed: boolean },
): Promise<void> {
  const file = join(dataDir, 'postmaster.pid');
  const pid = Number.parseInt(await readFile(file, 'utf8').catch(() => ''), 10);
  // A power loss can leave the file empty, and PostgreSQL then refuses to start.
  const identity = pid > 1 ? await identityOf(pid) : undefined;
  const command = identity === undefined ? undefined : await commandLineOf(pid);
  if (identity === undefined || command?.includes(`-D ${dataDir} `) !== true) {
    await rm(file, { force: true });
    return;
  }
  if (!allowed) throw new Error(`A PostgreSQL server (pid ${pid}) already works in ${dataDir}`);
  process.kill(pid, 'SIGINT');
  const deadlineMs = performance.now() + stopTimeoutMs;
  while (await isRunning(identity)) {
    if (performance.now() > deadlineMs) {
      // The next server recovers from the write-ahead log.
      process.kill(pid, 'SIGKILL');
      await delay(pollEveryMs);
      return;
    }
    await delay(pollEveryMs);
  }
}
