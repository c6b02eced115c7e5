/** `make test-servers` starts each kind of server from conda-forge, and builds against libraries from there. */
import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SERVER_KINDS, systemPackage } from '@whoosh/ecosystems/servers';
import { deleteFolder } from '@whoosh/lifecycle';
import { findTestBubblewrap, quietLog } from '@whoosh/testkit';
import { afterAll, describe, expect, test } from 'vitest';
import { Cache } from '../src/cache/cache.ts';
import { noSandbox } from '../src/isolation/isolation.ts';
import { openIsolation } from './open-isolation.ts';
import { LOOPBACK_ADDRESSES, planOfFile } from './server-plans.ts';
import { outputOf, TestRepository } from './test-repository.ts';

const timeoutMs = 5 * 60_000;
const { TEST_SUITE, VERSIONS } = process.env;
const bubblewrap = await findTestBubblewrap();
const shared = await mkdtemp(join(tmpdir(), 'whoosh-servers-'));
const cache = new Cache({ folder: join(shared, 'cache'), isShared: true, mibMax: 10_000, log: quietLog() });
afterAll(() => deleteFolder(shared), timeoutMs);

const LOGIN = { user: `o'b"r\`ien`, password: `p'"\\ $(exit 1) \`x\`; {port} ü`, database: "-sh'op`{data}" };

const psql = (more = '') =>
  `psql -h "$HOST" -p "$PORT" -qAt -c "SET timezone = 'Europe/Berlin'; ${more} SELECT lower('Ü') FROM pg_user WHERE usename = user AND usesuper"`;
const postgres = (more?: string) => ({
  ask: `PGUSER=$U PGPASSWORD=$P PGDATABASE=$D ${psql(more)}`,
  entry: LOGIN,
});
const mysql = {
  ask: `MYSQL_PWD=$P mysql --default-character-set=utf8mb4 -h "$HOST" -P "$PORT" -u "$U" --database="$D" -Ne "CREATE DATABASE a; DROP DATABASE a; SELECT lower('Ü')"`,
  entry: LOGIN,
};
const redis = {
  ask: 'REDISCLI_AUTH=$P redis-cli -h "$HOST" -p "$PORT" --user "$U" --raw echo ü | grep ü',
  entry: { ...LOGIN, database: undefined },
};
const MONGO_CLIENT = `import os, pymongo
e = os.environ
client = pymongo.MongoClient("[::1]" if e["HOST"] == "::1" else e["HOST"], int(e["PORT"]), username=e["U"], password=e["P"])
with client.start_session() as session:
    client[e["D"]].words.insert_one({"word": "ü"})
    print(session.with_transaction(lambda _: client[e["D"]].words.find_one(session=session))["word"])`;
/** Each client prints `ü` after a login. */
const CLIENTS: Record<string, { ask: string; entry: object; setup?: string }> = {
  postgres: postgres(),
  postgis: postgres('CREATE TEMP TABLE a AS SELECT ST_Transform(ST_Point(1, 2, 4326), 3857);'),
  pgvector: postgres('CREATE EXTENSION vector; DROP EXTENSION vector;'),
  mysql,
  mariadb: mysql,
  redis,
  valkey: redis,
  mongodb: {
    ask: `python3 -c '${MONGO_CLIENT}'`,
    entry: { ...LOGIN, replica_set: 'rs0' },
    setup: 'python3 -m pip install pymongo==4.10.1',
  },
};
const POSTGRES_DATA = {
  setup: `psql -c 'CREATE ROLE reader; CREATE UNLOGGED TABLE a (id serial); CREATE SEQUENCE s' -c "INSERT INTO a VALUES (nextval('s'))"`,
  change: `createdb added && psql -c 'DROP ROLE reader; CREATE ROLE added; INSERT INTO a VALUES (5)'`,
  read: `psql -Atc "SELECT sum(id), nextval('s') FROM a"`,
  expected: '1|2',
  connect: `(echo 'SELECT 1;'; sleep 600) | psql`,
  obstacles: [`psql -c 'ALTER SYSTEM SET max_connections = 50'`],
};
const REDIS_DATA = {
  setup: 'redis-cli -n 3 set a 1 && redis-cli acl setuser reader',
  change: 'redis-cli set added 1 && redis-cli acl deluser reader && redis-cli save',
  read: 'redis-cli -n 3 incr a && redis-cli exists added && redis-cli acl users | grep reader',
  expected: '2\n0\nreader',
  connect: 'redis-cli subscribe news',
  obstacles: ['setex brief 600 1', 'script load "return 1"', `acl setuser "o'brien"`].map(
    (line) => `redis-cli ${line}`,
  ),
};
/** `make test` starts only the smallest server. */
const isQuick = TEST_SUITE === 'quick';
const servers = SERVER_KINDS.filter(({ names }) => !isQuick || names[0] === 'redis').flatMap(
  ({ names: [name], versions, defaultVersion, port }) =>
    (VERSIONS === 'all' ? versions : [defaultVersion]).map(
      (version) => [`${name}:${version}`, name, port] as const,
    ),
);

