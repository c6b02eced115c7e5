/** Starts all of WHOOSH in its own folder, like `make run-dev`, with clients for tests. */
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import pg from 'pg';
import { connect, type NatsConnection } from '@nats-io/transport-node';
import { inboxPrefix } from '@whoosh/contracts';
import { type DevFile, type DevRun, readDevSettings, removeServerData, startDevRun } from '@whoosh/launcher';
import { findGiteaData, freePort } from '@whoosh/servers';
import {
  cloneDatabase,
  type GiteaProxy,
  startGiteaProxy,
  timed,
  useQuickHooks,
  quickToken,
  WITHOUT_DOCKER,
} from '@whoosh/testkit';
import { Gitea, WITHOUT_ACTIONS } from './gitea.ts';
import { Rest } from './rest.ts';

/** A chaos test loses connections without an error. */
const QUERY_TIMEOUT_MS = 15_000;
const IS_TEST = process.env['VITEST'] !== undefined;
const IS_MEASURED = !IS_TEST && process.env['BENCH_SHORT'] !== 'true';

/** Clients of a WHOOSH that runs, wherever it does. */
export interface WhooshClients {
  readonly rest: Rest;
  /** The developer's view of Gitea. */
  readonly gitea: Gitea;
  readonly nats: NatsConnection;
  readonly database: pg.Pool;
  readonly cluster: string;
}

export interface RunningWhoosh extends WhooshClients, AsyncDisposable {
  readonly run: DevRun;
  readonly directory: string;
  /** Lies between the services and Gitea. Throws unless the run was started with `hasGiteaProxy`. */
  readonly giteaProxy: () => GiteaProxy;
  /** Kills one process with SIGKILL. The supervisor starts it again. */
  kill(name: string): void;
  /** Stops (SIGSTOP) and continues (SIGCONT) one process. */
  signal(name: string, signal: NodeJS.Signals): void;
}

export interface WhooshOptions {
  /** Environment variables of the run. Others have the defaults of `make run-dev`. */
  readonly env?: Readonly<Record<string, string>>;
  /** The services reach Gitea through a proxy. The developer's client and webhooks do not pass it. */
  readonly hasGiteaProxy?: boolean;
  /**
   * All services share one process, and a beat lasts two seconds, as with `whoosh up`. That needs less processor time, and no
   * single service can be killed. In a test without `directory`, `prepare` and a database of its own, it gets a copy of the run's template.
   */
  readonly inOneProcess?: boolean;
  /** Whether Gitea has the quick git hooks and tokens of testkit. Default: yes, except in benchmarks that measure. */
  readonly hasQuickGitea?: boolean;
  /**
   * Whether the commands of repositories get the machine's Node, as they do for users. Otherwise a test gives them its own: Node 20 parses
   * all of `NODE_EXTRA_CA_CERTS` at each start, which then takes four times as long. Default: only in benchmarks that measure.
   */
  readonly hasMachineNode?: boolean;
  readonly say?: (line: string) => void;
  /** Prepares the folder of the run before the start. */
  readonly prepare?: (directory: string) => Promise<void>;
  /** Continues with the data in this folder, and keeps it. Default: a new folder, which is deleted. */
  readonly directory?: string;
}

/** A NATS connection with the permissions of this user. */
export async function connectAs(
  user: string,
  file: Pick<DevFile, 'nats' | 'nats_passwords'>,
): Promise<NatsConnection> {
  return await connect({
    servers: file.nats.split(','),
    user,
    pass: file.nats_passwords[user] ?? '',
    inboxPrefix: inboxPrefix(user),
    name: 'test',
    maxReconnectAttempts: -1,
    reconnectTimeWait: 100,
    // The servers would name addresses that only containers reach.
    ignoreClusterUpdates: true,
  });
}

