import { ShortCache } from './short-cache.ts';

const TIMEOUT_MS = 2_000;

/** A value of another service that many requests need. While this service does not answer, the last one counts. */
export class LastKnown<Value> {
  #value: Value;
  readonly #cache: ShortCache<Value>;
  readonly #load: (timeoutMs: number) => Promise<Value>;
  #reads = 0;

  constructor(first: Value, keptMs: number, load: (timeoutMs: number) => Promise<Value>) {
    this.#value = first;
    this.#cache = new ShortCache(keptMs);
    this.#load = load;
  }

  get value(): Value {
    return this.#value;
  }

  read(): Promise<Value> {
    return this.#cache.read('', async () => {
      const number = (this.#reads += 1);
      const value = await this.#load(TIMEOUT_MS).catch(() => this.#value);
      // A slow answer must not replace a newer one.
      if (number === this.#reads) this.#value = value;
      return value;
    });
  }

  reload(): Promise<Value> {
    this.#cache.forget('');
    return this.read();
  }
}
