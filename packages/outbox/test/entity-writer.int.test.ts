import { randomUUID } from 'node:crypto';
import { CallError, type tasks as contract, tasks } from '@whoosh/contracts';
import { taskView, taskWithBody } from '@whoosh/contracts/testing';
import { type DB, transaction } from '@whoosh/db';
import {
  type IdempotentCall,
  type InboxMessage,
  LeaseLostError,
  OutboxWriter,
  traceOf,
} from '../src/index.ts';
import { insertTask, openTestDatabase } from '../src/testing/index.ts';
import { startTracing, withRemoteTrace } from '@whoosh/lifecycle/telemetry';
import { cloneDatabase, type TestDatabase } from '@whoosh/testkit';
import { Hlc } from 'hlc-ts';
import { type Kysely } from 'kysely';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type EntityType, EntityWriter } from '../src/entities/index.ts';

interface Task {
  readonly id: string;
  readonly revision: number;
  readonly title: string;
}
type Input = { kind: 'open'; id: string; title: string } | { kind: 'rename'; title: string };

const transitions: string[] = [];
/** A task with a title that can change, but never to `forbidden`. */
const taskType: EntityType<Task, Input> = {
  step(state, input) {
    if (input.title === 'forbidden')
      return { rejected: new CallError('failed_precondition', 'not this title') };
    if (input.kind === 'open') {
      const opened = { id: input.id, revision: 1, title: input.title };
      return {
        state: opened,
        transitions: [{ name: 'opened', state: opened, from: null, to: 'open', reason: 'new' }],
      };
    }
    if (state === undefined || state.title === input.title) return { state: state as Task, transitions: [] };
    const renamed = { ...state, revision: state.revision + 1, title: input.title };
    return {
      state: renamed,
      transitions: [{ name: 'changed', state: renamed, from: 'open', to: 'open', reason: 'renamed' }],
    };
  },
  async lock(trx, id) {
    const row = await trx.selectFrom('tasks').selectAll().where('id', '=', id).forUpdate().executeTakeFirst();
    return row && { id: row.id, revision: row.revision, title: row.title };
  },
  async insert(trx, { id, title, revision }) {
    const known = await trx.selectFrom('tasks').select('id').where('id', '=', id).executeTakeFirst();
    if (known) return false;
    await insertTask(trx, { ...taskWithBody({ id, title }), revision });
    return true;
  },
  async update(trx, _, { id, title, revision }) {
    await trx.updateTable('tasks').set({ title, revision }).where('id', '=', id).execute();
  },
  events: { opened: tasks.taskOpened, changed: tasks.taskChanged },
  continuesTrace: true,
  toView: ({ id, title, revision }) => ({ ...taskView({ id, title }), revision }) satisfies contract.TaskView,
  onTransition: ({ name }) => void transitions.push(name),
};

let database: TestDatabase;
let db: Kysely<DB>;
let writer: EntityWriter;
let commits = 0;
beforeAll(async () => {
  database = await cloneDatabase();
  db = openTestDatabase(database.url);
  const hlc = new Hlc({ physicalMs: () => Date.now(), node: 1 });
  const outbox = new OutboxWriter({
    service: 'monitor',
    clock: { now: () => Date.now() },
    hlc,
    newId: randomUUID,
  });
  writer = new EntityWriter({ service: 'monitor', db, outbox, onCommit: () => void (commits += 1) });
});
afterAll(async () => {
  await db.destroy();
  await database[Symbol.asyncDispose]();
});

const by = { by: 'test', causationId: 'cause' };
const open = (id: string, title = 'first') =>
  writer.transaction((unit) => unit.create(taskType, { kind: 'open', id, title }, by));
const rename = (id: string, title: string) =>
  writer.transaction((unit) => unit.change(taskType, id, () => ({ kind: 'rename', title }), by));
const history = (id: string) =>
  db.selectFrom('monitor_history').selectAll().where('life_id', '=', id).orderBy('revision').execute();
const events = (id: string) =>
  db.selectFrom('monitor_outbox').select('subject').where('life_id', '=', id).orderBy('seq').execute();

