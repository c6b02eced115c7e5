/**
 * PostgreSQL with a standby that has each transaction before its client gets an answer. Clients connect through a proxy, which leads to the
 * primary. The proxy can also be slow, or forget connections.
 */
import { execFile } from 'node:child_process';
import { chmod, mkdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { promisify } from 'node:util';
import {
  type EmbeddedPostgres,
  generatedPassword,
  postgresCommand,
  startEmbeddedPostgres,
} from '@whoosh/servers';
import { startTcpProxy, type TcpProxy, until } from '@whoosh/testkit';
import pg from 'pg';
import { fillDisk } from './fill-disk.ts';
import { signalTree } from './process-tree.ts';

const run = promisify(execFile);
const USER = 'postgres';
const DATABASE = 'whoosh';
const STANDBY = 'standby';
const START_TIMEOUT_MS = 60_000;
/** The data is in memory. */
const SETTINGS = [`max_wal_size = '128MB'`, `min_wal_size = '32MB'`, `wal_keep_size = '64MB'`];

interface Programs {
  readonly folder: string;
  /** PostgreSQL does not run as root. */
  readonly user: { readonly uid?: number; readonly gid?: number };
}

export class DatabasePair implements AsyncDisposable {
  readonly proxy: TcpProxy;
  readonly #password: string;
  readonly #programs: Programs;
  #primary: EmbeddedPostgres;
  #standby: EmbeddedPostgres | undefined;
  #rebuilding: Promise<void> | undefined;

  private constructor(password: string, programs: Programs, primary: EmbeddedPostgres, proxy: TcpProxy) {
    this.#password = password;
    this.#programs = programs;
    this.#primary = primary;
    this.proxy = proxy;
  }

  /** @param directory has the folders `1` and `2` for the two servers. Each can be a disk of its own */
  static async start(directory: string): Promise<DatabasePair> {
    for (const folder of [directory, join(directory, '1'), join(directory, '2')]) {
      await mkdir(folder, { recursive: true });
      // The user of PostgreSQL must reach its data.
      await chmod(folder, 0o777);
    }
    const options = { dataDir: join(directory, '1', 'data'), user: USER, password: generatedPassword() };
    const { file, uid, gid } = await postgresCommand(options);
    const user = uid === undefined || gid === undefined ? {} : { uid, gid };
    await using starting = new AsyncDisposableStack();
    const primary = starting.use(await startEmbeddedPostgres(options));
    const proxy = starting.use(await startTcpProxy(primary.port));
    const pair = new DatabasePair(options.password, { folder: dirname(file), user }, primary, proxy);
    for (const setting of SETTINGS) await execute(primary, `alter system set ${setting}`);
    await execute(primary, `create database ${DATABASE}`);
    await pair.#addStandby(join(directory, '2', 'data'));
    starting.move();
    return pair;
  }

  /** The database of the services, through the proxy. */
  get url(): string {
    const url = new URL(this.#primary.url);
    url.port = String(this.proxy.port);
    url.pathname = DATABASE;
    return url.href;
  }

  /** Asks the primary without the proxy, so that its faults do not disturb the checks. */
  async read<Row extends pg.QueryResultRow>(statement: string): Promise<readonly Row[]> {
    const url = new URL(this.#primary.url);
    url.pathname = DATABASE;
    return await query<Row>(url.href, statement);
  }

  /** Ends the primary, and starts it again after this time. SIGINT is its signal for a fast shutdown. */
  async restart(signal: 'SIGKILL' | 'SIGINT', afterMs: number): Promise<void> {
    await this.#end(signal);
    await wait(afterMs);
    await this.#startPrimary();
  }

  async suspend(forMs: number): Promise<void> {
    await signalTree(this.#primary.process.pid, 'SIGSTOP');
    await wait(forMs);
    await signalTree(this.#primary.process.pid, 'SIGCONT');
  }

  /** Loses the primary. The standby takes over, and the lost server becomes the new standby: see {@link whole}. */
  async failOver(): Promise<void> {
    const lost = this.#primary;
    const next = this.#standby;
    if (next === undefined) throw new Error('there is no standby');
    await this.#end('SIGKILL');
    await execute(next, 'select pg_promote()');
    // Until the lost server is back, no standby confirms transactions.
    await setStandbyNames(next, '');
    this.#primary = next;
    this.#standby = undefined;
    this.proxy.redirect(next.port);
    this.#rebuilding = this.#addStandby(lost.dataDir);
    this.#rebuilding.catch(() => {});
  }

  /** Resolves when the standby has all data. */
  async whole(): Promise<void> {
    await this.#rebuilding;
  }

  /** Fills the disk of the primary for this time. PostgreSQL ends when it cannot write its log, and starts again when there is space. */
  async fillDisk(forMs: number): Promise<void> {
    await fillDisk(dirname(this.#primary.dataDir), forMs);
    if (this.#primary.process.isOver) await this.#startPrimary();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.proxy[Symbol.asyncDispose]();
    await this.#standby?.[Symbol.asyncDispose]();
    await this.#primary[Symbol.asyncDispose]();
  }

  async #end(signal: 'SIGKILL' | 'SIGINT'): Promise<void> {
    this.#primary.process.signal(signal);
    await this.#primary.process.exited;
  }

  async #startPrimary(): Promise<void> {
    this.#primary = await this.#start(this.#primary.dataDir, this.#primary.port);
  }

  /** The processes of a killed server need a moment to end. Until then, no other server starts in its folder. */
  async #start(dataDir: string, port?: number): Promise<EmbeddedPostgres> {
    const options = { dataDir, user: USER, password: this.#password, endLeftBehind: true };
    return await until(() => startEmbeddedPostgres({ ...options, ...(port !== undefined && { port }) }), {
      timeoutMs: START_TIMEOUT_MS,
      everyMs: 200,
      describe: `PostgreSQL in ${dataDir}`,
    });
  }

  async #addStandby(dataDir: string): Promise<void> {
    await rm(dataDir, { recursive: true, force: true });
    const source = `${this.#primary.url}?application_name=${STANDBY}`;
    const { folder, user } = this.#programs;
    const options = [
      '--write-recovery-conf',
      '--checkpoint=fast',
      `--dbname=${source}`,
      `--pgdata=${dataDir}`,
    ];
    await run(join(folder, 'pg_basebackup'), options, { cwd: '/', ...user });
    this.#standby = await this.#start(dataDir);
    await setStandbyNames(this.#primary, STANDBY);
    const synchronous = `select from pg_stat_replication where sync_state = 'sync'`;
    await until(async () => (await execute(this.#primary, synchronous)) === 1, {
      timeoutMs: START_TIMEOUT_MS,
      everyMs: 100,
      describe: 'synchronous replication',
    });
  }
}

async function setStandbyNames(server: EmbeddedPostgres, names: string): Promise<void> {
  await execute(server, `alter system set synchronous_standby_names = '${names}'`);
  await execute(server, 'select pg_reload_conf()');
}

/** Returns the number of rows. */
async function execute({ url }: EmbeddedPostgres, statement: string): Promise<number> {
  return (await query(url, statement)).length;
}

async function query<Row extends pg.QueryResultRow>(url: string, statement: string): Promise<readonly Row[]> {
  const client = new pg.Client({ connectionString: url });
  client.on('error', () => {});
  await client.connect();
  try {
    return (await client.query<Row>(statement)).rows;
  } finally {
    await client.end();
  }
}
