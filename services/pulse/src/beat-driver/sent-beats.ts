interface SentBeat {
  readonly index: number;
  readonly atMs: number;
}

/** The beats that this node sent, and whether it received them back. */
export class SentBeats {
  #last: SentBeat | undefined;
  /** The first sent beat that did not come back yet. */
  #unconfirmed: SentBeat | undefined;

  get lastIndex(): number | undefined {
    return this.#last?.index;
  }

  sent(index: number, atMs: number): void {
    this.#last = { index, atMs };
    this.#unconfirmed ??= this.#last;
  }

  /** The time until a beat came back, in milliseconds; null for beats of other nodes and for older ones. */
  received(index: number, arrivalMs: number): number | null {
    if (this.#unconfirmed !== undefined && index >= this.#unconfirmed.index) this.#unconfirmed = undefined;
    return this.#last?.index === index ? arrivalMs - this.#last.atMs : null;
  }

  /**
   * Call it when a connection breaks. Returns the first beat that was lost, if any. A beat is lost when all
   * connections of its time have broken, also if one of them is open again.
   *
   * @param listeningSinceMs when the oldest open connection began; infinite without one
   */
  lost(listeningSinceMs: number): number | undefined {
    const first = this.#unconfirmed;
    if (first === undefined || first.atMs >= listeningSinceMs) return undefined;
    this.#unconfirmed = undefined;
    return first.index;
  }
}
