import { BoundedMap } from '@whoosh/stdx';

/** Keeps results that are costly to get and never change. When it is full, the oldest one goes. A failure is not kept. */
export class Memo<T> {
  readonly #entries: BoundedMap<string, Promise<T>>;

  constructor(entriesMax: number) {
    this.#entries = new BoundedMap(entriesMax);
  }

  async get(key: readonly (string | number | boolean | null)[], compute: () => Promise<T>): Promise<T> {
    const name = JSON.stringify(key);
    const result = this.#entries.getOrInsertComputed(name, compute);
    try {
      return await result;
    } catch (error) {
      this.#entries.delete(name);
      throw error;
    }
  }
}
