import { setTimeout as wait } from 'node:timers/promises';
import { type ConsumerMessages, type JsMsg } from '@nats-io/jetstream';
import { type Bus, ORIGINAL_SUBJECT_HEADER } from '@whoosh/bus';
import { type ConsumerDecl } from '@whoosh/contracts';
import { classifyFailure } from '@whoosh/contracts/failures';
import { WakeSignal } from '@whoosh/lifecycle';
import { backoffMs } from '@whoosh/stdx';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { ensureInboxConsumer, READER_GROUP } from './inbox-consumer.ts';
import { type InboxMetrics } from './inbox-metrics.ts';
import { type InboxStore, type ReceivedMessage } from './inbox-store.ts';
import { type MissedEvent, type MissedEvents } from './missed-events.ts';

/** Finds the entity of a message. Messages of one entity are handled one after another. */
export type EntityOf = (message: Omit<ReceivedMessage, 'entity' | 'messageId'>) => string | undefined;

interface InboxReaderOptions {
  readonly bus: Bus;
  readonly store: InboxStore;
  readonly consumer: ConsumerDecl;
  readonly entityOf?: EntityOf | undefined;
  /** Only for a consumer of events. */
  readonly missed: MissedEvents | undefined;
  readonly openMax: number;
  readonly metrics: InboxMetrics;
  readonly log: Log;
  /** Whether no handler needs the message. Such a message is acknowledged and not stored. */
  readonly ignores: (message: MissedEvent) => boolean;
  /** Stores messages in the table. */
  readonly append: (messages: readonly ReceivedMessage[]) => Promise<void>;
}

const BATCH_MAX = 200;
const PULL = { group: READER_GROUP, max_messages: 400, expires: 5_000 } as const;
const REOPEN = { baseMs: 50, maxMs: 2_000 };
/** The stream keeps the rest while this many messages are open. */
export const OPEN_MAX = 50_000;
const FULL_CHECK_MS = 1_000;
/** Counting takes time, so only look after this many stored messages. */
const COUNT_EVERY = 1_000;
/** The former reader may store its last messages. Nothing else wakes this one then. */
const OLDER_CHECK_MS = 100;
const SLEEP_MS_MAX = 60_000;
const PIN_HEADER = 'Nats-Pin-Id';

interface Delivery {
  readonly message: JsMsg;
  readonly received: ReceivedMessage;
}

/**
 * Moves messages from the stream to the table `<service>_inbox`. Acknowledges them after the commit. One replica reads;
 * another one takes over 5 s after a crash, and at once after a normal stop.
 */
export class InboxReader {
  readonly #options: InboxReaderOptions;
  readonly #arrived = new WakeSignal();
  #received: Delivery[] = [];
  #messages: ConsumerMessages | undefined;
  #pin = '';
  /** Another reader may have older messages that are not stored yet. */
  #isPinNew = false;
  #storedSinceCount = 0;
  #isFull = false;

  constructor(options: InboxReaderOptions) {
    this.#options = options;
  }

  /** Whether reading is paused because too many messages are open. */
  get isFull(): boolean {
    return this.#isFull;
  }

  /** Creates the consumer on the server. {@link run} needs it. */
  async open(): Promise<void> {
    const { bus, consumer } = this.#options;
    await bus.ensureStreams([consumer.stream]);
    await ensureInboxConsumer(bus.jsm, consumer);
  }

  /** Reads until the signal aborts. Survives every failure of the database and of NATS. */
  async run(signal: AbortSignal): Promise<void> {
    const { log, consumer } = this.#options;
    for (let failures = 0; !signal.aborted;) {
      try {
        await this.#waitForSpace(signal);
        await this.#read(signal);
        failures = 0;
      } catch (error) {
        failures += 1;
        log.warn({ err: error, consumer: consumer.name }, 'inbox reader failed, starting again');
        await wait(backoffMs(REOPEN, failures, Math.random()), undefined, { signal }).catch(() => undefined);
      }
    }
  }