describe('EntityWriter', () => {
  test('stores state, history and event of each change together', async () => {
    const id = randomUUID();
    await open(id);
    expect(await rename(id, 'second')).toEqual({ id, revision: 2, title: 'second' });
    expect(await history(id)).toMatchObject([
      { life: 'task', revision: 1, by: 'test', from_state: null, to_state: 'open', input: { kind: 'open' } },
      { life: 'task', revision: 2, reason: 'renamed', input: { kind: 'rename', title: 'second' } },
    ]);
    expect(await events(id)).toEqual([
      { subject: `whoosh.v1.event.task.opened.${id}` },
      { subject: `whoosh.v1.event.task.changed.${id}` },
    ]);
  });

  test('a later change continues the trace in which the entity was created', async () => {
    const [created, other] = ['0af7651916cd43dd8448eb211c80319c', '4bf92f3577b34da6a3ce929d0e0e4736'];
    const inTrace = (trace: string, work: () => Promise<unknown>) =>
      withRemoteTrace(`00-${trace}-b7ad6b7169203331-01`, work);
    const off = { serviceName: '', version: '', environment: '', endpoint: '', sampleRate: 0 };
    const tracing = await startTracing({ enabled: false, ...off });
    const id = randomUUID();
    await inTrace(created, () => open(id));
    await inTrace(other, () => rename(id, 'in another trace'));
    await rename(id, 'in no trace, as after a restart');
    const rows = await db
      .selectFrom('monitor_outbox')
      .select('headers')
      .where('life_id', '=', id)
      .orderBy('seq')
      .execute();
    const continued = { headers: { traceparent: expect.stringContaining(created) } };
    expect(rows).toMatchObject([continued, continued, continued]);
    expect(await traceOf({ db, service: 'monitor', entityId: id })).toContain(created);
    await tracing.shutdown();
  });

  test('stores nothing when the work fails, and runs no action', async () => {
    const id = randomUUID();
    const [transitionsBefore, commitsBefore] = [transitions.length, commits];
    const failing = writer.transaction(async (unit) => {
      await unit.create(taskType, { kind: 'open', id, title: 'first' }, by);
      throw new Error('afterwards');
    });
    await expect(failing).rejects.toThrow('afterwards');
    expect(await history(id)).toEqual([]);
    expect([transitions.length, commits]).toEqual([transitionsBefore, commitsBefore]);
  });

  test('returns undefined for an entity that exists already, and for one that does not exist', async () => {
    const id = randomUUID();
    await open(id);
    expect(await open(id)).toBeUndefined();
    expect(await rename(randomUUID(), 'x')).toBeUndefined();
    expect(await history(id)).toHaveLength(1);
  });

  test('throws the error with which the rules reject an input', async () => {
    const id = randomUUID();
    await open(id);
    await expect(rename(id, 'forbidden')).rejects.toMatchObject({ code: 'failed_precondition' });
  });

  test('runs a call with an idempotency key once', async () => {
    const id = randomUUID();
    const call: IdempotentCall = {
      principal: undefined,
      route: 'task.rename',
      key: randomUUID(),
      bodyDigest: 'd',
    };
    const once = () =>
      writer.transaction(
        async (unit) =>
          (await unit.create(taskType, { kind: 'open', id, title: 'one' }, by))?.title ?? 'known',
        { call },
      );
    expect([await once(), await once()]).toEqual(['one', 'one']);
  });

  test('changes of the same entity at the same moment follow one another', async () => {
    const id = randomUUID();
    await open(id);
    await Promise.all(Array.from({ length: 8 }, (_, at) => rename(id, `title ${at}`)));
    expect((await history(id)).map(({ revision }) => revision)).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9]);
  });

  test('rolls back when another process has taken the entity of the message', async () => {
    const id = randomUUID();
    const lost = () => Promise.reject(new LeaseLostError('tasks', id));
    const message = {
      lease: { complete: lost, committed: () => undefined },
    } as unknown as InboxMessage;
    const working = writer.transaction(
      (unit) => unit.create(taskType, { kind: 'open', id, title: 'late' }, by),
      {
        message,
      },
    );
    await expect(working).rejects.toThrow(LeaseLostError);
    expect(await transaction(db, () => history(id))).toEqual([]);
  });
});
