import { type Bus } from '@whoosh/bus';
import { type ConsumerDecl, type EventContract, readEvent } from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { classifyFailure, type Failure } from '@whoosh/failures';
import { WakeSignal } from '@whoosh/lifecycle';
import { backoffCeilingMs } from '@whoosh/stdx';
import { inSpan, type Log, withRemoteTrace } from '@whoosh/telemetry';
import { type Kysely } from 'kysely';
import { type InboxHandler, type InboxMessage, LeaseLostError } from './inbox-message.ts';
import { type InboxMetrics } from './inbox-metrics.ts';
import { type InboxStore, type StoredMessage, type TakenEntity } from './inbox-store.ts';
import { type Backoffs, type FailureRecord, nextStep } from './next-step.ts';
import { Pause } from './pause.ts';
import { type Probe, probeFirst } from './probe.ts';

export interface InboxWorkersOptions {
  readonly db: Kysely<DB>;
  readonly bus: Bus;
  readonly store: InboxStore;
  readonly consumer: ConsumerDecl;
  readonly handler: InboxHandler;
  /** How many entities this process handles at once. */
  readonly concurrency: number;
  readonly contractOf: ((type: string) => EventContract | undefined) | undefined;
  readonly probeOf: (dependency: string) => Probe;
  readonly backoffs: Backoffs;
  readonly metrics: InboxMetrics;
  readonly log: Log;
}

type Outcome = 'done' | 'retry' | 'dead_letter' | 'paused' | 'deferred' | 'lease_lost';

/** Looks for entities that another replica stored or gave back. */
const POLL_MS = 500;
const EVENT_PREFIX = 'whoosh.v1.event.';
const NO_FAILURES: FailureRecord = { failure: null, attempts: 0, failingSince: null };

/** A message that breaks its contract. Another message of the same entity can be valid. */
class InvalidMessageError extends Error {
  override readonly name = 'InvalidMessageError';
}

/** Takes entities from the inbox and handles the messages of each one in order, several entities at once. */
export class InboxWorkers {
  readonly #options: InboxWorkersOptions;
  readonly #running = new Map<string, Promise<void>>();
  readonly #pause = new Pause();
  readonly #wake = new WakeSignal();

  constructor(options: InboxWorkersOptions) {
    this.#options = options;
  }

  /** Why the consumer is paused, and since when. Undefined when it works. */
  get pause(): { readonly reason: string; readonly since: Date } | undefined {
    const { reason } = this.#pause;
    const sinceMs = Date.now() - this.#pause.lastsMs(performance.now());
    return reason === undefined ? undefined : { reason, since: new Date(sinceMs) };
  }

  /** Looks for work now. */
  wake(): void {
    this.#wake.wake();
  }

  async renewLeases(): Promise<void> {
    if (this.#running.size === 0) return;
    await this.#options.store.renewLeases(this.#options.consumer.name, [...this.#running.keys()]);
  }

  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const isMore = await this.#takeEntities(signal);
      if (isMore) continue;
      const probeMs = this.#pause.waitMs(performance.now());
      await this.#wake.sleep(probeMs > 0 ? Math.min(POLL_MS, probeMs) : POLL_MS, signal);
    }
    await Promise.all(this.#running.values());
  }

  /** Returns whether there may be more entities and a free worker for them. */
  async #takeEntities(signal: AbortSignal): Promise<boolean> {
    const { store, consumer, concurrency, metrics } = this.#options;
    const free = this.#pause.slots(concurrency, this.#running.size, performance.now());
    metrics.paused.set({ consumer: consumer.name }, this.#pause.reason === undefined ? 0 : 1);
    if (free <= 0) return false;
    try {
      const taken = await store.take(consumer.name, free);
      for (const entity of taken) this.#start(entity, signal);
      if (this.#pause.reason === undefined) return taken.length === free && this.#running.size < concurrency;
      // Another replica may have handled all messages. Then there is nothing to try, and no reason to stay paused.
      if (taken.length === 0 && (await store.countOpen(consumer.name, 1)) === 0) this.#pause.end();
      return false;
    } catch (error) {
      this.#databaseFailed(error);
      return false;
    }
  }

  #start(taken: TakenEntity, signal: AbortSignal): void {
    const { entity } = taken;
    // The lease ended, but no other process took the entity. Its worker continues.
    if (this.#running.has(entity)) return;
    const working = this.#handleEntity(taken, signal)
      .catch((error: unknown) => this.#databaseFailed(error))
      .finally(() => {
        this.#running.delete(entity);
        this.#wake.wake();
      });
    this.#running.set(entity, working);
  }

  async #handleEntity({ entity, ...record }: TakenEntity, signal: AbortSignal): Promise<void> {
    const { store, consumer } = this.#options;
    let before: FailureRecord = record;
    for (;;) {
      const messages = signal.aborted ? [] : await store.next(consumer.name, entity);
      for (const message of messages) {
        if (signal.aborted) break;
        const outcome = await withRemoteTrace(message.headers['traceparent'], () =>
          this.#handleMessage(message, before),
        );
        if (outcome === 'retry' || outcome === 'paused' || outcome === 'lease_lost') return;
        before = NO_FAILURES;
      }
      if (messages.length > 0 && !signal.aborted) continue;
      await store.release(consumer.name, entity);
      return;
    }
  }

  async #handleMessage(stored: StoredMessage, before: FailureRecord): Promise<Outcome> {
    const { consumer, metrics, db, store } = this.#options;
    const startedAt = performance.now();
    let outcome: Outcome = 'done';
    let isDone = false;
    const lease: InboxMessage['lease'] = {
      check: (trx) => store.checkLease(trx, consumer.name, stored.entity),
      complete: (trx) => store.complete(trx, consumer.name, stored),
      committed: () => void (isDone = true),
    };
    try {
      const message = this.#toMessage(stored, before, lease);
      await inSpan(
        `process ${consumer.name}`,
        { kind: 'consumer', attributes: attributesOf(stored, consumer) },
        () => this.#options.handler(message),
      );
      // The handler had nothing to change, or changed it without the message.
      if (!isDone) await store.complete(db, consumer.name, stored);
      this.#pause.end();
    } catch (error) {
      outcome = await this.#failed(stored, before, error);
    }
    metrics.handled.inc({ consumer: consumer.name, outcome });
    const seconds = (performance.now() - startedAt) / 1_000;
    metrics.handleSeconds.observe({ consumer: consumer.name }, seconds);
    metrics.deprecated.handled(consumer.name, outcome, seconds);
    return outcome;
  }

