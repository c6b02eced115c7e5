import { randomUUID } from 'node:crypto';
import { type CloudEvent, CONSUMERS, tasks } from '@whoosh/contracts';
import { taskView } from '@whoosh/contracts/testing';
import { Registry } from '@whoosh/lifecycle/telemetry';
import { quietLog, until } from '@whoosh/testkit';
import { sql } from 'kysely';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { deleteOldRows, Inbox, type InboxConsumeOptions, inboxEvent } from '../src/index.ts';
import { OutboxEnvironment } from './outbox-environment.ts';

const TASK = randomUUID();
let env: OutboxEnvironment;
/** The revisions of the handled events. */
let handled: number[];

beforeEach(async () => {
  env = await OutboxEnvironment.start();
  handled = [];
});
afterEach(() => env[Symbol.asyncDispose]());

async function startInbox(options: InboxConsumeOptions = {}): Promise<Inbox> {
  const { db, bus } = env;
  const inbox = new Inbox({ service: 'council', db, bus, log: quietLog(), registry: new Registry() });
  const handler = async (message: { body: unknown }) => void handled.push(inboxEvent(message).revision);
  await inbox.consume(CONSUMERS['council-tasks'], handler, { openTasks: 'brief', ...options });
  return inbox;
}

async function publish(...revisions: readonly number[]): Promise<void> {
  for (const revision of revisions) await env.change(TASK, revision);
  await using _ = env.relay();
  await until(async () => (await env.unpublished()) === 0, { timeoutMs: 60_000 });
}

async function untilIdle(): Promise<void> {
  const open = env.db.selectFrom('council_inbox').select('position').where('done_at', 'is', null);
  await until(async () => (await open.execute()).length === 0);
}

test('events that NATS has lost with its store are handled once, before the later ones', async () => {
  {
    await using _ = await startInbox();
    await publish(1);
    await until(() => handled.length === 1);
  }
  await publish(2, 3);
  await env.nats.restart({ losesStore: true });
  // The bus creates the stream again by itself.
  await publish(4);
  expect((await env.published()).map(({ revision }) => revision)).toEqual([4]);
  await using inbox = await startInbox();
  await until(() => handled.length >= 4);
  await inbox.reconcile();
  await untilIdle();
  expect(handled).toEqual([1, 2, 3, 4]);
});

test('a running inbox gets an event that the stream has dropped, but none whose id it has forgotten', async () => {
  await using inbox = await startInbox();
  await publish(1);
  await until(() => handled.length === 1);
  await untilIdle();
  const old = { table: 'council_inbox', column: 'done_at', maxAgeMs: 0, rowsMax: 0 };
  expect(await deleteOldRows(env.db, old)).toBe(1);
  const id = await env.change(TASK, 2);
  await env.db.updateTable('monitor_outbox').set({ published_at: new Date() }).where('id', '=', id).execute();
  await inbox.reconcile();
  await untilIdle();
  expect(handled).toEqual([1, 2]);
});

test('an ignored event is not taken for a missed one, also after a restart, but a lost one is still found', async () => {
  const judged: number[] = [];
  const ignores = ({ revision }: CloudEvent): boolean => {
    judged.push(revision);
    return revision === 1;
  };
  {
    await using inbox = await startInbox({ ignores });
    await publish(1);
    await until(() => judged.length > 0);
    // The cursor stays a minute behind the present.
    await sql`update monitor_outbox set published_at = now() - interval '2 minutes'`.execute(env.db);
    judged.length = 0;
    await inbox.reconcile();
    expect(judged).toEqual([]);
  }
  const id = await env.change(TASK, 2);
  await env.db.updateTable('monitor_outbox').set({ published_at: new Date() }).where('id', '=', id).execute();
  await using _ = await startInbox({ ignores });
  await until(() => handled.length === 1);
  expect({ judged, handled }).toEqual({ judged: [2], handled: [2] });
});

test('lost events come in their order when they need several replies, and one that fits in none stops no other', async () => {
  await publish();
  const revisions = Array.from({ length: 250 }, (_, index) => index + 1);
  for (const revision of revisions) await env.change(TASK, revision);
  await sql`
    update monitor_outbox set published_at = now(),
      headers = jsonb_build_object('padding', repeat('x', case when body->>'revision' = '7' then 2000000 else 10000 end))`.execute(
    env.db,
  );
  await using _ = await startInbox();
  await until(() => handled.length === revisions.length - 1);
  expect(handled).toEqual(revisions.filter((revision) => revision !== 7));
});

test('the stream is read while a publisher does not answer, and its lost events follow when it does', async () => {
  const lost = await env.change(TASK, 1);
  await env.db
    .updateTable('monitor_outbox')
    .set({ published_at: new Date() })
    .where('id', '=', lost)
    .execute();
  await env.change(TASK, 2);
  const { id, subject, body } = await env.db
    .selectFrom('monitor_outbox')
    .selectAll()
    .where('id', '<>', lost)
    .executeTakeFirstOrThrow();
  await env.bus.publishToStream(subject, body, { id });
  await using inbox = await startInbox();
  await until(() => handled.length === 1);
  await publish();
  await inbox.reconcile();
  await untilIdle();
  expect(handled).toEqual([2, 1]);
});

test('a task that stays open is handled once, although no outbox has its event', async () => {
  const stranded = [7, 8].map((revision) => taskView({ id: randomUUID(), kind: 'brief', revision }));
  const young = taskView({
    id: randomUUID(),
    kind: 'brief',
    revision: 9,
    updated_at: new Date().toISOString(),
  });
  env.bus.serve(tasks.listTasks, async ({ cursor, kind, status }) => {
    expect([kind, status]).toEqual(['brief', 'open']);
    return cursor === undefined
      ? { items: [young, ...stranded.slice(0, 1)], next_cursor: TASK }
      : { items: stranded.slice(1), next_cursor: null };
  });
  await using inbox = await startInbox();
  for (let round = 0; round < 2; round += 1) {
    await inbox.reconcile();
    await untilIdle();
  }
  expect(handled.toSorted((a, b) => a - b)).toEqual([7, 8]);
});
