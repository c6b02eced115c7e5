import { randomUUID } from 'node:crypto';
import { type Bus } from '@whoosh/bus';
import {
  type CloudEvent,
  type ConsumerDecl,
  type EventContract,
  EVENTS,
  readEvent,
  type tasks,
} from '@whoosh/contracts';
import { type Connection, untilAvailable } from '@whoosh/db';
import { isDependencyUnavailable } from '@whoosh/contracts/failures';
import { pause } from '@whoosh/lifecycle';
import { type Log, type Registry } from '@whoosh/lifecycle/telemetry';
import { type OutboxService } from '../tables.ts';
import { contractVersion } from './contract-version.ts';
import { DeferredMessages } from './deferred-messages.ts';
import { type InboxHandler, isEventSubject } from './inbox-message.ts';
import { InboxMetrics } from './inbox-metrics.ts';
import { type EntityOf, InboxReader, OPEN_MAX } from './inbox-reader.ts';
import { type FailingEntity, InboxStore } from './inbox-store.ts';
import { InboxWorkers } from './inbox-workers.ts';
import { type MissedEvent, MissedEvents, openTaskEvents } from './missed-events.ts';
import { BACKOFFS, type Backoffs } from './next-step.ts';
import { defaultProbe, type Probes } from './probe.ts';

export interface InboxOptions {
  readonly service: OutboxService;
  readonly db: Connection;
  readonly bus: Bus;
  readonly log: Log;
  readonly registry: Registry;
  /** Probes of systems that only this service knows, such as `gitea`. */
  readonly probes?: Probes;
  /** The event contracts that this process knows; tests pass those of another version. */
  readonly events?: readonly EventContract[];
  /** Shorter waits, for tests. */
  readonly backoffs?: Backoffs;
  /** Each consumer stops reading at this many open messages. */
  readonly openMax?: number;
}

export interface InboxConsumeOptions {
  /** The last token of the subject when left out. */
  readonly entityOf?: EntityOf;
  /** True for an event with which the handler would do nothing, whatever is stored. The inbox does not store such an event. */
  readonly ignores?: (event: CloudEvent) => boolean;
  /** As `ignores`, for a message that is no event, such as a webhook. */
  readonly ignoresMessage?: (message: MissedEvent) => boolean;
  /** Entities that this process handles at once. */
  readonly concurrency?: number;
  /** The handler also gets `task.changed` for each task of this kind that stays open. */
  readonly openTasks?: tasks.TaskView['kind'];
}

export interface InboxHealth {
  /** A consumer is paused or full, or an entity has failed for more than a minute. */
  readonly isDegraded: boolean;
  readonly paused: readonly { consumer: string; reason: string; since: string }[];
  readonly failing: readonly (Omit<FailingEntity, 'failing_since'> & { failing_since: string })[];
  /** Messages that only a newer version knows. */
  readonly deferred: number;
  /** Consumers that read nothing, because too many of their messages are open. */
  readonly full: readonly string[];
}

const CONCURRENCY_DEFAULT = 8;
const RENEW_EVERY_MS = 1_500;
/** Finds the entities of a crashed replica, and those whose wake-up was lost. */
const LOOK_EVERY_MS = 5_000;
/** Between two looks, so that an idle service needs only one connection. */
const RECONCILE_OFFSET_MS = 2_500;
const RECONCILE_EVERY_MS = 15_000;
const EXPIRE_EVERY_MS = 600_000;
const DEGRADED_AFTER_MS = 60_000;
const FAILING_SHOWN_MAX = 20;

interface RunningConsumer {
  readonly reader: InboxReader;
  readonly workers: InboxWorkers;
  readonly openTasks: InboxConsumeOptions['openTasks'];
  readonly ended: Promise<unknown>;
}

/**
 * The transactional inbox of a service. Messages of different entities are handled in parallel and by all replicas, those of one
 * entity in order. See the README beside this file for what happens to a message that fails.
 */
export class Inbox implements AsyncDisposable {
  readonly #options: InboxOptions;
  readonly #store: InboxStore;
  readonly #deferred: DeferredMessages;
  readonly #contractOf: ((type: string) => EventContract | undefined) | undefined;
  readonly #metrics: InboxMetrics;
  readonly #consumers = new Map<string, RunningConsumer>();
  readonly #stop = new AbortController();
  readonly #timers: readonly NodeJS.Timeout[];
  #reconciling: Promise<void> | undefined;

