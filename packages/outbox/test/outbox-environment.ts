import { randomUUID } from 'node:crypto';
import { type Bus } from '@whoosh/bus';
import { type CloudEvent, tasks } from '@whoosh/contracts';
import { taskView } from '@whoosh/contracts/testing';
import { type DB, LockConnection, transaction } from '@whoosh/db';
import { Registry } from '@whoosh/lifecycle/telemetry';
import { quietLog, type TestNats } from '@whoosh/testkit';
import { Hlc } from 'hlc-ts';
import { type Kysely } from 'kysely';
import { OutboxWriter, OutboxRelay } from '../src/index.ts';
import { openTestEnvironment, type TestEnvironment } from '../src/testing/index.ts';

/** The outbox of the monitor, with a database and a nats-server. */
export class OutboxEnvironment implements AsyncDisposable {
  readonly nats: TestNats;
  readonly bus: Bus;
  readonly db: Kysely<DB>;
  readonly databaseUrl: string;
  readonly writer: OutboxWriter;
  readonly #resources: AsyncDisposableStack;
  readonly #relays: OutboxRelay[] = [];

  private constructor({ nats, bus, db, databaseUrl, resources }: TestEnvironment) {
    this.nats = nats;
    this.bus = bus;
    this.db = db;
    this.databaseUrl = databaseUrl;
    this.#resources = resources;
    const hlc = new Hlc({ physicalMs: () => Date.now(), node: 7 });
    this.writer = new OutboxWriter({
      service: 'monitor',
      clock: { now: () => Date.now() },
      hlc,
      newId: randomUUID,
    });
  }

  static async start(): Promise<OutboxEnvironment> {
    const streams = ['WHOOSH_EVENTS', 'WHOOSH_DEAD'] as const;
    return new OutboxEnvironment(await openTestEnvironment({ service: 'monitor', streams, profile: 'beat' }));
  }

  /** Starts a relay. Disposing stops it. */
  relay(registry = new Registry()): { relay: OutboxRelay } & AsyncDisposable {
    const { db, databaseUrl, bus } = this;
    const locks = new LockConnection({ url: { reveal: () => databaseUrl }, name: 'monitor' });
    const relay = new OutboxRelay({
      service: 'monitor',
      db,
      locks,
      bus,
      log: quietLog(),
      registry,
      batchMax: 10,
    });
    const stop = new AbortController();
    const ended = relay.run(stop.signal);
    this.#relays.push(relay);
    return {
      relay,
      async [Symbol.asyncDispose]() {
        stop.abort();
        await ended;
        await locks[Symbol.asyncDispose]();
      },
    };
  }

  /** Commits one change of a task, as the replica with the newest relay does. */
  async change(
    id: string,
    revision: number,
    more: { title?: string; body_excerpt?: string; reason?: string } = {},
  ): Promise<string> {
    const eventId = await transaction(this.db, (trx) => this.record(trx, id, revision, more));
    this.#relays.at(-1)?.wake();
    return eventId;
  }

  record(
    trx: Parameters<OutboxWriter['recordChange']>[0],
    id: string,
    revision: number,
    { reason = 'changed', ...more }: { title?: string; body_excerpt?: string; reason?: string } = {},
  ): Promise<string> {
    return this.writer.recordChange(trx, tasks.taskChanged, {
      entityId: id,
      revision,
      // Set after the contract has checked the view, because one test needs an invalid revision.
      data: { ...taskView({ id, ...more }), revision },
      change: { from: 'open', to: 'open', reason, by: 'test' },
      input: { revision },
    });
  }

  /** All events in the stream, in their order. */
  async published(): Promise<CloudEvent<{ title: string }>[]> {
    const { state } = await this.bus.jsm.streams.info('WHOOSH_EVENTS');
    const events: CloudEvent<{ title: string }>[] = [];
    for (let seq = state.first_seq; state.messages > 0 && seq <= state.last_seq; seq += 1) {
      events.push(
        (await this.bus.jsm.streams.getMessage('WHOOSH_EVENTS', { seq }))?.json() as CloudEvent<{
          title: string;
        }>,
      );
    }
    return events;
  }

  async unpublished(): Promise<number> {
    const { count } = await this.db
      .selectFrom('monitor_outbox')
      .select(({ fn }) => fn.countAll<string>().as('count'))
      .where('published_at', 'is', null)
      .executeTakeFirstOrThrow();
    return Number(count);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#resources.disposeAsync();
  }
}
