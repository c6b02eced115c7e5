import { DeliverPolicy, type JsMsg } from '@nats-io/jetstream';
import { type Bus, readConsumer } from '@whoosh/bus';
import { STREAMS } from '@whoosh/contracts';
import { EventRing, type StoredFrame } from '../domain/event-ring.ts';

const STREAM = STREAMS.WHOOSH_EVENTS.name;
const EVENT_SUBJECTS = 'whoosh.v1.event.>';
const RING_FRAMES_MAX = 5_000;
const RING_CHARACTERS_MAX = 32 * 1024 * 1024;
/** NATS deletes an unused consumer after this time. */
const INACTIVE_MS = 30_000;
const BATCH_MAX = 200;
const BATCH_WAIT_MS = 1_000;
const STREAM_CHECK_MS = 5_000;

type Listener = (frame: StoredFrame) => void;

/**
 * Reads the event stream once per process and sends each event to all clients, in order and without duplicates. A client that reconnects
 * gets the missed events from memory, and older ones from the stream.
 */
export class EventFeed {
  readonly #bus: Bus;
  readonly #listeners = new Set<Listener>();
  #ring: EventRing | undefined;

  constructor(bus: Bus) {
    this.#bus = bus;
  }

  /** Whether the feed reads the stream. */
  get isOpen(): boolean {
    return this.#ring !== undefined;
  }

  /** Reads the stream until `signal` aborts. After an error, the caller starts it again, and it continues where it stopped. */
  async follow(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) await this.#followUntilReconnect(signal);
  }

  async #followUntilReconnect(signal: AbortSignal): Promise<void> {
    const { state } = await this.#bus.jsm.streams.info(STREAM);
    // A new stream starts at sequence 1 again. Then the events in memory belong to the old stream.
    if (this.#ring === undefined || this.#ring.newest > state.last_seq) {
      this.#ring = new EventRing({
        framesMax: RING_FRAMES_MAX,
        charactersMax: RING_CHARACTERS_MAX,
        coversFrom: state.last_seq + 1,
      });
    }
    const consumer = await this.#consumer(this.#ring.newest + 1);
    const lost = new AbortController();
    // The consumer would wait silently for the next sequence of a stream that NATS has lost.
    const check = setInterval(() => {
      const newest = this.#ring?.newest ?? 0;
      this.bounds().then(
        ({ last }) => last < newest && lost.abort(),
        () => undefined,
      );
    }, STREAM_CHECK_MS);
    const messages = readConsumer(consumer, {
      connection: this.#bus.connection,
      batchMax: BATCH_MAX,
      signal: AbortSignal.any([signal, lost.signal]),
    });
    try {
      for await (const message of messages) this.#onMessage(message);
    } finally {
      clearInterval(check);
    }
    if (lost.signal.aborted) throw new Error(`NATS has lost events of ${STREAM}`);
  }

  #onMessage(message: JsMsg): void {
    const frame = frameOf(message);
    if (frame === undefined || this.#ring?.add(frame) !== true) return;
    for (const listener of this.#listeners) listener(frame);
  }

  /**
   * Calls `listener` for each new event until the returned function is called. Before that, calls `past.replay` for each event after
   * `past.after`, and waits for it, because a client can be slow.
   */
  async subscribe(
    listener: Listener,
    past: { after: number | undefined; replay: (frame: StoredFrame) => Promise<void>; signal: AbortSignal },
  ): Promise<() => void> {
    let after = past.after ?? this.#ring?.newest;
    while (!past.signal.aborted && after !== undefined) {
      const known = this.#ring?.after(after);
      // No `await` between this check and adding the listener, otherwise an event could be lost.
      if (known === undefined) after = await this.#replayFromStream(after, past);
      else if (known.length === 0) break;
      else
        for (const frame of known) {
          await past.replay(frame);
          after = frame.id;
        }
    }
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** The first and last sequence in the stream. */
  async bounds(): Promise<{ first: number; last: number }> {
    const { state } = await this.#bus.jsm.streams.info(STREAM);
    return { first: state.first_seq, last: state.last_seq };
  }

  /** Replays the stream up to its present end. Returns the last replayed sequence. */
  async #replayFromStream(
    after: number,
    past: { replay: (frame: StoredFrame) => Promise<void>; signal: AbortSignal },
  ): Promise<number> {
    const end = this.#ring?.newest ?? (await this.bounds()).last;
    const consumer = await this.#consumer(after + 1);
    let reached = after;
    while (reached < end && !past.signal.aborted) {
      const batch = await consumer.fetch({ max_messages: BATCH_MAX, expires: BATCH_WAIT_MS });
      let count = 0;
      for await (const message of batch) {
        count += 1;
        reached = message.seq;
        const frame = frameOf(message);
        if (frame) await past.replay(frame);
        if (message.info.pending === 0 || reached >= end) break;
      }
      // The stream no longer contains the events up to `end`.
      if (count === 0) break;
    }
    await consumer.delete().catch(() => false);
    return past.signal.aborted ? reached : Math.max(reached, end);
  }

  async #consumer(fromSequence: number) {
    return this.#bus.js.consumers.get(STREAM, {
      filter_subjects: EVENT_SUBJECTS,
      deliver_policy: DeliverPolicy.StartSequence,
      opt_start_seq: fromSequence,
      inactive_threshold: INACTIVE_MS,
    });
  }
}

/** Converts an event to a message for the clients. Returns undefined for a message that is not JSON. */
function frameOf(message: JsMsg): StoredFrame | undefined {
  try {
    const body = message.json<{ type?: unknown }>();
    const event = typeof body.type === 'string' ? body.type : 'message';
    return { id: message.seq, event, data: JSON.stringify(body) };
  } catch {
    return undefined;
  }
}
