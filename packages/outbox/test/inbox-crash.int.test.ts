import { type ChildProcess, fork } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { transaction } from '@whoosh/db';
import { bundledProgram, INHERITED_VARIABLES, until } from '@whoosh/testkit';
import { sql } from 'kysely';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { ensureInboxConsumer, READER_GROUP } from '../src/inbox/inbox-consumer.ts';
import { inboxEvent, type InboxMessage, LeaseLostError } from '../src/index.ts';
import { InboxEnvironment, TASKS } from './inbox-environment.ts';

const PROCESS = await bundledProgram(fileURLToPath(new URL('./inbox-process.ts', import.meta.url)));

let environment: InboxEnvironment;
const children = new Set<ChildProcess>();
beforeEach(async () => {
  environment = await InboxEnvironment.start();
  await sql`create table effects (position bigserial, entity text, title text)`.execute(environment.db);
});
afterEach(async () => {
  await Promise.all([...children].map((child) => kill(child, 'SIGKILL')));
  await environment[Symbol.asyncDispose]();
});

async function start(): Promise<ChildProcess> {
  const env = {
    ...INHERITED_VARIABLES,
    DATABASE_URL: environment.databaseUrl,
    NATS_URL: environment.nats.url,
  };
  const child = fork(PROCESS, { env, execArgv: [] });
  children.add(child);
  await once(child, 'message');
  return child;
}

async function kill(child: ChildProcess, signal: NodeJS.Signals): Promise<unknown> {
  children.delete(child);
  if (child.exitCode !== null || child.signalCode !== null) return undefined;
  const exited = once(child, 'exit');
  child.kill(signal);
  return await exited;
}

async function effects(): Promise<{ entity: string; title: string }[]> {
  const { rows } = await sql<{ entity: string; title: string }>`
    select entity, title from effects order by position`.execute(environment.db);
  return rows;
}

const ENTITIES = Array.from({ length: 30 }, () => randomUUID());
const titles = (count: number) => Array.from({ length: count }, (_, at) => `change ${at}`);

async function expectEachOnceInOrder(count: number): Promise<void> {
  const all = await effects();
  for (const entity of ENTITIES) {
    expect(all.filter((effect) => effect.entity === entity).map(({ title }) => title)).toEqual(titles(count));
  }
}

describe('a process that is killed', () => {
  test('at any moment: each effect happens once and in order', { timeout: 240_000 }, async () => {
    const rounds = 6;
    let running = [await start(), await start()];
    for (const [round, title] of titles(rounds * 5).entries()) {
      await Promise.all(ENTITIES.map((id) => environment.publish(id, title)));
      if (round % 5 !== 2) continue;
      // The victims are in the middle of reading, storing, acknowledging and handling.
      const [victim, ...others] = running;
      if (victim) await kill(victim, 'SIGKILL');
      running = [...others, await start()];
    }
    await until(async () => (await effects()).length >= ENTITIES.length * rounds * 5, { timeoutMs: 120_000 });
    await until(async () => (await environment.openMessages()) === 0);
    await expectEachOnceInOrder(rounds * 5);
  });

  test('by SIGTERM gives its entities and its place as reader back at once', async () => {
    const [first, second] = [await start(), await start()];
    for (const title of titles(3)) await Promise.all(ENTITIES.map((id) => environment.publish(id, title)));
    expect(await kill(first, 'SIGTERM')).toEqual([0, null]);
    const { rows: owners } = await sql`
      select distinct owner from composer_inbox_entities where owner is not null`.execute(environment.db);
    expect(owners.length).toBeLessThanOrEqual(1);
    await Promise.all(ENTITIES.map((id) => environment.publish(id, 'change 3')));
    await until(async () => (await effects()).length === ENTITIES.length * 4);
    await expectEachOnceInOrder(4);
    expect(await kill(second, 'SIGTERM')).toEqual([0, null]);
  });
});

