import { randomUUID } from 'node:crypto';
import { CHANGE_REASON_CHARACTERS_MAX, EVENT_BYTES_MAX, readEvent, repositories } from '@whoosh/contracts';
import { transaction } from '@whoosh/db';
import { decodeFull } from 'hlc-ts';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { until } from '@whoosh/testkit';
import { startTracing, withRemoteTrace } from '@whoosh/lifecycle/telemetry';
import { readHistory } from '../src/history.ts';
import { OutboxEnvironment } from './outbox-environment.ts';

let environment: OutboxEnvironment;
beforeAll(async () => {
  environment = await OutboxEnvironment.start();
});
afterAll(async () => {
  await environment[Symbol.asyncDispose]();
});

const rowsOf = (id: string) =>
  environment.db.selectFrom('monitor_outbox').selectAll().where('life_id', '=', id).orderBy('seq').execute();
const historyOf = (id: string) => readHistory(environment.db, 'monitor', [id], { limit: 50 });

describe('recordChange', () => {
  test('stores the history and a CloudEvent that its consumers accept', async () => {
    const id = randomUUID();
    const eventId = await environment.change(id, 1);
    const [row, ...others] = await rowsOf(id);
    expect(others).toEqual([]);
    expect(row).toMatchObject({
      id: eventId,
      subject: `whoosh.v1.event.task.changed.${id}`,
      published_at: null,
    });
    const reading = readEvent(new TextEncoder().encode(JSON.stringify(row?.body)));
    expect(reading).toMatchObject({
      kind: 'event',
      event: {
        id: eventId,
        type: 'whoosh.task.changed.v1',
        source: '/whoosh/monitor',
        subject: id,
        revision: 1,
        dataschema: 'whoosh.task.changed.v1.schema.json',
        data: { id, change: { from: 'open', to: 'open', reason: 'changed', by: 'test' } },
      },
    });
    const [history] = await historyOf(id);
    expect(history).toMatchObject({
      entityType: 'task',
      entityId: id,
      revision: 1,
      from: 'open',
      to: 'open',
      by: 'test',
      input: { revision: 1 },
    });
    expect(decodeFull(history?.hlc ?? '')).toBeDefined();
  });

  test('stores neither when the transaction fails', async () => {
    const id = randomUUID();
    const failing = transaction(environment.db, async (trx) => {
      await environment.record(trx, id, 1);
      throw new Error('the change itself failed');
    });
    await expect(failing).rejects.toThrow('the change itself failed');
    expect(await rowsOf(id)).toEqual([]);
    expect(await historyOf(id)).toEqual([]);
  });

  test('rejects an event that is larger than the protocol allows, and stores nothing', async () => {
    const id = randomUUID();
    const large = (titleBytes: number) =>
      transaction(environment.db, (trx) =>
        environment.record(trx, id, 1, { title: 'ü'.repeat(titleBytes / 2) }),
      );
    await expect(large(EVENT_BYTES_MAX)).rejects.toThrow(
      /^The event whoosh\.task\.changed\.v1 of .* has \d+ bytes\. The maximum is 65536\.$/,
    );
    expect(await rowsOf(id)).toEqual([]);
    await large(EVENT_BYTES_MAX - 8_000);
    expect(await rowsOf(id)).toHaveLength(1);
  });

  test('lets one of several writers store a revision', async () => {
    const id = randomUUID();
    const outcomes = await Promise.allSettled([
      environment.change(id, 1),
      environment.change(id, 1),
      environment.change(id, 1),
    ]);
    expect(outcomes.filter(({ status }) => status === 'fulfilled')).toHaveLength(1);
    expect(await rowsOf(id)).toHaveLength(1);
  });

  test('stores nothing when the view breaks its contract', async () => {
    const id = randomUUID();
    await expect(environment.change(id, -1)).rejects.toThrow(
      'The data breaks the contract of whoosh.task.changed.v1',
    );
    expect(await rowsOf(id)).toEqual([]);
  });

  test('replaces characters that jsonb does not accept', async () => {
    const id = randomUUID();
    await environment.change(id, 1, { title: 'nul \0 half \ud800 end' });
    expect((await rowsOf(id))[0]?.body).toMatchObject({ data: { title: 'nul \ufffd half \ufffd end' } });
  });

  test('cuts a reason that is too long, also inside of an emoji', async () => {
    const id = randomUUID();
    const kept = 'x'.repeat(CHANGE_REASON_CHARACTERS_MAX - 1);
    await environment.change(id, 1, { reason: `${kept}\u{1F4A5} and more` });
    expect((await historyOf(id))[0]?.reason).toBe(`${kept}\ufffd`);
    expect((await rowsOf(id))[0]?.body).toMatchObject({ data: { change: { reason: `${kept}\ufffd` } } });
  });

  test('gives the changes of an entity rising clocks', async () => {
    const id = randomUUID();
    for (let revision = 1; revision <= 12; revision += 1) await environment.change(id, revision);
    const history = await historyOf(id);
    expect(history.map(({ revision }) => revision)).toEqual(Array.from({ length: 12 }, (_, at) => 12 - at));
    const [, second] = history;
    const older = await readHistory(environment.db, 'monitor', [id], { limit: 3, before: second?.hlc });
    expect(older.map(({ revision }) => revision)).toEqual([10, 9, 8]);
  });

  test('gives the event the trace of the change', async () => {
    const tracing = await startTracing({
      enabled: false,
      serviceName: '',
      version: '',
      environment: '',
      endpoint: '',
      sampleRate: 0,
    });
    const traceparent = '00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01';
    const id = randomUUID();
    await withRemoteTrace(traceparent, () => environment.change(id, 1));
    expect((await rowsOf(id))[0]).toMatchObject({ headers: { traceparent }, body: { traceparent } });
    await tracing.shutdown();
  });
});

describe('recordEvent', () => {
  const comment = (id: string, dedupeKey?: string) =>
    transaction(environment.db, (trx) =>
      environment.writer.recordEvent(trx, repositories.issueCommented, {
        id,
        dedupeKey,
        causationId: 'delivery-1',
        data: {
          delivery_id: id,
          full_name: 'acme/orders',
          repository_id: id,
          number: 1,
          action: 'created',
          comment_id: 5,
          author: 'dev',
          body_excerpt: 'hi',
        },
      }),
    );

  test('stores an event with the same key once', async () => {
    const id = randomUUID();
    const ids = [await comment(id, `delivery ${id}`), await comment(id, `delivery ${id}`)];
    expect(ids[0]).toBe(ids[1]);
    const rows = await rowsOf(id);
    expect(rows).toHaveLength(1);
    expect(rows[0]?.body).toMatchObject({ revision: 0, causationid: 'delivery-1' });
    expect(await historyOf(id)).toEqual([]);
  });

  test('stores each event without a key', async () => {
    const id = randomUUID();
    expect(await comment(id)).not.toBe(await comment(id));
    await until(async () => (await rowsOf(id)).length === 2);
  });
});
