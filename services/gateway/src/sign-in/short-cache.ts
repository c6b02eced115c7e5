interface Entry<Value> {
  readonly value: Promise<Value>;
  readonly startedAtMs: number;
}

/**
 * Shares each read for a short time. The time counts from the start of the read, so a slow read does not extend it. A failed read is not
 * kept.
 */
export class ShortCache<Value> {
  readonly #entries = new Map<string, Entry<Value>>();
  readonly #keptMs: number;

  constructor(keptMs: number) {
    this.#keptMs = keptMs;
  }

  read(key: string, load: () => Promise<Value>): Promise<Value> {
    const nowMs = performance.now();
    // The entries are in the order of their start.
    for (const [oldKey, { startedAtMs }] of this.#entries) {
      if (nowMs - startedAtMs < this.#keptMs) break;
      this.#entries.delete(oldKey);
    }
    return this.#entries.getOrInsertComputed(key, () => {
      const entry = { value: load(), startedAtMs: nowMs };
      entry.value.catch(() => this.#entries.get(key) === entry && this.#entries.delete(key));
      return entry;
    }).value;
  }

  forget(key: string): void {
    this.#entries.delete(key);
  }
}
