const EVERY_MS = 1_000;
/** The shortest of the last measurements counts. The others were delayed somewhere. */
const SAMPLES_MAX = 8;

/** Something that answers at once, such as a NATS connection with ping and pong. */
export interface Echo {
  flush(): Promise<void>;
}

/**
 * Measures the round trip to the NATS server. It is about the time that a beat needs from an equally distant
 * leader to this node. One ping per second more does not disturb the beat.
 */
export class RoundTrip implements Disposable {
  readonly #echo: Echo;
  readonly #samplesMs: number[] = [];
  readonly #timer: NodeJS.Timeout;
  #isAsking = false;

  /** @param pingMs a connection that pings rarely is measured as rarely */
  constructor(echo: Echo, pingMs = 0) {
    this.#echo = echo;
    this.#timer = setInterval(() => void this.measure(), Math.max(EVERY_MS, pingMs));
    void this.measure();
  }

  /** Undefined before the first answer. */
  get ms(): number | undefined {
    return this.#samplesMs.length === 0 ? undefined : Math.min(...this.#samplesMs);
  }

  /** One measurement at a time. A failed one does not count. */
  async measure(): Promise<void> {
    if (this.#isAsking) return;
    this.#isAsking = true;
    const askedAtMs = performance.now();
    try {
      await this.#echo.flush();
      this.#samplesMs.push(performance.now() - askedAtMs);
      if (this.#samplesMs.length > SAMPLES_MAX) this.#samplesMs.shift();
    } catch {
      // The connection was lost or closed. The next connection measures again.
    } finally {
      this.#isAsking = false;
    }
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }
}
