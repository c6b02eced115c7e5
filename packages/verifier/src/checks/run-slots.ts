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

  /** A run needs no free slot while the one that is needed now waits for it. */
  borrow(): RunSlot | undefined {
    return this.#open(new AsyncDisposableStack());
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

  /** Ends the runs that have a slot, and gives no further one. Returns whether there were any. */
  async close(): Promise<boolean> {
    this.#closed.abort();
    return (await Promise.all(this.#taken)).length > 0;
  }
}
