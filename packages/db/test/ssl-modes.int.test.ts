import { execFileSync } from 'node:child_process';
import { appendFile, chmod, chown, mkdtempDisposable, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { databaseConfig, databaseEnv, envSchema, readEnv } from '@whoosh/lifecycle/config';
import { type EmbeddedPostgres, removeEmbeddedPostgresData, startEmbeddedPostgres } from '@whoosh/servers';
import { Registry } from '@whoosh/lifecycle/telemetry';
import { quietLog, until } from '@whoosh/testkit';
import { sql } from 'kysely';
import { afterAll, beforeAll, expect, inject, test } from 'vitest';
import { connectClient, databaseHealth, openDatabase } from '../src/index.ts';

const IS_ENCRYPTED = 'select ssl from pg_stat_ssl where pid = pg_backend_pid()';
const resources = new AsyncDisposableStack();
let server: EmbeddedPostgres;

beforeAll(async () => {
  const { path } = resources.use(await mkdtempDisposable(join(tmpdir(), 'whoosh-ssl-')));
  await chmod(path, 0o711);
  resources.defer(() => removeEmbeddedPostgresData(join(path, 'data')));
  const options = { dataDir: join(path, 'data'), user: 'postgres', password: 'secret', fsync: false };
  server = resources.use(await startEmbeddedPostgres(options));
  const { dataDir } = server;
  const { uid, gid } = await stat(dataDir);
  for (const name of ['server', 'other']) {
    const form = `req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=localhost -keyout ${name}.key -out ${name}.crt`;
    execFileSync('openssl', form.split(' '), { cwd: dataDir, stdio: 'ignore' });
    await chown(join(dataDir, `${name}.key`), uid, gid);
  }
  const rules = ['host all postgres', 'hostssl all only_tls', 'hostnossl all only_plain,limited'];
  await writeFile(join(dataDir, 'pg_hba.conf'), rules.map((rule) => `${rule} all trust\n`).join(''));
  await appendFile(join(dataDir, 'postgresql.conf'), 'ssl = on\n');
  const admin = await connectClient({ reveal: () => server.url }, {});
  await admin.query('create user only_tls; create user only_plain; select pg_reload_conf()');
  await admin.end();
  await until(async () => (await outcomes(settings('require', 'only_tls')))[0] === 'TLS');
}, 120_000);
afterAll(() => resources.disposeAsync());

function settings(mode: string, user: string, ca?: string, host = '127.0.0.1') {
  return {
    WHOOSH_DATABASE_HOST: host,
    WHOOSH_DATABASE_PORT: String(server.port),
    WHOOSH_DATABASE_DB_NAME: 'postgres',
    WHOOSH_DATABASE_USERNAME: user,
    WHOOSH_DATABASE_SSL_MODE: mode,
    WHOOSH_DATABASE_SSL_CA_FILE: ca && join(server.dataDir, `${ca}.crt`),
  };
}

/** Covers the pool, and a single connection as locks, listeners and migrations open it. */
async function outcomes(env: Record<string, string | undefined>): Promise<string[]> {
  const config = databaseConfig(readEnv(envSchema(databaseEnv), env));
  await using db = openDatabase(config, { service: 'sample', log: quietLog(), registry: new Registry() });
  const single = connectClient(config.sessionUrl, {}).then(async (client) => {
    const answer = await client.query<{ ssl: boolean }>(IS_ENCRYPTED);
    await client.end();
    return answer;
  });
  const answers = [sql.raw<{ ssl: boolean }>(IS_ENCRYPTED).execute(db), single];
  return await Promise.all(
    answers.map((answer) => answer.then(({ rows }) => (rows[0]?.ssl ? 'TLS' : 'plain'), String)),
  );
}

const twice = (outcome: string): unknown[] => [1, 2].map(() => expect.stringContaining(outcome));

test.each<[mode: string, user: string, ca: string | undefined, outcome: string, host?: string]>([
  ['disable', 'only_tls', undefined, 'no pg_hba.conf entry'],
  ['allow', 'postgres', undefined, 'plain'],
  ['allow', 'only_tls', undefined, 'TLS'],
  ['prefer', 'postgres', undefined, 'TLS'],
  ['prefer', 'only_plain', undefined, 'plain'],
  ['prefer', 'postgres', 'other', 'plain'],
  ['require', 'postgres', undefined, 'TLS'],
  ['require', 'only_plain', undefined, 'no pg_hba.conf entry'],
  ['require', 'postgres', 'other', 'self-signed certificate'],
  ['verify-ca', 'postgres', 'server', 'TLS'],
  ['verify-ca', 'postgres', 'other', 'self-signed certificate'],
  ['verify-ca', 'postgres', undefined, 'needs WHOOSH_DATABASE_SSL_CA_FILE'],
  ['verify-full', 'postgres', 'server', 'TLS', 'localhost'],
  ['verify-full', 'postgres', 'server', 'does not match'],
  ['verify-full', 'postgres', undefined, 'self-signed certificate', 'localhost'],
])('sslmode %s as %s with the CA %s gives: %s', async (...[mode, user, ca, outcome, host]) => {
  expect(await outcomes(settings(mode, user, ca, host))).toEqual(twice(outcome));
});

test.each([
  ['prefer', 'plain'],
  ['require', 'does not support SSL'],
])('sslmode %s in the address of a server without TLS gives: %s', async (mode, outcome) => {
  const url = `${inject('postgresUrl')}?sslmode=${mode}`;
  expect(await outcomes({ WHOOSH_DATABASE_URL: url })).toEqual(twice(outcome));
});

test('an address keeps its own sslmode and sslrootcert, and gets the settings otherwise', async () => {
  const env = {
    ...settings('require', 'postgres', 'other'),
    WHOOSH_DATABASE_URL: `${server.url}?sslmode=verify-ca&sslrootcert=${server.dataDir}/server.crt`,
    WHOOSH_DATABASE_SESSION_URL: server.url,
  };
  expect(await outcomes(env)).toEqual(['TLS', expect.stringContaining('self-signed certificate')]);
});

test('the health report counts the connections of other clients', async () => {
  const admin = await connectClient({ reveal: () => server.url }, {});
  resources.defer(() => admin.end());
  await admin.query(`create table schema_migrations as select 1 as version, false as dirty;
    create user limited connection limit 3; grant select on schema_migrations to public`);
  const free = async (user: string) => {
    const config = databaseConfig(readEnv(envSchema(databaseEnv), settings('disable', user)));
    await using db = openDatabase(config, { service: 'sample', log: quietLog(), registry: new Registry() });
    return (await databaseHealth(db)).statistics.server_free_conns;
  };
  // The server allows 300. It reserves three, and the administrator and the report use one each.
  await until(async () => (await free('only_plain')) === 295);
  await until(async () => (await free('limited')) === 2);
  await admin.query('alter database postgres connection limit 2');
  await expect.poll(() => free('only_plain'), { timeout: 10_000 }).toBe(0);
});
