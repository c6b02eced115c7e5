/** The WHOOSH on this machine: with its own servers or with those that the environment names. */
import { join } from 'node:path';
import { databaseConfig, databaseEnv, envSchema, readEnv } from '@whoosh/lifecycle/config';
import { commandLine, type PrintLine } from '@whoosh/servers/messages';
import { runningSupervisor, runStateFile, superviseProcesses } from '@whoosh/servers/processes';
import { startBacking } from '../run/backing-processes.ts';
import { lastDataDirectory } from '../run/data-directory.ts';
import { type DevFile, readDevFile } from '../run/dev-file.ts';
import { type DevSettings, type Env, readDevSettings } from '../run/dev-settings.ts';
import { givenValue } from '../run/given-secrets.ts';
import { openNatsCredentials } from '../run/nats-credentials.ts';
import { openSecrets } from '../run/secrets.ts';
import { connectAsSetup, type Installation } from './installation.ts';
import { localPostgresClient } from './local-postgres-client.ts';

export interface LocalOptions {
  readonly env: Env;
  /** A restore changes the data, so no service may run. */
  readonly mustBeStopped: boolean;
  readonly print: PrintLine;
}

/** Uses the servers of the present run. Without a run, it starts those of the last run for the time of the backup. */
export async function openLocalInstallation({
  env,
  mustBeStopped,
  print,
}: LocalOptions): Promise<Installation> {
  await using resources = new AsyncDisposableStack();
  const chosen = readDevSettings(env);
  const dataDirectory = await lastDataDirectory(chosen.directory);
  const settings = { ...chosen, dataDirectory };
  const secrets = join(settings.directory, 'secrets');
  const isRunning = (await runningSupervisor(runStateFile(settings.directory))) !== undefined;
  if (isRunning && mustBeStopped) throw new Error(`WHOOSH runs. Stop it first with ${commandLine('down')}.`);
  const run = isRunning ? await readDevFile(settings.directory) : undefined;
  if (isRunning && run === undefined) throw new Error('WHOOSH is starting. Try again when it runs.');
  const servers = run ?? (await startServers(settings, resources, print));
  const nats = await connectAsSetup(servers.nats, {
    user: env['NATS_USER'],
    password: await givenValue(env, 'NATS_PASSWORD'),
    credentials: await givenValue(env, 'NATS_CREDENTIALS'),
    ...(servers.nats_passwords['setup'] && { user: 'setup', password: servers.nats_passwords['setup'] }),
  });
  resources.defer(() => nats.close());
  const ownKey = (await openSecrets(secrets)).secret_key.value;
  const installation = {
    postgres: await localPostgresClient(servers.database_url ?? databaseAddress(env), { env }),
    nats,
    secretKey: (await givenValue(env, 'WHOOSH_SECRET_KEY')) ?? ownKey,
    dataDirectory,
  };
  const owned = resources.move();
  return { ...installation, [Symbol.asyncDispose]: () => owned.disposeAsync() };
}

type Servers = Pick<DevFile, 'nats' | 'nats_passwords' | 'database_url'>;

/** Starts the database and NATS of a stopped WHOOSH. */
export async function startServers(
  settings: DevSettings,
  resources: AsyncDisposableStack,
  print: PrintLine,
): Promise<Servers> {
  const { directory, dataDirectory, external } = settings;
  const secretsDirectory = join(directory, 'secrets');
  const supervisor = resources.use(
    await superviseProcesses({
      stateFile: runStateFile(directory),
      logDirectory: join(directory, 'logs'),
      print,
    }),
  );
  const secrets = await openSecrets(secretsDirectory);
  const credentials = await openNatsCredentials(secretsDirectory);
  const withoutGitea = { ...settings, hasSample: false };
  const { nats, databaseUrl } = await startBacking(supervisor, withoutGitea, secrets, credentials, print);
  if (databaseUrl !== undefined) print(`Using the database in ${dataDirectory}`);
  const setup = external.nats === undefined ? credentials.passwords['setup']?.value : undefined;
  return {
    nats,
    nats_passwords: setup === undefined ? {} : { setup },
    database_url: databaseUrl ?? null,
  };
}

function databaseAddress(env: Env): string {
  return databaseConfig(readEnv(envSchema(databaseEnv), env)).sessionUrl.reveal();
}
