import { type Bus, type SharedWakeUps } from '@whoosh/bus';
import { type ConsumerDecl, type EventContract, readEvent } from '@whoosh/contracts';
import { classifyFailure, type Failure } from '@whoosh/contracts/failures';
import { backoffCeilingMs } from '@whoosh/stdx';
import { inSpan, type Log, withRemoteTrace } from '@whoosh/lifecycle/telemetry';
import { DueTime } from './due-time.ts';
import { type InboxHandler, type InboxMessage, isEventSubject, LeaseLostError } from './inbox-message.ts';
import { type InboxMetrics } from './inbox-metrics.ts';
import {
  type InboxStore,
  type ReceivedMessage,
  type StoredMessage,
  type TakenEntity,
} from './inbox-store.ts';
import { type Backoffs, type FailureRecord, nextStep } from './next-step.ts';
import { Pause } from './pause.ts';
import { type Probe, probeFirst } from './probe.ts';

export interface InboxWorkersOptions {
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
  readonly signal: AbortSignal;
}

type Outcome = 'done' | 'retry' | 'dead_letter' | 'paused' | 'deferred' | 'lease_lost';

/** A paused consumer looks this often whether another replica has handled its messages. */
const PAUSED_POLL_MS = 500;
const SLEEP_MS_MAX = 60_000;
const NO_FAILURES: FailureRecord = { failure: null, attempts: 0, failingSince: null };

/** A message that breaks its contract. Another message of the same entity can be valid. */
class InvalidMessageError extends Error {
  override readonly name = 'InvalidMessageError';
}

/** The work on one entity. */
interface Turn {
  /** Its last message is done, and another process can have taken it. */
  isReleased: boolean;
}

/** Takes entities from the inbox and handles the messages of each one in order, several entities at once. */
export class InboxWorkers {
  readonly #options: InboxWorkersOptions;
  readonly #running = new Map<string, Promise<void>>();
  readonly #pause = new Pause();
  /** Entities that this process has taken once more while their worker still runs. */
  readonly #takenAgain = new Set<string>();
  readonly #due = new DueTime();
  readonly #replicas: SharedWakeUps;
  /** The workers that running statements may find entities for. */
  #reserved = 0;

  constructor(options: InboxWorkersOptions) {
    this.#options = options;
    this.#replicas = options.bus.shareWakeUps(options.consumer.name, () => this.wake());
  }

  /** Why the consumer is paused, and since when. Undefined when it works. */
  get pause(): { readonly reason: string; readonly since: Date } | undefined {
    const { reason } = this.#pause;
    const sinceMs = Date.now() - this.#pause.lastsMs(performance.now());
    return reason === undefined ? undefined : { reason, since: new Date(sinceMs) };
  }

  /** Looks for work now. */
  wake(): void {
    this.#due.now();
  }

  /** Stores messages, and hands them to free workers without reading them again. */
  async store(messages: readonly ReceivedMessage[]): Promise<void> {
    const { store, consumer, signal } = this.#options;
    // Entities that wait in the table go first.
    const mayClaim = !signal.aborted && !this.#due.isDue && this.#pause.reason === undefined;
    const entities = new Set(messages.map(({ entity }) => entity));
    const wanted = mayClaim ? [...entities].slice(0, this.#free()) : [];
    const { claimed, hasOthers } = await this.#reserving(wanted.length, async () => {
      const appended = await store.append(consumer.name, messages, wanted);
      for (const [entity, open] of appended.claimed) this.#start({ entity, ...NO_FAILURES }, open);
      return appended;
    });
    if (!hasOthers) return;
    this.wake();
    if (signal.aborted || entities.size - claimed.size > this.#free()) this.#replicas.wakeOthers();
  }