  /** Asks NATS again. After a lost connection, the server has forgotten the former requests. */
  refresh(): void {
    this.#messages?.stop();
  }

  /** Stores the events that the stream has not delivered. The table ignores one that still arrives. */
  async catchUp({ needsAll = false } = {}): Promise<void> {
    const { missed, consumer, log } = this.#options;
    if (missed === undefined || this.#isFull) return;
    for await (const events of missed.find({ needsAll })) {
      const stored = await this.store(events);
      if (stored === 0) continue;
      log.info({ consumer: consumer.name, events: stored }, 'events read from the outboxes');
      if (!(await this.#hasSpace())) return;
    }
  }

  /** Stores events that do not come from the stream. Returns how many of them the consumer does not ignore. */
  async store(events: readonly MissedEvent[]): Promise<number> {
    const wanted = events.filter((event) => !this.#isIgnored(event));
    if (wanted.length > 0) await this.#append(wanted.map((event) => this.#withEntity(event)));
    return wanted.length;
  }

  async #waitForSpace(signal: AbortSignal): Promise<void> {
    const { consumer, log, openMax } = this.#options;
    while (!signal.aborted && !(await this.#hasSpace())) {
      if (!this.#isFull) log.warn({ consumer: consumer.name, open: openMax }, 'inbox full, reading paused');
      this.#isFull = true;
      await wait(FULL_CHECK_MS, undefined, { signal }).catch(() => undefined);
    }
    this.#isFull = false;
  }

  async #hasSpace(): Promise<boolean> {
    const { store, consumer, openMax, metrics } = this.#options;
    const open = await store.countOpen(consumer.name, openMax);
    metrics.open.set({ consumer: consumer.name }, open);
    this.#storedSinceCount = 0;
    return open < openMax;
  }

  async #read(signal: AbortSignal): Promise<void> {
    const { bus, consumer, openMax } = this.#options;
    const countEvery = Math.min(COUNT_EVERY, openMax);
    await this.open();
    // A new stream can have later events of an entity, which must not overtake the lost ones.
    await this.catchUp({ needsAll: true });
    const handle = await bus.js.consumers.get(consumer.stream, consumer.name);
    this.#received = [];
    const messages = await handle.consume({ ...PULL, abort_on_missing_resource: true });
    this.#messages = messages;
    const stop = () => messages.stop();
    signal.addEventListener('abort', stop, { once: true });
    let isEnded = false;
    const receiving = this.#receive(messages).finally(() => {
      isEnded = true;
      this.#arrived.wake();
    });
    // Awaited below. Until then, its error would count as unhandled and end the process.
    receiving.catch(() => undefined);
    try {
      if (signal.aborted) stop();
      while (!isEnded || this.#received.length > 0) {
        if (this.#received.length === 0) await this.#arrived.sleep(SLEEP_MS_MAX);
        else if (!this.#isPinNew) await this.#storeBatch();
        else if (!(await this.#hasOlderMessages())) {
          // NATS delivers the received messages again, to the next reader.
          if (isEnded) break;
          await this.#arrived.sleep(OLDER_CHECK_MS);
        }
        if (this.#storedSinceCount >= countEvery && !(await this.#hasSpace())) stop();
      }
    } finally {
      signal.removeEventListener('abort', stop);
      messages.stop();
      await receiving;
      await this.#unpin();
    }
  }

  async #receive(messages: ConsumerMessages): Promise<void> {
    for await (const message of messages) {
      const pin = message.headers?.get(PIN_HEADER) ?? '';
      if (pin !== this.#pin) {
        this.#pin = pin;
        this.#isPinNew = true;
      }
      const received = this.#toReceived(message);
      if (this.#isIgnored(received)) {
        message.ack();
        continue;
      }
      this.#received.push({ message, received });
      this.#arrived.wake();
    }
  }

  /**
   * Whether all messages that NATS has delivered to any reader are here or stored. Only then newer ones may be stored: handlers follow the order
   * of the table. NATS delivers again what the former reader does not store.
   */
  async #hasOlderMessages(): Promise<boolean> {
    const { bus, store, consumer } = this.#options;
    const pin = this.#pin;
    const received = new Map(
      this.#received.map(({ message }) => [message.info.streamSequence, messageIdOf(message)]),
    );
    const { num_ack_pending: unacknowledged } = await bus.jsm.consumers.info(consumer.stream, consumer.name);
    // Ask PostgreSQL after NATS: a message that is not stored now was not acknowledged then, so it is in the number.
    const stored = await store.findStored(consumer.name, [...received.values()]);
    this.#received = this.#received.filter(({ message }) => {
      const isStored = stored.has(messageIdOf(message));
      if (isStored) message.ack();
      return !isStored;
    });
    const unstored = [...received.values()].filter((id) => !stored.has(id));
    if (unstored.length < unacknowledged || pin !== this.#pin) return false;
    this.#isPinNew = false;
    return true;
  }

  async #storeBatch(): Promise<void> {
    this.#received.sort((a, b) => a.message.info.streamSequence - b.message.info.streamSequence);
    const batch = this.#received.splice(0, BATCH_MAX);
    await this.#append(batch.map(({ received }) => received));
    for (const { message } of batch) message.ack();
    this.#storedSinceCount += batch.length;
  }

  async #append(batch: readonly ReceivedMessage[]): Promise<void> {
    try {
      await this.#options.append(batch);
    } catch (error) {
      if (!isMessageAtFault(error)) throw error;
      // PostgreSQL rejects one of the messages: store the others without it.
      for (const received of batch) await this.#storeOne(received);
    }
  }

