/** Decides whether this machine can afford a run beside the one that is needed now. All verifiers with the same cache share its slots. */
import { type Cache } from '@whoosh/workspace';

const FREE_BYTES_PER_RUN = 1024 ** 3;

export interface RunSlot extends AsyncDisposable {
  /** Aborts when the run must give up its slot. */
  readonly signal: AbortSignal;
}

export class RunSlots {
  /** Whether runs have no port and no file in common. */
  readonly isSeparate: boolean;
  /** Each of these deletes checkouts that no run uses now, and returns whether there were any. */
  readonly idleCheckouts: Set<() => Promise<boolean>> = new Set();
  readonly #cache: Pick<Cache, 'tryLock'>;
  readonly #slots: number;
  readonly #closed = new AbortController();
  readonly #taken = new Set<Promise<void>>();

  constructor(cache: Pick<Cache, 'tryLock'>, slots: number, isSeparate: boolean) {
    this.#cache = cache;
    this.#slots = slots;
    this.isSeparate = isSeparate;
  }

  /**
   * Returns undefined when no slot is free.
   *
   * @param purpose names work that only one of all verifiers has to do
   */
  async take(purpose?: string): Promise<RunSlot | undefined> {
    await using locks = new AsyncDisposableStack();
    if (purpose !== undefined && !locks.use(await this.#cache.tryLock(purpose))) return undefined;
    const slots = Math.min(this.#slots, Math.floor(process.availableMemory() / FREE_BYTES_PER_RUN));
    for (let index = 0; index < slots; index += 1) {
      if (locks.use(await this.#cache.tryLock(`extra run ${index}`))) return this.#open(locks);
    }
    return undefined;
  }

  #open(locks: AsyncDisposableStack): RunSlot | undefined {
    if (this.#closed.signal.aborted) return undefined;
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#taken.add(promise);
    const held = locks.move();
    return {
      signal: this.#closed.signal,
      [Symbol.asyncDispose]: async () => {
        this.#taken.delete(promise);
        resolve();
        await held.disposeAsync();
      },
    };
  }

  /** Makes room on the disk, and gives no further slot. Returns whether it has ended a run or deleted a checkout. */
  async close(): Promise<boolean> {
    this.#closed.abort();
    const { length } = await Promise.all(this.#taken);
    return (await Array.fromAsync(this.idleCheckouts, (close) => close())).includes(true) || length > 0;
  }
}