describe.runIf(bubblewrap).each(['in the sandbox', 'without a sandbox'])('%s', (place) => {
  const isConfined = place === 'in the sandbox';
  const open = async () => (isConfined ? await openIsolation(bubblewrap, shared) : noSandbox());

  test.each(servers)(
    '%s starts, and checks a login that has special characters',
    async (server, name, port) => {
      const { ask, entry, setup } = CLIENTS[name]!;
      const env = { HOST: 'db', PORT: port, U: LOGIN.user, P: LOGIN.password, D: LOGIN.database };
      await using isolation = await open();
      await using repository = await TestRepository.create(
        planOfFile({ services: { db: { server, host: 'db', ...entry } }, env, setup }),
        {},
        isolation,
      );
      const workspace = await repository.open({ cache, timeoutMs });
      const { HOST, PORT, NO_PROXY = '' } = workspace.variables;
      expect(workspace.steps.filter(({ status }) => status === 'failed')).toEqual([]);
      expect([HOST === 'db', PORT === String(port), NO_PROXY.endsWith(',db')]).toEqual([
        isConfined,
        isConfined,
        isConfined,
      ]);
      for (const host of [HOST, 'localhost', ...LOOPBACK_ADDRESSES])
        expect(await outputOf(workspace, `HOST=${host}; ${ask}`)).toBe('ü');
      expect((await workspace.run('login', `P=wrong; ${ask}`)).output).toMatch(
        /authentication failed|access denied|WRONGPASS/i,
      );
    },
  );

  test.each(servers.filter(([, name]) => /^(?:post|pg|redis|valkey)/.test(name)))(
    '%s returns to its saved data, and saves nothing that a restart would change',
    async (server, name, port) => {
      const { setup, change, read, expected, connect, obstacles } =
        port === 5432 ? POSTGRES_DATA : REDIS_DATA;
      const services = { db: { server, ...CLIENTS[name]!.entry, user: 'app' } };
      const env = { PORT: port, REDISCLI_AUTH: LOGIN.password };
      await using isolation = await open();
      await using repository = await TestRepository.create(
        planOfFile({ services, env, setup }),
        {},
        isolation,
      );
      const workspace = await repository.open({ cache, timeoutMs });
      const restore = await workspace.saveData();
      for (let run = 0; run < 3; run += 1) {
        expect(await outputOf(workspace, read)).toBe(expected);
        await outputOf(workspace, change);
        expect(await restore?.()).toBe(true);
      }

      await using _client = workspace.start(`${connect} >connected`, {});
      await outputOf(workspace, 'until [ -s connected ]; do sleep 0.1; done');
      expect(await workspace.saveData()).toBeUndefined();
      for (const obstacle of obstacles) {
        expect(await restore?.()).toBe(true);
        await outputOf(workspace, obstacle);
        expect(await workspace.saveData()).toBeUndefined();
        expect(await outputOf(workspace, read)).toBe(expected);
      }

      await outputOf(workspace, 'rm -r ~/.whoosh/services/.saved-db');
      expect(await restore?.()).toBe(false);
    },
  );

  if (isQuick) return;
  test('libraries are found by pkg-config, the compiler and the loader', async () => {
    // Without their probes, they are installed also where the machine has them.
    const tools = ['default-libmysqlclient-dev', 'libcurl4-openssl-dev', 'libmagic1'].map(
      (name) => systemPackage(name)?.[0]?.spec,
    );
    const setup =
      'python3 -m pip install --no-binary mysqlclient,pycurl mysqlclient==2.2.7 pycurl==7.45.6 python-magic==0.4.27';
    await using isolation = await open();
    await using repository = await TestRepository.create(planOfFile({ tools, setup }), {}, isolation);
    const workspace = await repository.open({ cache, timeoutMs });
    const program =
      'import ssl, MySQLdb, pycurl, magic; print(magic.from_buffer("%PDF-1.4"), open("/proc/self/maps").read())';
    const output = await outputOf(
      workspace,
      `git status && python3 -c '${program}' | grep -E 'PDF|r-xp.*/lib(mysql|curl|magic)'`,
    );
    expect(output).toContain('PDF document');
    for (const name of ['mysqlclient', 'curl', 'magic'])
      expect(output).toContain(`${workspace.readableFolders[0]}/lib/lib${name}.so`);
  });
});