  async #storeOne(received: ReceivedMessage): Promise<void> {
    const { bus, append, consumer, log } = this.#options;
    try {
      await append([received]);
    } catch (error) {
      if (!isMessageAtFault(error)) throw error;
      const { messageId: key, ...message } = received;
      log.error(
        { err: error, consumer: consumer.name, subject: message.subject },
        'message cannot be stored, stored as dead letter',
      );
      const reason = error instanceof Error ? error.message : String(error);
      await bus.storeDeadLetter({ ...message, consumer: consumer.name, reason, attempts: 1, key });
    }
  }

  #toReceived(message: JsMsg): ReceivedMessage {
    const headers: Record<string, string> = {};
    for (const name of message.headers?.keys() ?? []) headers[name] = message.headers?.get(name) ?? '';
    const subject = headers[ORIGINAL_SUBJECT_HEADER] ?? message.subject;
    return this.#withEntity({ messageId: messageIdOf(message), subject, headers, body: message.data });
  }

  #withEntity({ messageId, subject, headers, body }: MissedEvent): ReceivedMessage {
    const entity = this.#options.entityOf?.({ subject, headers, body }) ?? subject.split('.').at(-1) ?? '';
    return { messageId, entity, subject, headers, body };
  }

  #isIgnored(event: MissedEvent): boolean {
    const isIgnored = this.#options.ignores(event);
    if (isIgnored) this.#options.missed?.noteIgnored(event.messageId);
    return isIgnored;
  }

  /** Lets another replica read at once. */
  async #unpin(): Promise<void> {
    const { bus, consumer } = this.#options;
    if (this.#pin === '' || !bus.isConnected()) return;
    this.#pin = '';
    // When this fails, the next reader only starts later.
    await bus.jsm.consumers.unpin(consumer.stream, consumer.name, READER_GROUP).catch(() => undefined);
  }
}

function messageIdOf({ headers, info }: JsMsg): string {
  return headers?.get('Nats-Msg-Id') || `${info.stream}:${info.streamSequence}`;
}

function isMessageAtFault(error: unknown): boolean {
  const failure = classifyFailure(error);
  return failure.class === 'invalid' && failure.needsProbe !== true;
}