test('a handler that has lost its lease changes nothing', async () => {
  const [id] = ENTITIES;
  const { promise: released, resolve: release } = Promise.withResolvers<void>();
  const results: string[] = [];
  const handlerOf = (name: string, before: () => Promise<void>) => async (message: InboxMessage) => {
    await before();
    try {
      await transaction(environment.db, async (trx) => {
        await sql`insert into effects (entity, title) values (${message.entity}, ${name})`.execute(trx);
        await message.lease.complete(trx);
      });
      message.lease.committed();
      results.push(name);
    } catch (error) {
      results.push(`${name}: ${(error as Error).name}`);
      throw error;
    }
  };
  let hasBegun = false;
  // With a free worker, it could take the entity again itself.
  await using _slow = await environment.replica(
    handlerOf('slow', () => {
      hasBegun = true;
      return released;
    }),
    { concurrency: 1 },
  );
  await environment.publish(id ?? '', 'x');
  await until(() => hasBegun);
  // As if the first process had been frozen for longer than its lease.
  await sql`update composer_inbox_entities set owner = 'frozen', next_at = now()`.execute(environment.db);
  await using _quick = await environment.replica(handlerOf('quick', () => Promise.resolve()));
  await until(() => results.length === 1);
  release();
  await until(() => results.length === 2);
  expect(results).toEqual(['quick', `slow: ${LeaseLostError.name}`]);
  expect((await effects()).map(({ title }) => title)).toEqual(['quick']);
});

test('a message that NATS delivers again is stored once', async () => {
  const [id = ''] = ENTITIES;
  const handled: string[] = [];
  await using _replica = await environment.replica((message) =>
    Promise.resolve(void handled.push(message.eventId)),
  );
  await environment.publish(id, 'x');
  await until(() => handled.length === 1);
  // A crash after the commit and before the acknowledgement looks like this to the reader.
  await environment.bus.jsm.consumers.delete(TASKS.stream, TASKS.name);
  await environment.publish(id, 'y');
  await until(() => handled.length === 2, { timeoutMs: 60_000 });
  await until(async () => (await environment.openMessages()) === 0);
  expect(new Set(handled).size).toBe(2);
});

test('a new reader waits for messages that the former one received and did not store', async () => {
  const [id = ''] = ENTITIES;
  const { js, jsm } = environment.bus;
  await ensureInboxConsumer(jsm, TASKS);
  const former = await js.consumers.get(TASKS.stream, TASKS.name);
  await environment.publish(id, 'older');
  const received = await former.fetch({ group: READER_GROUP, max_messages: 1 });
  expect(await Array.fromAsync(received)).toHaveLength(1);
  await jsm.consumers.unpin(TASKS.stream, TASKS.name, READER_GROUP);
  await environment.publish(id, 'newer');
  const handled: unknown[] = [];
  await using _replica = await environment.replica((message) =>
    Promise.resolve(void handled.push(inboxEvent(message).data)),
  );
  await until(() => handled.length === 2);
  expect(handled).toMatchObject([{ title: 'older' }, { title: 'newer' }]);
});

test('a process continues when NATS loses the consumer while a message is stored', async () => {
  const [id = ''] = ENTITIES;
  const { bus, db } = environment;
  const child = await start();
  await db.transaction().execute(async (trx) => {
    await sql`lock table composer_inbox in share mode`.execute(trx);
    await environment.publish(id, 'x');
    const waiting = sql`select from pg_stat_activity where datname = current_database()
      and wait_event_type = 'Lock' and query like '%insert into%'`;
    await until(async () => (await waiting.execute(db)).rows.length > 0);
    await bus.jsm.consumers.delete(TASKS.stream, TASKS.name);
    // The reader notices the loss while it still waits for the database.
    await sql`select pg_sleep(1)`.execute(trx);
  });
  await environment.publish(id, 'y');
  await until(async () => child.exitCode !== null || (await effects()).length === 2, { timeoutMs: 60_000 });
  expect(child.exitCode).toBeNull();
});