/** Uses free ports of 127.0.0.1. Disposing stops all processes and deletes the folder. */
export async function startWhoosh({
  env = {},
  hasGiteaProxy = false,
  inOneProcess = false,
  hasQuickGitea = !IS_MEASURED,
  hasMachineNode = IS_MEASURED,
  say = () => {},
  prepare,
  directory: existing,
}: WhooshOptions = {}): Promise<RunningWhoosh> {
  // The space in the path makes the run fail if a command line is split at spaces.
  const directory = existing ?? (await mkdtemp(join(tmpdir(), 'whoosh run-')));
  await using resources = new AsyncDisposableStack();
  if (existing === undefined) resources.defer(() => removeRun(directory));
  await prepare?.(directory);
  const isNew = existing === undefined && prepare === undefined && !('WHOOSH_DATABASE_URL' in env);
  const copy = isNew && inOneProcess && IS_TEST ? resources.use(await cloneDatabase()) : undefined;
  const settings = readDevSettings({
    ...process.env,
    ...WITHOUT_DOCKER,
    DEV_DIRECTORY: directory,
    ...(inOneProcess && { DEV_ONE_PROCESS: 'true', BACKBEAT_TEMPO_BPM: '30' }),
    // On a busy machine, the pauses between bursts are long enough to close connections.
    ...(IS_TEST && { WHOOSH_DATABASE_MAX_IDLE_CONNS: '10' }),
    ...(copy && { WHOOSH_DATABASE_URL: copy.url }),
    WHOOSH_SERVER_LISTEN_ADDR: `127.0.0.1:${await freePort()}`,
    // Tests ask for the state of tasks several times per second.
    WHOOSH_SERVER_RATE_LIMIT_PER_MINUTE: '10000',
    ...env,
    ...(!hasMachineNode && {
      PATH: [dirname(process.execPath), env['PATH'] ?? process.env['PATH']].join(delimiter),
    }),
  });
  const untilStopped = resources.use(new AsyncDisposableStack());
  let proxy: GiteaProxy | undefined;
  let devToken: string | undefined;
  const reachGitea = async (url: string) => {
    if (hasQuickGitea && settings.hasSample) devToken = await speedUpGitea(directory, url, untilStopped);
    if (hasGiteaProxy) proxy = untilStopped.use(await startGiteaProxy(url));
    return proxy?.url ?? url;
  };
  const run = resources.use(await timed('whole WHOOSH', () => startDevRun({ ...settings, reachGitea }, say)));
  const file = run.file();
  const database = new pg.Pool({
    connectionString: file.database_url ?? settings.env['WHOOSH_DATABASE_URL'] ?? '',
    max: 2,
    query_timeout: QUERY_TIMEOUT_MS,
  });
  // Without this listener, an error of an idle connection would end the test process.
  database.on('error', () => {});
  resources.defer(() => database.end());
  const nats = await connectAs('operator', file);
  resources.defer(() => nats.close());
  const identityOf = (name: string) => {
    const identity = run.supervisor.processes.find(({ spec }) => spec.name === name)?.identity;
    if (identity === undefined) throw new Error(`${name} does not run`);
    return identity;
  };
  const owned = resources.move();
  return {
    run,
    directory,
    rest: new Rest(file.gateway, file.tokens.admin),
    gitea: new Gitea(file.gitea, devToken ?? file.tokens.gitea),
    nats,
    database,
    cluster: file.cluster,
    giteaProxy() {
      if (proxy === undefined) throw new Error('Start WHOOSH with `hasGiteaProxy: true`');
      return proxy;
    },
    kill: (name) => void process.kill(identityOf(name).pid, 'SIGKILL'),
    signal: (name, signal) => void process.kill(identityOf(name).pid, signal),
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}

/** For the time between the start of Gitea and that of the services, which read their token from a file. Returns a token of `dev`. */
async function speedUpGitea(
  directory: string,
  url: string,
  untilStopped: AsyncDisposableStack,
): Promise<string> {
  const data = findGiteaData(join(directory, 'gitea'));
  if (data === undefined) throw new Error(`${directory} has no data of Gitea`);
  await useQuickHooks(data.directory);
  const tokenOf = (login: string) => quickToken({ ...data, url }, login, ['all']);
  const file = join(directory, 'secrets', 'gitea_token');
  const personalToken = await readFile(file);
  // The next start in this folder gives this token to the sample again.
  untilStopped.defer(() => writeFile(file, personalToken));
  const token = await tokenOf('operator');
  await writeFile(file, token);
  await new Gitea(url, token).send('PATCH', '/repos/acme/orders', WITHOUT_ACTIONS);
  return tokenOf('dev');
}

/** Deletes the folder of a stopped run, and the data that its servers keep elsewhere. */
export async function removeRun(directory: string): Promise<void> {
  await removeServerData(directory);
  await rm(directory, { recursive: true, force: true });
}
