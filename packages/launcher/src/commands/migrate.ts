/** Runs the migration command of the database package, with the database of the settings, of the data folder or of the containers. */
import { join } from 'node:path';
import { printOnStderr as print } from '@whoosh/servers/messages';
import { repositoryRoot } from '@whoosh/servers/paths';
import { runInherited } from '@whoosh/servers/processes';
import { findComposeContainers } from '../backup/compose-installation.ts';
import { startServers } from '../backup/local-installation.ts';
import { type Containers, findStackContainers, reachDatabase } from '../backup/stack-installation.ts';
import { usesCompose } from '../compose/uses-compose.ts';
import { findHome, type HomeOptions, loadSettings } from '../home/home.ts';
import { lastDataDirectory, readGiteaServer } from '../run/data-directory.ts';
import { readRunningDevFile } from '../run/dev-file.ts';
import { readDevSettings } from '../run/dev-settings.ts';

const PROGRAM = join(repositoryRoot, 'packages', 'db', 'src', 'main.ts');

interface Options extends HomeOptions {
  readonly args: readonly string[];
  readonly stack?: string;
  readonly compose?: boolean;
}

export async function migrate(options: Options): Promise<void> {
  const home = await findHome(options);
  const env: NodeJS.ProcessEnv = { ...loadSettings(home), ...(options.stack && { STACK: options.stack }) };
  const [action = 'up', ...rest] = options.args;
  const args = [action, ...rest];
  if (action === 'create') {
    if (!home.isCheckout) throw new Error('The action is up, down, version or force.');
    return await runInherited([PROGRAM, ...args], env);
  }
  if (options.stack) return await migrateContainers(await findStackContainers({ env, print }), args);
  const settings = options.compose ? undefined : readDevSettings(env);
  if (settings?.external.database) return await runInherited([PROGRAM, ...args], env);
  if ((await usesCompose(home, env, options.compose)) || settings === undefined)
    return await migrateContainers(await findComposeContainers({ env, print }), args);
  const dataDirectory = await lastDataDirectory(home.directory);
  if ((await readGiteaServer(dataDirectory)) === undefined) {
    if (env['STACK'] && !home.isSample)
      return await migrateContainers(await findStackContainers({ env, print }), args);
    throw new Error(
      'Which database? Set WHOOSH_DATABASE_URL or its parts, add --compose or --stack, or start WHOOSH first.',
    );
  }
  // `down` loses data, so STACK in the settings must not turn a command for this machine against a stack.
  if (env['STACK']) print('  ! This uses the data of `whoosh up`. For the stack, add --stack.');
  await using resources = new AsyncDisposableStack();
  // A failed migration stops each start, so its repair must work without one.
  const servers =
    (await readRunningDevFile(home.directory)) ??
    (await startServers({ ...settings, dataDirectory }, resources, print));
  await runInherited([PROGRAM, ...args], { ...env, WHOOSH_DATABASE_URL: servers.database_url ?? undefined });
}

async function migrateContainers(containers: Containers, args: readonly string[]): Promise<void> {
  await using resources = new AsyncDisposableStack();
  const env = await reachDatabase(containers, resources);
  // The services need the present schema, and each of their starts would bring it back.
  const stopped = args[0] === 'down' ? await containers.stopServices() : undefined;
  try {
    await runInherited([PROGRAM, ...args], env);
  } catch (cause) {
    await stopped?.undo();
    throw cause;
  }
  if (stopped)
    print('The services stay stopped until the next `whoosh compose up` or `whoosh stack deploy`.');
}
