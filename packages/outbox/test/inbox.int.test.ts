import { randomUUID } from 'node:crypto';
import { setTimeout as wait } from 'node:timers/promises';
import { listDeadLetters, replayDeadLetter } from '@whoosh/bus';
import { type DataOf, type tasks } from '@whoosh/contracts';
import { until } from '@whoosh/testkit';
import { sql } from 'kysely';
import { describe, expect, test } from 'vitest';
import { InboxStore } from '../src/inbox/inbox-store.ts';
import { inboxEvent, type InboxMessage } from '../src/index.ts';
import { InboxEnvironment, TASKS } from './inbox-environment.ts';

const titleOf = (message: InboxMessage) =>
  (inboxEvent(message).data as DataOf<typeof tasks.taskChanged>).title;

describe('the inbox', () => {
  test('handles the messages of an entity in order, by two replicas, each once', async () => {
    await using environment = await InboxEnvironment.start();
    const handled = new Map<string, string[]>();
    const handler = async (message: InboxMessage) => {
      await wait(Math.random() * 3);
      handled.set(message.entity, [...(handled.get(message.entity) ?? []), titleOf(message)]);
    };
    await using _first = await environment.replica(handler);
    await using _second = await environment.replica(handler);
    const ids = Array.from({ length: 20 }, () => randomUUID());
    const titles = Array.from({ length: 10 }, (_, at) => `change ${at}`);
    for (const title of titles) await Promise.all(ids.map((id) => environment.publish(id, title)));
    await until(() => [...handled.values()].flat().length >= 200);
    await until(async () => (await environment.openMessages()) === 0);
    expect([...handled.keys()].toSorted()).toEqual(ids.toSorted());
    for (const id of ids) expect(handled.get(id)).toEqual(titles);
    await until(
      async () =>
        (await environment.db.selectFrom('composer_inbox_entities').selectAll().execute()).length === 0,
    );
  });

  test('an entity that fails does not stop the others, becomes a dead letter, and can be replayed', async () => {
    await using environment = await InboxEnvironment.start();
    const handled: string[] = [];
    let isRepaired = false;
    const [bad, good] = [randomUUID(), randomUUID()];
    await using replica = await environment.replica((message) => {
      if (message.entity === bad && !isRepaired) throw new TypeError('the object is odd');
      handled.push(message.entity);
      return Promise.resolve();
    });
    await environment.publish(bad, 'odd');
    await until(async () => (await replica.inbox.health()).failing.length === 1);
    expect((await replica.inbox.health()).failing).toMatchObject([
      { consumer: 'composer-tasks', entity: bad, failure: 'invalid', error: 'TypeError: the object is odd' },
    ]);
    await environment.publish(good, 'fine');
    await until(() => handled.includes(good));
    const { letters } = await until(async () => {
      const page = await listDeadLetters(environment.bus.jsm, { limit: 10 });
      return page.letters.length > 0 && page;
    });
    expect(letters).toMatchObject([
      { consumer: 'composer-tasks', attempts: 8, reason: 'TypeError: the object is odd' },
    ]);
    expect(handled).toEqual([good]);
    isRepaired = true;
    await replayDeadLetter(environment.bus, letters[0]?.id ?? 0);
    await until(() => handled.includes(bad));
  });

  test('pauses while a dependency is unavailable, counts no attempt, and goes on', async () => {
    await using environment = await InboxEnvironment.start();
    let isUnavailable = true;
    let calls = 0;
    const handled = new Set<string>();
    await using replica = await environment.replica((message) => {
      calls += 1;
      if (isUnavailable) throw Object.assign(new Error('refused'), { code: 'ECONNREFUSED' });
      handled.add(message.entity);
      return Promise.resolve();
    });
    const ids = Array.from({ length: 30 }, () => randomUUID());
    for (const id of ids) await environment.publish(id, 'waits');
    await until(async () => (await replica.inbox.health()).paused.length === 1);
    await until(() => calls > 9);
    expect((await replica.inbox.health()).failing).toEqual([]);
    isUnavailable = false;
    await until(() => handled.size === ids.length);
    await until(async () => !(await replica.inbox.health()).isDegraded);
    expect((await listDeadLetters(environment.bus.jsm, { limit: 10 })).letters).toEqual([]);
  });
});

test('an event that the consumer ignores is acknowledged, and neither stored nor handled', async () => {
  await using environment = await InboxEnvironment.start();
  const handled: string[] = [];
  await using _replica = await environment.replica(async (message) => void handled.push(titleOf(message)), {
    ignores: ({ data }) => (data as tasks.TaskView).title === 'ignored',
  });
  const id = randomUUID();
  for (const title of ['ignored', 'wanted', 'ignored']) await environment.publish(id, title);
  await until(async () => {
    const { ack_floor: floor } = await environment.bus.jsm.consumers.info(TASKS.stream, TASKS.name);
    return floor.stream_seq === 3 && handled.length > 0;
  });
  expect(await environment.db.selectFrom('composer_inbox').select('position').execute()).toHaveLength(1);
  expect(handled).toEqual(['wanted']);
});

test('a worker keeps its entity when the next message is committed while it completes the last one', async () => {
  await using environment = await InboxEnvironment.start();
  const { db } = environment;
  const options = { service: 'composer', owner: 'me', version: 'v' } as const;
  const store = new InboxStore({ db, ...options });
  const message = (messageId: string) => [
    { messageId, entity: 'e', subject: 's', headers: {}, body: Buffer.from('x') },
  ];
  const [first] = (await store.append('c', message('1'), ['e'])).claimed.get('e') ?? [];
  if (first === undefined) throw new Error('the entity was not claimed');
  const [isReleased] = await db.transaction().execute(async (trx) => {
    await new InboxStore({ db: trx, ...options }).append('c', message('2'), ['e']);
    const completing = store.complete('c', first);
    const waiting = sql`select from pg_stat_activity where datname = current_database() and wait_event_type = 'Lock'`;
    await until(async () => (await waiting.execute(db)).rows.length > 0);
    return [completing];
  });
  expect(await isReleased).toBe(false);
  expect(await store.next('c', 'e')).toMatchObject([{ messageId: '2' }]);
});

test('the stream keeps what the inbox has no space for', async () => {
  await using environment = await InboxEnvironment.start();
  const { promise: released, resolve: release } = Promise.withResolvers<void>();
  const handled: string[] = [];
  const handler = async (message: InboxMessage) => {
    await released;
    handled.push(message.entity);
  };
  const ids = Array.from({ length: 2_000 }, () => randomUUID());
  for (let at = 0; at < ids.length; at += 100) {
    await Promise.all(ids.slice(at, at + 100).map((id) => environment.publish(id, 'x')));
  }
  await using replica = await environment.replica(handler, { openMax: 100 });
  await until(async () => (await replica.inbox.health()).full.length === 1);
  const [health, open] = [await replica.inbox.health(), await environment.openMessages()];
  const { num_pending: unread, num_ack_pending: unstored } = await environment.bus.jsm.consumers.info(
    TASKS.stream,
    TASKS.name,
  );
  release();
  expect(health).toMatchObject({ isDegraded: true, full: [TASKS.name] });
  expect(open).toBeLessThan(ids.length);
  expect(unread + unstored).toBe(ids.length - open);
  await until(() => handled.length === ids.length, { timeoutMs: 90_000 });
  expect(new Set(handled).size).toBe(ids.length);
});
