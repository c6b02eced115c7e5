import { randomUUID } from 'node:crypto';
import { getDeadLetter } from '@whoosh/bus';
import { CallError } from '@whoosh/contracts';
import { transaction } from '@whoosh/db';
import { Registry } from '@whoosh/lifecycle/telemetry';
import { until } from '@whoosh/testkit';
import { sql } from 'kysely';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { OutboxEnvironment } from './outbox-environment.ts';

let environment: OutboxEnvironment;
beforeEach(async () => {
  environment = await OutboxEnvironment.start();
});
afterEach(async () => {
  await environment[Symbol.asyncDispose]();
});

const allPublished = () => until(async () => (await environment.unpublished()) === 0, { timeoutMs: 30_000 });
const range = (count: number) => Array.from({ length: count }, (_, at) => at + 1);

test('publishes more than one batch in the order of each entity, and counts it', async () => {
  const ids = [randomUUID(), randomUUID(), randomUUID()];
  for (const revision of range(12)) for (const id of ids) await environment.change(id, revision);
  const registry = new Registry();
  await using working = environment.relay(registry);
  await allPublished();
  const events = await environment.published();
  for (const id of ids) {
    expect(events.filter(({ subject }) => subject === id).map(({ revision }) => revision)).toEqual(range(12));
  }
  expect(await registry.metrics()).toContain('outbox_published_total{outcome="stored"} 36');
  await until(() => working.relay.lagSeconds() === 0);
});

test('an event that fails is not overtaken by a later one of its entity', async () => {
  const id = randomUUID();
  for (const revision of range(2)) await environment.change(id, revision);
  vi.spyOn(environment.bus, 'publishToStream').mockRejectedValueOnce(
    new CallError('unavailable', 'No stream.'),
  );
  await using _working = environment.relay();
  await allPublished();
  expect((await environment.published()).map(({ revision }) => revision)).toEqual([1, 2]);
});

test('publishes new rows after their commit', async () => {
  await using _working = environment.relay();
  for (const revision of range(5)) {
    await environment.change(randomUUID(), revision);
    await allPublished();
  }
  expect(await environment.published()).toHaveLength(5);
});

test('does not publish what a transaction rolled back', async () => {
  await using _working = environment.relay();
  const failing = transaction(environment.db, async (trx) => {
    await environment.record(trx, randomUUID(), 1);
    throw new Error('no');
  });
  await expect(failing).rejects.toThrow('no');
  const id = await environment.change(randomUUID(), 1);
  await allPublished();
  expect((await environment.published()).map((event) => event.id)).toEqual([id]);
});

/** Rows can be read and published, but not marked, as when the database fails in between. */
async function rejectMarks(): Promise<() => Promise<void>> {
  await sql`create function reject() returns trigger language plpgsql as $$ begin raise 'unavailable'; end $$`.execute(
    environment.db,
  );
  await sql`create trigger reject before update on monitor_outbox for each row execute function reject()`.execute(
    environment.db,
  );
  return async () => {
    await sql`drop trigger reject on monitor_outbox`.execute(environment.db);
  };
}

test('a crash between publishing and marking leaves each event in the stream once', async () => {
  const ids = [await environment.change(randomUUID(), 1), await environment.change(randomUUID(), 1)];
  const allow = await rejectMarks();
  const first = environment.relay();
  await until(async () => (await environment.published()).length === 2);
  await first[Symbol.asyncDispose]();
  await allow();
  const registry = new Registry();
  await using _working = environment.relay(registry);
  await allPublished();
  expect((await environment.published()).map(({ id }) => id)).toEqual(ids);
  expect(await registry.metrics()).toContain('outbox_published_total{outcome="duplicate"} 2');
});

test('publishes each event once, however long the rows cannot be marked', async () => {
  const ids = [await environment.change(randomUUID(), 1), await environment.change(randomUUID(), 1)];
  const allow = await rejectMarks();
  const registry = new Registry();
  await using _working = environment.relay(registry);
  await until(async () => (await environment.published()).length === 2);
  await allow();
  ids.push(await environment.change(randomUUID(), 1));
  await allPublished();
  expect((await environment.published()).map(({ id }) => id)).toEqual(ids);
  expect(await registry.metrics()).toContain('outbox_published_total{outcome="stored"} 3');
  expect(await registry.metrics()).toContain('outcome="duplicate"} 0');
});

test('deletes all events that were published long ago', async () => {
  await sql`
    insert into monitor_outbox (id, subject, body, life_id, published_at)
    select gen_random_uuid(), 'x', '{}', 'x', now() - interval '8 days' from generate_series(1, 12000)`.execute(
    environment.db,
  );
  await using _working = environment.relay();
  await until(async () => {
    const left = await environment.db.selectFrom('monitor_outbox').select('id').limit(1).execute();
    return left.length === 0;
  });
});

test('one of two relays publishes, and the other takes over', async () => {
  const registries = [new Registry(), new Registry()];
  const relays = registries.map((registry) => environment.relay(registry));
  const stored = async (registry: Registry) =>
    Number(/outbox_published_total\{outcome="stored"\} (\d+)/.exec(await registry.metrics())?.[1] ?? 0);
  for (const revision of range(10)) await environment.change(randomUUID(), revision);
  await allPublished();
  const counts = await Promise.all(registries.map(stored));
  expect(counts.toSorted((a, b) => a - b)).toEqual([0, 10]);
  const active = counts.indexOf(10);
  await relays[active]?.[Symbol.asyncDispose]();
  for (const revision of range(5)) await environment.change(randomUUID(), revision);
  await allPublished();
  await relays[1 - active]?.[Symbol.asyncDispose]();
  expect(await stored(registries[1 - active] as Registry)).toBe(5);
  expect(await environment.published()).toHaveLength(15);
});

test('a row that is too large becomes a dead letter, and the relay continues', async () => {
  const before = await environment.change(randomUUID(), 1);
  const huge = await environment.change(randomUUID(), 1);
  // The writer rejects such an event. An earlier version can have stored one.
  await sql`update monitor_outbox set body = jsonb_set(body, '{data,body_excerpt}', to_jsonb(repeat('x', 4500000))) where id = ${huge}`.execute(
    environment.db,
  );
  const after = await environment.change(randomUUID(), 1);
  await using _working = environment.relay();
  await allPublished();
  expect((await environment.published()).map(({ id }) => id)).toEqual([before, after]);
  const letter = await getDeadLetter(environment.bus.jsm, 1);
  expect(letter).toMatchObject({
    consumer: 'monitor-outbox',
    subject: expect.stringContaining('whoosh.v1.event.task.changed.'),
  });
  expect(JSON.parse(new TextDecoder().decode(letter?.body))).toMatchObject({
    id: huge,
    table: 'monitor_outbox',
  });
});

test('survives a killed nats-server and lost database sessions', async () => {
  await using _working = environment.relay();
  const id = randomUUID();
  for (const revision of range(40)) {
    await environment.change(id, revision);
    if (revision === 10) await environment.nats.kill('SIGKILL');
    if (revision === 20) {
      await sql`select pg_terminate_backend(pid) from pg_stat_activity
        where application_name = 'lock monitor' and datname = current_database()`.execute(environment.db);
    }
    if (revision === 30) await environment.nats.restart();
  }
  await allPublished();
  expect((await environment.published()).map(({ revision }) => revision)).toEqual(range(40));
});
