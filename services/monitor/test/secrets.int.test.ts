import { Secret } from '@whoosh/lifecycle/config';
import { type Principal, repositories, secrets as contract } from '@whoosh/contracts';
import { until } from '@whoosh/testkit';
import { openTestDatabase } from '@whoosh/outbox/testing';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { SecretStore } from '../src/repositories/secrets/store.ts';
import { SECRET_KEY } from './monitor-options.ts';
import { type IntakeEnvironment, openIntakeEnvironment } from './running-monitor.ts';

const principal: Principal = { kind: 'user', id: 'ada', role: 'admin' };
const VALUE = 'npm_0123456789abcdef\nü';

let environment: IntakeEnvironment;
let db: ReturnType<typeof openTestDatabase>;
let monitor: AsyncDisposable;
let id: string;

beforeAll(async () => {
  environment = await openIntakeEnvironment();
  db = openTestDatabase(environment.databaseUrl, 'monitor');
  await using _adding = await environment.startMonitor();
  id = await environment.addRepository();
});
afterAll(async () => {
  await db.destroy();
  await environment[Symbol.asyncDispose]();
});
beforeEach(async () => {
  await environment.sql.query('delete from repository_secrets');
  monitor = await environment.startMonitor();
});
afterEach(() => monitor[Symbol.asyncDispose]());

const set = (name: string, value = VALUE) =>
  environment.bus.call(contract.setSecret, { id, name, value }, { principal, idempotencyKey: name });
const remove = (name: string) => environment.bus.call(contract.deleteSecret, { id, name }, { principal });
const list = () => environment.bus.call(contract.listSecrets, { id });
const read = async (key = SECRET_KEY, repositoryId = id) => {
  const { values, ...rest } = await new SecretStore(db, [new Secret(key)]).read(repositoryId);
  return { ...rest, values: Object.fromEntries([...values].map(([name, value]) => [name, value.reveal()])) };
};
const restart = async (...secretKeys: readonly string[]) => {
  await monitor[Symbol.asyncDispose]();
  monitor = await environment.startMonitor({ secretKeys });
};

test('a secret is stored, replaced and deleted, and each change has a later time', async () => {
  const first = await set('NPM_TOKEN', 'the first value');
  const second = await set('NPM_TOKEN');
  expect(second.created_at).toBe(first.created_at);
  expect(await list()).toEqual({ items: [second], change_problem: null });
  const changedAt = Date.parse(second.changed_at);
  expect(await read()).toEqual({ values: { NPM_TOKEN: VALUE }, unreadable: [], changedAt });

  await expect(remove('OTHER')).rejects.toMatchObject({ code: 'not_found' });
  expect((await read()).changedAt).toBe(changedAt);
  await remove('NPM_TOKEN');
  expect((await read()).values).toEqual({});
  expect((await read()).changedAt).toBeGreaterThan(changedAt);
});

test('no reply, event or table has the value', async () => {
  const replies = [await set('NPM_TOKEN'), await list(), environment.events];
  const { rows } = await environment.sql.query<{ data: string }>(
    `select query_to_xml(format('select t::text from %I t', tablename), false, true, '')::text as data
       from pg_tables where schemaname = 'public'`,
  );
  const everything = JSON.stringify([replies, rows]);
  expect(JSON.stringify(rows)).toContain('NPM_TOKEN');
  expect(everything).not.toContain('npm_0123');
  expect(everything).not.toContain(Buffer.from('npm_0123').toString('hex'));
  expect((await environment.sql.query('select from monitor_processed')).rowCount).toBe(0);
});

test('a value that is copied to another name or repository does not open', async () => {
  await environment.forge.createRepository('acme/other');
  await environment.admin.addCollaborator('acme/other', 'whoosh', 'write');
  const other = await environment.addRepository('acme/other');
  await set('NPM_TOKEN');
  const copy = `insert into repository_secrets select $1, $2, sealed, created_at, changed_at from repository_secrets limit 1`;
  await environment.sql.query(copy, [id, 'COPY']);
  await environment.sql.query(copy, [other, 'NPM_TOKEN']);
  expect(await read()).toMatchObject({ values: { NPM_TOKEN: VALUE }, unreadable: ['COPY'] });
  expect(await read(SECRET_KEY, other)).toEqual({ values: {}, unreadable: ['NPM_TOKEN'], changedAt: null });
});

test('secrets outlive the change of the key; with another key or none, the list says so', async () => {
  const stored = await set('NPM_TOKEN');
  const next = `${SECRET_KEY}, the next one`;
  await restart(next, SECRET_KEY);
  await until(async () => (await read(next)).values['NPM_TOKEN'] === VALUE, { describe: 'encrypted again' });
  expect((await list()).items).toEqual([stored]);

  await restart(SECRET_KEY);
  expect((await list()).items).toEqual([{ ...stored, is_readable: false }]);
  await restart();
  expect((await list()).change_problem).toContain('WHOOSH_SECRET_KEY_FILE');
  await expect(set('OTHER')).rejects.toMatchObject({ code: 'failed_precondition' });
  await remove('NPM_TOKEN');
});

test('bad names and values are rejected, and the number of secrets has a limit', async () => {
  for (const [name, value] of [
    ['1A', VALUE],
    ['A=B', VALUE],
    ['A', ' \n'],
    ['A', 'a\0b'],
    ['A', 'ü'.repeat(contract.SECRET_BYTES_MAX / 2 + 1)],
  ] as const) {
    await expect(set(name, value)).rejects.toMatchObject({ code: 'invalid_argument' });
  }
  const names = Array.from({ length: contract.SECRETS_MAX + 3 }, (_, index) => `S${index}`);
  await Promise.allSettled(names.map((name) => set(name)));
  const { items } = await list();
  expect(items).toHaveLength(contract.SECRETS_MAX);
  await expect(set('MORE')).rejects.toThrow('A repository can have 50 secrets.');
  await set(items[0]?.name ?? '', 'replacing works at the limit');
});

test('the removal of a repository deletes its secrets', async () => {
  await set('NPM_TOKEN');
  await environment.bus.call(repositories.removeRepository, { id }, { principal });
  expect((await environment.sql.query('select from repository_secrets')).rowCount).toBe(0);
  await expect(set('NPM_TOKEN')).rejects.toMatchObject({ code: 'not_found' });
  await expect(list()).rejects.toMatchObject({ code: 'not_found' });
  expect(await environment.addRepository()).toBe(id);
  expect((await list()).items).toEqual([]);
});
