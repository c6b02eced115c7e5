/** Keeps results that are costly to get and never change. When it is full, the oldest one goes. A failure is not kept. */
export class Memo<T> {
  readonly #entries = new Map<string, Promise<T>>();
  readonly #entriesMax: number;

  constructor(entriesMax: number) {
    this.#entriesMax = entriesMax;
  }

  async get(key: readonly (string | number | boolean | null)[], compute: () => Promise<T>): Promise<T> {
    const name = JSON.stringify(key);
    const result = this.#entries.getOrInsertComputed(name, compute);
    const [oldest = ''] = this.#entries.keys();
    if (this.#entries.size > this.#entriesMax) this.#entries.delete(oldest);
    try {
      return await result;
    } catch (error) {
      this.#entries.delete(name);
      throw error;
    }
  }
}
