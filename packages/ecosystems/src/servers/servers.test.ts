import { expect, test } from 'vitest';
import { chooseServer, libraryActivation, serverOfContainer, systemPackage } from './index.ts';

const POSTGRES = { user: 'postgres', database: 'postgres', port: 5432 };

test.each<[string, Record<string, string>, string, object | undefined]>([
  [
    'postgres',
    { POSTGRES_USER: 'app', POSTGRES_PASSWORD: 'pw' },
    '',
    { server: 'postgres', user: 'app', password: 'pw', database: 'app', port: 5432 },
  ],
  [
    'mirror.example.com:5000/library/postgres:16.2-alpine@sha256:ab',
    {},
    '-c port=5433',
    { ...POSTGRES, server: 'postgres:16.2', port: 5433 },
  ],
  [
    'bitnami/postgresql:15',
    { POSTGRESQL_DATABASE: 'shop' },
    '',
    { ...POSTGRES, server: 'postgres:15', database: 'shop' },
  ],
  ['postgis/postgis:16-3.4', {}, '', { ...POSTGRES, server: 'postgis:16' }],
  ['pgvector/pgvector:0.8.0-pg17', {}, '', { ...POSTGRES, server: 'pgvector:17' }],
  [
    'mysql:8',
    { MYSQL_ROOT_PASSWORD: 'r', MYSQL_USER: 'u', MYSQL_PASSWORD: 'p' },
    '',
    { server: 'mysql:8', user: 'u', password: 'p', root_password: 'r', port: 3306 },
  ],
  [
    'mariadb:lts',
    { MARIADB_ROOT_PASSWORD: 'r' },
    '',
    { server: 'mariadb', user: 'root', password: 'r', port: 3306 },
  ],
  ['redis:alpine', { REDIS_PASSWORD: 'unused' }, '', { server: 'redis', port: 6379 }],
  ['bitnami/redis', { REDIS_PASSWORD: 'p' }, '', { server: 'redis', password: 'p', port: 6379 }],
  ['valkey/valkey', {}, '--requirepass "a b"', { server: 'valkey', password: 'a b', port: 6379 }],
  [
    'redis',
    { P: 'p' },
    `sh -c 'redis-server --requirepass "$P"'`,
    { server: 'redis', password: 'p', port: 6379 },
  ],
  [
    'mongo:7',
    { MONGO_INITDB_ROOT_USERNAME: 'u' },
    '--replSet=rs0',
    { server: 'mongodb:7', user: 'u', replica_set: 'rs0', port: 27_017 },
  ],
  ['mongo-express', {}, '', undefined],
  ['postgres', { POSTGRES_DB: 'a\nb' }, '', undefined],
])('the image %s with %j and the command %j is read', (image, env, command, server) => {
  expect(serverOfContainer({ image, env, command })).toStrictEqual(server);
});

test.each([
  ['postgres:16.2', 'PostgreSQL 16'],
  ['redis:7-alpine', 'Redis 7.4'],
  ['mysql:5.7', 'MySQL 8.0, the nearest to 5.7 that WHOOSH can install'],
  ['postgres:99', 'PostgreSQL 18, the nearest to 99 that WHOOSH can install'],
  ['mariadb:11', 'MySQL 8.0 in place of MariaDB, which conda-forge lacks'],
  ['postgres:new', undefined],
])('%s is %s', (server, description) => {
  expect(chooseServer(server)?.description).toBe(description);
});

test.each([
  ['libpq-dev', ['libpq', 'c-compiler', 'pkg-config']],
  ['libmagic1:amd64=1.0', ['libmagic']],
  ['libpango-1.0-0', ['pango']],
  ['postgresql-client-16', ['postgresql']],
  ['python3.12-dev', []],
  ['libpqxx-dev', undefined],
])('the package %s of Debian needs %j', (name, specs) => {
  expect(systemPackage(name)?.map(({ spec }) => spec)).toEqual(specs);
});

test('tools without a library change no search path', () => {
  expect(libraryActivation(['python', 'jq'])).toBe('');
});