  #toMessage(stored: StoredMessage, before: FailureRecord, lease: InboxMessage['lease']): InboxMessage {
    const { consumer, contractOf } = this.#options;
    const { entity, subject, headers, messageId, body } = stored;
    const common = { consumer: consumer.name, entity, subject, headers, attempts: before.attempts, lease };
    if (!subject.startsWith(EVENT_PREFIX)) return { ...common, eventId: messageId, body };
    const reading = readEvent(body, contractOf);
    if (reading.kind === 'event') return { ...common, eventId: reading.event.id, body: reading.event };
    const classes = { unreadable: 'invalid', invalid: 'invalid', newer: 'newer_version' } as const;
    const failure: Failure = { class: classes[reading.kind] };
    throw Object.assign(new InvalidMessageError(reading.reason), {
      failure,
      isFinal: reading.kind === 'unreadable',
    });
  }

  async #failed(stored: StoredMessage, before: FailureRecord, error: unknown): Promise<Outcome> {
    const { store, consumer, log, probeOf, backoffs } = this.#options;
    const { entity } = stored;
    if (error instanceof LeaseLostError) {
      log.warn({ consumer: consumer.name, entity }, 'lease lost, another process handles the entity');
      return 'lease_lost';
    }
    const failure = await probeFirst(classifyFailure(error), probeOf);
    const now = performance.now();
    const step = nextStep(before, failure, Date.now());
    const text = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
    const fields = { err: error, consumer: consumer.name, entity, subject: stored.subject };
    if (step.kind === 'defer') {
      await store.defer(stored);
      log.info({ ...fields, err: undefined, reason: text }, 'message left to a newer version');
      return 'deferred';
    }
    if (step.kind === 'pause') {
      this.#pauseFor(failure, error, now);
      await store.postpone(consumer.name, entity, { delayMs: this.#pause.waitMs(now) });
      return 'paused';
    }
    const isFinal = (error as { isFinal?: unknown }).isFinal === true;
    if (step.kind === 'dead_letter' || isFinal) {
      await this.#storeDeadLetter(stored, text, step.attempts);
      log.error({ ...fields, attempts: step.attempts }, 'message failed for good, stored as dead letter');
      return 'dead_letter';
    }
    const isPaused = this.#pause.failed(entity, now);
    const delayMs = Math.max(
      failure.retryAfterMs ?? 0,
      backoffCeilingMs(backoffs[step.backoff], step.attempts),
    );
    const attempts = isPaused ? before.attempts : step.attempts;
    await store.postpone(consumer.name, entity, { delayMs, failure: failure.class, attempts, error: text });
    log.warn({ ...fields, attempts, wait_ms: delayMs }, 'message failed, trying again');
    // Wake up when the entity is due, which may be before the next look.
    setTimeout(() => this.#wake.wake(), delayMs).unref();
    return 'retry';
  }

  async #storeDeadLetter(stored: StoredMessage, reason: string, attempts: number): Promise<void> {
    const { bus, db, store, consumer } = this.#options;
    await bus.storeDeadLetter({
      consumer: consumer.name,
      subject: stored.subject,
      headers: stored.headers,
      body: stored.body,
      entity: stored.entity,
      reason,
      attempts,
      key: stored.messageId,
    });
    await store.complete(db, consumer.name, stored);
  }

  #pauseFor({ dependency = 'a dependency', retryAfterMs }: Failure, error: unknown, now: number): void {
    const { log, consumer } = this.#options;
    if (this.#pause.reason === undefined) {
      log.warn(
        { err: error, consumer: consumer.name, dependency },
        'dependency unavailable, consumer paused',
      );
    }
    this.#pause.unavailable(`${dependency} is unavailable`, now, retryAfterMs);
  }

  /** The inbox itself could not be read or written. Its leases end by themselves. */
  #databaseFailed(error: unknown): void {
    if (error instanceof LeaseLostError) return;
    const { dependency = 'database', ...failure } = classifyFailure(error);
    this.#pauseFor({ ...failure, dependency }, error, performance.now());
  }
}

/** The conventions of OpenTelemetry for messages. */
function attributesOf({ subject, messageId }: StoredMessage, { name, stream }: ConsumerDecl) {
  return {
    'messaging.system': 'nats',
    'messaging.operation.name': 'process',
    'messaging.operation.type': 'process',
    'messaging.destination.name': stream,
    'messaging.destination.subscription.name': name,
    'messaging.message.id': messageId,
    'messaging.nats.subject': subject,
  };
}
