/** Runs the migration command of the database package, with the database of the settings or of the data folder. */
import { join } from 'node:path';
import { startServers } from '../backup/local-installation.ts';
import { findHome, type HomeOptions, loadSettings } from '../home/home.ts';
import { repositoryRoot } from '../paths.ts';
import { runInherited } from '../processes/run-program.ts';
import { printOnStderr } from '../progress.ts';
import { lastDataDirectory, readGiteaServer } from '../run/data-directory.ts';
import { readRunningDevFile } from '../run/dev-file.ts';
import { readDevSettings } from '../run/dev-settings.ts';

export async function migrate(options: HomeOptions & { readonly args: readonly string[] }): Promise<void> {
  const home = await findHome(options);
  const env = loadSettings(home);
  const settings = readDevSettings(env);
  const [action = 'up', ...rest] = options.args;
  if (action === 'create' && !home.isCheckout) throw new Error('The action is up, down, version or force.');
  await using resources = new AsyncDisposableStack();
  let own = {};
  if (action !== 'create' && !settings.external.database) {
    const dataDirectory = await lastDataDirectory(home.directory);
    if ((await readGiteaServer(dataDirectory)) === undefined)
      throw new Error('Which database? Set WHOOSH_DATABASE_URL or its parts, or start WHOOSH first.');
    // A failed migration stops each start, so its repair must work without one.
    const servers =
      (await readRunningDevFile(home.directory)) ??
      (await startServers({ ...settings, dataDirectory }, resources, printOnStderr));
    own = { WHOOSH_DATABASE_URL: servers.database_url };
  }
  const program = join(repositoryRoot, 'packages', 'db', 'src', 'main.ts');
  await runInherited([program, action, ...rest], { ...env, ...own });
}