  async renewLeases(): Promise<void> {
    if (this.#running.size === 0) return;
    await this.#options.store.renewLeases(this.#options.consumer.name, [...this.#running.keys()]);
  }

  /** Takes entities until the signal aborts. */
  async run(): Promise<void> {
    const { signal, metrics, consumer } = this.#options;
    while (!signal.aborted) {
      const isDue = this.#due.isDue || this.#pause.reason !== undefined;
      const free = isDue ? this.#free() : 0;
      if (free > 0) await this.#reserving(free, () => this.#takeEntities(free));
      const isPaused = this.#pause.reason !== undefined;
      metrics.paused.set({ consumer: consumer.name }, isPaused ? 1 : 0);
      const pausedMs = Math.min(PAUSED_POLL_MS, this.#pause.waitMs(performance.now()) || PAUSED_POLL_MS);
      await this.#due.sleep(isPaused ? pausedMs : SLEEP_MS_MAX, signal, isDue && free === 0);
    }
  }

  /** Waits for the messages in work. The other replicas take over the rest. */
  async finish(): Promise<void> {
    await Promise.all(this.#running.values());
    this.#replicas.wakeOthers();
    this.#replicas[Symbol.dispose]();
  }

  #free(): number {
    const busy = this.#running.size + this.#reserved;
    return Math.max(0, this.#pause.slots(this.#options.concurrency, busy, performance.now()));
  }

  async #reserving<T>(workers: number, work: () => Promise<T>): Promise<T> {
    this.#reserved += workers;
    try {
      return await work();
    } finally {
      this.#reserved -= workers;
      if (workers > 0) this.#due.workerFreed();
    }
  }

  async #takeEntities(free: number): Promise<void> {
    const { store, consumer } = this.#options;
    this.#due.clear();
    try {
      const { taken, dueInMs } = await store.take(consumer.name, free);
      for (const entity of taken) this.#start(entity);
      if (taken.length === free) this.#due.now();
      else if (dueInMs !== null) this.#due.after(dueInMs);
      // Another replica may have handled all messages. Then there is nothing to try, and no reason to stay paused.
      const isPaused = this.#pause.reason !== undefined;
      if (isPaused && taken.length === 0 && (await store.countOpen(consumer.name, 1)) === 0)
        this.#pause.end();
    } catch (error) {
      this.#databaseFailed(error);
    }
  }

  #start(taken: TakenEntity, messages?: readonly StoredMessage[]): void {
    const { entity } = taken;
    // Its lease has ended, or its handler goes on after the last commit. No second worker may run beside it.
    if (this.#running.has(entity)) this.#takenAgain.add(entity);
    else this.#running.set(entity, this.#work(taken, messages));
  }

  async #work(taken: TakenEntity, messages: readonly StoredMessage[] | undefined): Promise<void> {
    const { entity } = taken;
    const turn: Turn = { isReleased: false };
    const failed = (error: unknown) => this.#databaseFailed(error);
    await this.#handleEntity(taken, messages, turn).catch(failed);
    while (this.#takenAgain.delete(entity)) {
      turn.isReleased = false;
      await this.#release(entity).catch(failed);
    }
    this.#running.delete(entity);
    // The next query also tells when an entity that has failed is due.
    if (!turn.isReleased || this.#pause.reason !== undefined) this.wake();
    else this.#due.workerFreed();
  }

  async #handleEntity(
    { entity, ...record }: TakenEntity,
    known: readonly StoredMessage[] | undefined,
    turn: Turn,
  ): Promise<void> {
    const { store, consumer, signal } = this.#options;
    const next = async () => (signal.aborted ? [] : await store.next(consumer.name, entity));
    let before: FailureRecord = record;
    for (let messages = known ?? (await next()); messages.length > 0; messages = await next()) {
      for (const message of messages) {
        if (signal.aborted) break;
        const outcome = await withRemoteTrace(message.headers['traceparent'], () =>
          this.#handleMessage(message, before, turn, messages),
        );
        if (turn.isReleased || outcome === 'retry' || outcome === 'paused' || outcome === 'lease_lost')
          return;
        before = NO_FAILURES;
      }
    }
    await this.#release(entity);
  }

  async #release(entity: string): Promise<void> {
    await this.#options.store.release(this.#options.consumer.name, entity);
    // Another version may know the messages that are left.
    this.#replicas.wakeOthers();
  }

  async #handleMessage(
    stored: StoredMessage,
    before: FailureRecord,
    turn: Turn,
    batch: object,
  ): Promise<Outcome> {
    const { consumer, metrics, store } = this.#options;
    const startedAt = performance.now();
    let outcome: Outcome = 'done';
    let isDone = false;
    let isLast = false;
    const lease: InboxMessage['lease'] = {
      complete: async (trx) => void (isLast = await store.complete(consumer.name, stored, trx)),
      committed: () => {
        isDone = true;
        turn.isReleased = isLast;
      },
    };
    try {
      const message = { ...this.#toMessage(stored, before, lease), batch };
      await inSpan(
        `process ${consumer.name}`,
        { kind: 'consumer', attributes: attributesOf(stored, consumer) },
        () => this.#options.handler(message),
      );
      // The handler had nothing to change, or changed it without the message.
      if (!isDone) turn.isReleased = await store.complete(consumer.name, stored);
      // The entities that the pause has held back are due.
      if (this.#pause.reason !== undefined) this.wake();
      this.#pause.end();
    } catch (error) {
      outcome = await this.#failed(stored, before, error);
      if (outcome === 'dead_letter' && !isDone) turn.isReleased = await store.complete(consumer.name, stored);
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
    if (!isEventSubject(subject)) return { ...common, eventId: messageId, body };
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
    return 'retry';
  }

  async #storeDeadLetter(stored: StoredMessage, reason: string, attempts: number): Promise<void> {
    const { bus, consumer } = this.#options;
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
