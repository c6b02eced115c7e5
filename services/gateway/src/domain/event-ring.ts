import { assert } from '@whoosh/stdx';
import { type Frame } from './sse.ts';

export interface StoredFrame extends Frame {
  readonly id: number;
  /** For a part of a transcript: the deployment or assignment in which the agent has sent it. Clients do not get it. */
  readonly seatId?: string | undefined;
}

/**
 * Keeps the newest events in memory, up to a number of events and of characters. A client that reconnects soon gets the missed events
 * from here. Only a client that was disconnected for longer needs a read from the stream.
 */
export class EventRing {
  readonly #framesMax: number;
  readonly #charactersMax: number;
  #frames: StoredFrame[] = [];
  #characters = 0;
  #coversFrom: number;

  /** `coversFrom`: the ring contains all events from this sequence on. */
  constructor(limits: { framesMax: number; charactersMax: number; coversFrom: number }) {
    this.#framesMax = limits.framesMax;
    this.#charactersMax = limits.charactersMax;
    this.#coversFrom = limits.coversFrom;
  }

  /** Returns false for a known event. A consumer that was reset reads some events again. */
  add(frame: StoredFrame): boolean {
    if (frame.id <= this.newest) return false;
    this.#frames.push(frame);
    this.#characters += frame.data.length;
    while (this.#frames.length > this.#framesMax || this.#characters > this.#charactersMax) {
      const dropped = this.#frames.shift();
      assert(dropped !== undefined, 'a ring that exceeds its limits is not empty');
      this.#characters -= dropped.data.length;
      this.#coversFrom = dropped.id + 1;
    }
    return true;
  }

  get newest(): number {
    return this.#frames.at(-1)?.id ?? this.#coversFrom - 1;
  }

  /** Returns all events after `sequence`, or undefined when the ring no longer contains some of them. */
  after(sequence: number): readonly StoredFrame[] | undefined {
    if (sequence + 1 < this.#coversFrom) return undefined;
    return this.#frames.filter(({ id }) => id > sequence);
  }
}
