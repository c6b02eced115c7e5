import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { Secret } from '@whoosh/lifecycle/config';
import { cloneDatabase, quietLog, startTcpProxy, type TestDatabase, until } from '@whoosh/testkit';
import pg from 'pg';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { AdvisoryLock, LockConnection } from '../src/index.ts';

const SILENCE_MAX_MS = 1_000;

let database: TestDatabase;

beforeEach(async () => {
  database = await cloneDatabase();
});
afterEach(() => database[Symbol.asyncDispose]());

const newLock = (options: { url?: Secret; name?: string; silenceMaxMs?: number } = {}) =>
  new AdvisoryLock({ url: new Secret(database.url), name: 'sample', log: quietLog(), ...options });

test('one process holds the lock, and the next one gets it when it is released', async () => {
  const first = newLock();
  await using second = newLock();
  expect([await first.tryAcquire(), await second.tryAcquire(), await first.tryAcquire()]).toEqual([
    true,
    false,
    true,
  ]);
  await first[Symbol.asyncDispose]();
  expect(await second.tryAcquire()).toBe(true);
  expect(await first.tryAcquire()).toBe(false);
});

test('locks on one connection are taken one by one, and end together', async () => {
  const connection = new LockConnection({ url: new Secret(database.url), name: 'shared' });
  const shared = ['a', 'b', 'c'].map((name) => new AdvisoryLock({ connection, name }));
  await using b = newLock({ name: 'b' });
  await using c = newLock({ name: 'c' });
  expect(await b.tryAcquire()).toBe(true);
  expect(await Promise.all(shared.map((lock) => lock.tryAcquire()))).toEqual([true, false, true]);
  expect(await c.tryAcquire()).toBe(false);
  await connection[Symbol.asyncDispose]();
  expect(await c.tryAcquire()).toBe(true);
  expect(await shared[0]?.tryAcquire()).toBe(false);
});

test('a holder that lost its connection notices it before the next action', async () => {
  await using first = newLock();
  await using second = newLock();
  expect(await first.tryAcquire()).toBe(true);
  const client = new pg.Client(database.url);
  await client.connect();
  await client.query(
    "select pg_terminate_backend(pid) from pg_stat_activity where application_name = 'lock sample'",
  );
  await client.end();
  expect(await until(() => second.tryAcquire())).toBe(true);
  expect(await first.tryAcquire()).toBe(false);
});

test('a frozen process loses the lock, and knows it when it continues', async () => {
  const script = join(import.meta.dirname, 'lock-holder.ts');
  const holder = spawn(process.execPath, [script, database.url, 'sample', String(SILENCE_MAX_MS)], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  try {
    const answer = async () => String(((await once(holder.stdout, 'data')) as [Buffer])[0]).trim();
    expect(await answer()).toBe('true');
    await using other = newLock();
    expect(await other.tryAcquire()).toBe(false);
    holder.kill('SIGSTOP');
    expect(await until(() => other.tryAcquire())).toBe(true);
    holder.kill('SIGCONT');
    const asked = answer();
    holder.stdin.write('?');
    expect(await asked).toBe('false');
  } finally {
    holder.kill('SIGKILL');
  }
});

test('a process whose machine is lost releases the lock', async () => {
  const url = new URL(database.url);
  await using proxy = await startTcpProxy(Number(url.port));
  url.port = String(proxy.port);
  await using lost = newLock({ url: new Secret(url.href), silenceMaxMs: SILENCE_MAX_MS });
  await using other = newLock();
  expect(await lost.tryAcquire()).toBe(true);
  proxy.forgetConnections();
  expect(await until(() => other.tryAcquire())).toBe(true);
});

test('a holder that is not asked for a while keeps the lock', async () => {
  await using holder = newLock({ silenceMaxMs: 200 });
  await using other = newLock();
  expect(await holder.tryAcquire()).toBe(true);
  for (let look = 0; look < 20; look += 1) {
    expect(await other.tryAcquire()).toBe(false);
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
});

test('nobody holds the lock while the database is unavailable', async () => {
  await using lock = newLock({ url: new Secret('postgres://x@127.0.0.1:1/x') });
  expect(await lock.tryAcquire()).toBe(false);
});

test('concurrent calls share one answer', async () => {
  await using lock = newLock();
  expect(await Promise.all(Array.from({ length: 5 }, () => lock.tryAcquire()))).toEqual(Array(5).fill(true));
});
