import { expect, test } from 'vitest';
import { planOfFile } from '../../../test/server-plans.ts';
import { forwardAlias, hostsAndAliases, placeServers, replaceHosts } from './server-addresses.ts';

function place(keys: object, isFree?: (port: number) => boolean) {
  const services = { db: { server: 'postgres', host: 'postgres' } };
  const { addresses, env } = placeServers(planOfFile({ services, ...keys }), isFree);
  return { ...Object.fromEntries(addresses), env };
}

test.each([
  [
    { A: 'postgres://postgres:postgres@postgres:5432/postgres' },
    { A: 'postgres://postgres:postgres@localhost:{db.port}/postgres' },
  ],
  [
    { A: 'postgresql+asyncpg://a@127.0.0.1/b', B: 'http://localhost/' },
    { A: 'postgresql+asyncpg://a@127.0.0.1:{db.port}/b' },
  ],
  [
    { A: 'jdbc:postgresql://postgres/a', B: 'localhost:54321', C: 'example.com:5432' },
    { A: 'jdbc:postgresql://localhost:{db.port}/a' },
  ],
  [{ A: 'Host=postgres;Port=5432;User=postgres' }, { A: 'Host=localhost;Port={db.port};User=postgres' }],
  [
    { DB_HOST: 'postgres', DB_PORT: '5432', DB_USER: 'postgres', SEED: '5432' },
    { DB_HOST: 'localhost', DB_PORT: '{db.port}' },
  ],
  [{ A: '{db.port}' }, {}],
])('in a shared network, the server moves with %j', (env, changed) => {
  expect(place({ env })).toEqual({ db: { port: 5432, mode: 'moved' }, env: { ...env, ...changed } });
  expect(place({ env }, () => true)).toEqual({ db: { port: 5432, mode: 'own' }, env });
});

test.each([
  {},
  { env: { A: 'localhost:5432', DB_HOST: 'localhost' } },
  { env: { A: 'localhost:5432' }, setup: 'createdb -p5432 a' },
  { env: { A: 'localhost:5432' }, checks: ['A=postgres://localhost/a ./test'] },
])('with %j, the tests need the very port', (keys) => {
  expect(place(keys)).toMatchObject({ db: { mode: 'shared' } });
  expect(place(keys, () => false)).toMatchObject({ db: { mode: 'taken' } });
});

test('a host name is lost when only the files can have it', () => {
  expect(place({})).toHaveProperty('db.lostHost', 'postgres');
  expect(place({ env: { DB_HOST: 'postgres' } })).not.toHaveProperty('db.lostHost');
});

test('of two servers with one port, the second is found by its host name', () => {
  const services = { a: { server: 'redis', host: 'a' }, b: { server: 'redis', host: 'b' } };
  const env = { A: 'redis://a', A_PORT: '6379', B_HOST: 'b', B_PORT: '6379' };
  expect(place({ services, env }, () => true)).toMatchObject({
    a: { mode: 'own' },
    b: { mode: 'moved' },
    env: { ...env, B_PORT: '{b.port}' },
  });
  expect(place({ services }, () => true)).toMatchObject({ b: { mode: 'taken' } });
});

test('in a command, a name changes only where it is a host', () => {
  expect(replaceHosts('psql -h db -U db db && rake db:create && wait-for db:5432', ['db'])).toBe(
    'psql -h localhost -U db db && rake db:create && wait-for localhost:5432',
  );
});

test('an alias gets its name, and its port unless another server has it', () => {
  const db = { server: 'postgres', port: 5433, alias: 'db:5432' };
  const alone = planOfFile({ services: { db } });
  expect([hostsAndAliases(alone), forwardAlias(alone, 'db')]).toEqual([
    ['db'],
    expect.stringContaining('.listen(5432)'),
  ]);
  const both = planOfFile({ services: { db, other: 'postgres' } });
  expect([forwardAlias(both, 'db'), forwardAlias(both, 'other')]).toEqual(['', '']);
});
