/** `make reset`: deletes the data of the dev run. Downloaded and built programs stay. */
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { dataDirectories, removeServerData } from '../run/data-directory.ts';
import { readDevSettings } from '../run/dev-settings.ts';
import { workDirectory } from '../run/work-directory.ts';
import { loadEnvironment } from '../files/load-environment.ts';
import { runStateFile } from '../run/start-dev-run.ts';
import { stopOrphanedPostgres } from '../servers/postgres/orphaned-postgres.ts';
import { stopOrphanedAgents } from '../processes/orphaned-agents.ts';
import { stopOrphanedProcesses, runningSupervisor } from '../processes/run-state.ts';

const kept = new Set(['cache']);
const settings = readDevSettings(loadEnvironment());
const { directory } = settings;
const running = await runningSupervisor(runStateFile(directory));
if (running !== undefined) {
  console.error(`A run is at work (pid ${running.pid}): stop it first.`);
  process.exit(1);
}
await stopOrphanedProcesses(runStateFile(directory));
await stopOrphanedAgents(join(directory, 'agents'));
for (const data of await dataDirectories(directory))
  await stopOrphanedPostgres(join(data, 'postgres'), { allowed: true });
await removeServerData(directory);
const names = await readdir(directory).catch(() => []);
for (const name of names)
  if (!kept.has(name)) await rm(join(directory, name), { recursive: true, force: true });
// The checkouts of coding agents are outside of this repository. Other files there are not ours.
const checkouts = workDirectory(settings);
for (const name of await readdir(checkouts).catch(() => []))
  if (/^[0-9a-f]{8}-[0-9a-f-]{27}\.\d+$/.test(name))
    await rm(join(checkouts, name), { recursive: true, force: true });
console.log(`Deleted the data in ${directory}, and the checkouts of agents in ${checkouts}.`);
