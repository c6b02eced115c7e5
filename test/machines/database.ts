/**
 * PostgreSQL on two machines. The standby receives each transaction before the primary accepts it. One address leads to the primary: it
 * moves to the standby with the promotion, as with the usual tools for failover.
 */
import { execFile } from 'node:child_process';
import { appendFile, chown, cp, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { generatedPassword, postgresCommand } from '@whoosh/servers';
import { until } from '@whoosh/testkit';
import pg from 'pg';
import { Machine } from './machine.ts';
import { addressOf, type Network } from './network.ts';

const run = promisify(execFile);
const PORT = 5432;
const START_TIMEOUT_MS = 60_000;
const ADMINISTRATOR = 'postgres';
/** The address of the primary. */
export const DATABASE_HOST = addressOf(20);

export interface DatabasePair extends AsyncDisposable {
  /** Loses the machine of the primary, and promotes the standby. */
  failOver(): Promise<void>;
}

/** @param password of the user `whoosh`, who owns the database `whoosh` */
export async function startDatabases(
  network: Network,
  directory: string,
  password: string,
): Promise<DatabasePair> {
  const administrator = { user: ADMINISTRATOR, password: generatedPassword() };
  const command = await postgresCommand({
    ...administrator,
    dataDir: join(directory, 'primary'),
    port: PORT,
  });
  const { dataDir, uid = 0, gid = 0 } = command;
  await writeCertificate(dataDir, uid, gid);
  await appendFile(
    join(dataDir, 'pg_hba.conf'),
    'hostssl all all all scram-sha-256\nhostssl replication all all scram-sha-256\n',
  );
  const standbyDir = join(directory, 'standby');
  await cp(dataDir, standbyDir, { recursive: true });
  await writeFile(join(standbyDir, 'standby.signal'), '');
  await run('chown', ['-R', `${uid}:${gid}`, standbyDir]);

  const asUser = ['setpriv', `--reuid=${uid}`, `--regid=${gid}`, '--clear-groups', '--reset-env'];
  const machine = (name: string, number: number, folder: string, settings: readonly string[]) =>
    new Machine({
      network,
      name,
      address: addressOf(number),
      command: [
        ...asUser,
        command.file,
        ...command.args.map((arg) => (arg === dataDir ? folder : arg)),
        ...['listen_addresses=*', 'ssl=on', ...settings].flatMap((setting) => ['-c', setting]),
      ],
    });
  const source = `host=${DATABASE_HOST} user=${ADMINISTRATOR} password=${administrator.password} application_name=standby`;
  await using started = new AsyncDisposableStack();
  const primary = started.use(machine('postgres-1', 21, dataDir, ['synchronous_standby_names=standby']));
  const standby = started.use(machine('postgres-2', 22, standbyDir, [`primary_conninfo=${source}`]));
  await primary.start();
  await takeAddress(primary);
  await standby.start();
  const asAdministrator = async (host: string, statement: string) => {
    const options = { database: ADMINISTRATOR, ssl: { rejectUnauthorized: false } };
    const client = new pg.Client({ ...administrator, ...options, host });
    await client.connect();
    try {
      return (await client.query(statement)).rowCount;
    } finally {
      await client.end();
    }
  };
  const synchronous = `select from pg_stat_replication where sync_state = 'sync'`;
  await until(async () => (await asAdministrator(DATABASE_HOST, synchronous)) === 1, {
    timeoutMs: START_TIMEOUT_MS,
    everyMs: 200,
    describe: () => `synchronous replication:\n${primary.output}\n${standby.output}`,
  });
  await asAdministrator(DATABASE_HOST, `create role whoosh login password '${password}'`);
  await asAdministrator(DATABASE_HOST, 'create database whoosh owner whoosh');
  const resources = started.move();
  return {
    async failOver() {
      await primary.lose();
      await asAdministrator(standby.address, 'select pg_promote()');
      await takeAddress(standby);
    },
    [Symbol.asyncDispose]: async () => await resources.disposeAsync(),
  };
}

async function takeAddress(machine: Machine): Promise<void> {
  const inside = async (...command: string[]) => await run(...(await machine.inside(...command)));
  const take = async () => {
    await inside('ip', 'address', 'replace', `${DATABASE_HOST}/24`, 'dev', 'eth0');
    // The others replace the old place of the address in their tables.
    await inside('arping', '-U', '-c', '1', '-I', 'eth0', DATABASE_HOST);
    return true;
  };
  await until(take, { everyMs: 100, describe: `${machine.name} has the address of the database` });
}

async function writeCertificate(dataDir: string, uid: number, gid: number): Promise<void> {
  const [key, certificate] = [join(dataDir, 'server.key'), join(dataDir, 'server.crt')];
  const form = ['-x509', '-newkey', 'rsa:2048', '-nodes', '-days', '1', '-subj', '/CN=postgres'];
  await run('openssl', ['req', ...form, '-keyout', key, '-out', certificate]);
  for (const file of [key, certificate]) await chown(file, uid, gid);
}