  constructor(options: InboxOptions) {
    const { db, bus, service, registry, log, events } = options;
    const version = contractVersion(events ?? EVENTS);
    const byType = events && new Map(events.map((event) => [event.type, event]));
    this.#options = options;
    this.#contractOf = byType && ((type) => byType.get(type));
    this.#store = new InboxStore({ db, service, owner: randomUUID(), version });
    this.#deferred = new DeferredMessages({ db, bus, service, version, contractOf: this.#contractOf, log });
    this.#metrics = new InboxMetrics(registry);
    this.#timers = [
      this.#every(RENEW_EVERY_MS, 'inbox leases not renewed', () => this.#renewLeases()),
      this.#every(LOOK_EVERY_MS, 'inbox not checked', () => this.#look()),
      this.#every(RECONCILE_EVERY_MS, 'inbox not reconciled', async () => {
        await pause(RECONCILE_OFFSET_MS, this.#stop.signal);
        if (!this.#stop.signal.aborted) await this.reconcile();
      }),
      this.#every(EXPIRE_EVERY_MS, 'deferred messages not expired', () => this.expireDeferred()),
    ];
    void this.#watchConnection();
  }

  /** Begins to read and handle the messages of a consumer. Resolves once the consumer exists on the server. */
  async consume(
    consumer: ConsumerDecl,
    handler: InboxHandler,
    {
      entityOf,
      ignores,
      ignoresMessage,
      openTasks,
      concurrency = CONCURRENCY_DEFAULT,
    }: InboxConsumeOptions = {},
  ): Promise<void> {
    const { service, db, bus, log, probes = {}, backoffs = BACKOFFS, openMax = OPEN_MAX } = this.#options;
    const store = this.#store;
    const { signal } = this.#stop;
    this.#metrics.begin(consumer.name);
    const workers = new InboxWorkers({
      signal,
      bus,
      store,
      consumer,
      handler,
      concurrency,
      contractOf: this.#contractOf,
      probeOf: (dependency) => probes[dependency] ?? defaultProbe(dependency, { db, bus }),
      backoffs,
      metrics: this.#metrics,
      log,
    });
    const reader = new InboxReader({
      bus,
      store,
      consumer,
      entityOf,
      missed:
        consumer.stream === 'WHOOSH_EVENTS' ? new MissedEvents({ db, bus, service, consumer }) : undefined,
      openMax,
      metrics: this.#metrics,
      log,
      ignores: (message) =>
        isEventSubject(message.subject)
          ? ignores !== undefined && this.#isIgnored(message, ignores)
          : ignoresMessage?.(message) === true,
      append: (messages) => workers.store(messages),
    });
    await reader.open();
    await untilAvailable(() => this.#deferred.offer(), signal);
    const ended = Promise.all([reader.run(signal), workers.run()]).then(() => workers.finish());
    this.#consumers.set(consumer.name, { reader, workers, openTasks, ended });
  }

  /** For the health report of the service. Never rejects: without a database, all consumers are paused. */
  async health(): Promise<InboxHealth> {
    const paused = [...this.#consumers].flatMap(([consumer, { workers }]) => {
      const { pause: state } = workers;
      return state === undefined ? [] : [{ consumer, ...state, since: state.since.toISOString() }];
    });
    const full = [...this.#consumers].flatMap(([consumer, { reader }]) => (reader.isFull ? [consumer] : []));
    try {
      const failing = await this.#store.failing(FAILING_SHOWN_MAX);
      const oldest = failing[0]?.failing_since.getTime() ?? Number.POSITIVE_INFINITY;
      return {
        isDegraded: paused.length > 0 || full.length > 0 || Date.now() - oldest > DEGRADED_AFTER_MS,
        paused,
        failing: failing.map((each) => ({ ...each, failing_since: each.failing_since.toISOString() })),
        deferred: await this.#store.countDeferred(),
        full,
      };
    } catch {
      return { isDegraded: true, paused, failing: [], deferred: 0, full };
    }
  }

  /** Gives up messages that no newer version took within a day. Runs by itself every 10 minutes. */
  async expireDeferred(): Promise<void> {
    await this.#deferred.expire();
  }

  /** Stores what the stream should have delivered. Runs by itself every 15 s. */
  async reconcile(): Promise<void> {
    this.#reconciling ??= this.#reconcile().finally(() => {
      this.#reconciling = undefined;
    });
    await this.#reconciling;
  }

  async #reconcile(): Promise<void> {
    try {
      for (const { reader } of this.#consumers.values()) await reader.catchUp();
      for (const { reader, openTasks: kind } of this.#consumers.values()) {
        if (kind === undefined || reader.isFull) continue;
        for await (const events of openTaskEvents(this.#options.bus, kind)) await reader.store(events);
      }
    } catch (error) {
      // The health report names a dependency that is down.
      if (!isDependencyUnavailable(error)) throw error;
    }
  }

  /** Stops reading, finishes the messages in work, and gives the others back. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort();
    await Promise.all([...this.#consumers.values()].map(({ ended }) => ended));
    for (const timer of this.#timers) clearInterval(timer);
  }

  #every(intervalMs: number, failure: string, work: () => Promise<void>): NodeJS.Timeout {
    const { log } = this.#options;
    return setInterval(() => {
      if (this.#consumers.size === 0) return;
      work().catch((error: unknown) => log.warn({ err: error }, failure));
    }, intervalMs);
  }

  async #renewLeases(): Promise<void> {
    await Promise.all([...this.#consumers.values()].map(({ workers }) => workers.renewLeases()));
  }

  /** An event that breaks its contract, or that a predicate fails for, goes to the workers. They report what is wrong with it. */
  #isIgnored({ body }: MissedEvent, ignores: (event: CloudEvent) => boolean): boolean {
    const reading = readEvent(body, this.#contractOf);
    try {
      return reading.kind === 'event' && ignores(reading.event);
    } catch {
      return false;
    }
  }

  /** Costs one query while the inbox is empty. */
  async #look(): Promise<void> {
    const busy = await this.#store.busyConsumers();
    const isEmpty = busy.length === 0;
    if (!isEmpty) {
      await this.#store.shortenWaits();
      await this.#deferred.park();
      await this.#store.deleteEmptyEntities();
    }
    for (const consumer of busy) this.#consumers.get(consumer)?.workers.wake();
    this.#metrics.failing.set(isEmpty ? 0 : await this.#store.countFailing());
    this.#metrics.deferred.set(isEmpty ? 0 : await this.#store.countDeferred());
  }

  /** After a lost connection, NATS has forgotten what the readers asked for. */
  async #watchConnection(): Promise<void> {
    for await (const { type } of this.#options.bus.connection.status()) {
      if (this.#stop.signal.aborted) return;
      if (type === 'reconnect') {
        for (const { reader } of this.#consumers.values()) reader.refresh();
      }
    }
  }
}
