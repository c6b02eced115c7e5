/** Deletes the data of a stopped WHOOSH. Downloaded and built programs stay. */
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { CliError, EXIT } from '@whoosh/cli/error';
import { dataFolder } from '@whoosh/cli/data-folder';
import { stopOrphanedPostgres } from '@whoosh/servers';
import { commandLine, printOnStdout as print } from '@whoosh/servers/messages';
import { runStateFile, stopOrphanedAgents, stopOrphanedProcesses } from '@whoosh/servers/processes';
import { findHome, type HomeOptions, isAtWork, loadSettings } from '../home/home.ts';
import { dataDirectories, removeServerData } from '../run/data-directory.ts';
import { workDirectory } from '../run/work-directory.ts';
import { openDialog } from '../up/dialog.ts';

/** The user chooses the data folder, so it can have other files. */
const OWN_NAMES =
  /^(?:admin|agents|logs|secrets|servers|postgres|pulse|nats(?:-\d|-port)?|gitea(?:\.(?:server|port|json|json\.repositories))?|last-data|(?:dev|started|answers|sample-answers|prometheus-targets)\.json|prometheus\.yml)$/;

export async function reset(options: HomeOptions & { readonly yes?: boolean }): Promise<void> {
  const home = await findHome(options);
  const { directory } = home;
  if (await isAtWork(home)) throw new Error(`WHOOSH runs. Stop it first with ${commandLine('down')}.`);
  if (home.isSample && directory === dataFolder(process.env))
    throw new Error(`The sample shares ${directory} with other data. \`whoosh reset\` deletes all of it.`);
  const checkouts = workDirectory({ directory, env: loadSettings(home) });
  const names = await readdir(directory).catch((): string[] => []);
  if (!home.isCheckout) {
    if (!names.includes('secrets')) return print(`There is no data of WHOOSH in ${directory}.`);
    if (options.yes !== true) await confirm(`all tasks, secrets and answers in ${directory}`);
  }
  await stopOrphanedProcesses(runStateFile(directory));
  await stopOrphanedAgents(join(directory, 'agents'));
  for (const data of await dataDirectories(directory))
    await stopOrphanedPostgres(join(data, 'postgres'), { allowed: true });
  await removeServerData(directory);
  for (const name of names)
    if (home.isCheckout ? name !== 'cache' : OWN_NAMES.test(name))
      await rm(join(directory, name), { recursive: true, force: true });
  // Other files in the folder of the checkouts are not ours.
  for (const name of await readdir(checkouts).catch(() => []))
    if (/^[0-9a-f]{8}-[0-9a-f-]{27}\.\d+$/.test(name))
      await rm(join(checkouts, name), { recursive: true, force: true });
  print(`Deleted the data in ${directory}, and the checkouts of agents in ${checkouts}.`);
}

async function confirm(what: string): Promise<void> {
  const dialog = openDialog();
  if (dialog === undefined) throw new CliError(EXIT.usage, `This deletes ${what}. Confirm it with --yes.`);
  if (!(await dialog.confirm(`Delete ${what}?`, false))) throw new Error('Nothing is deleted.');
}
