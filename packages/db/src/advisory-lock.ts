import { createHash } from 'node:crypto';
import { LockConnection, type LockConnectionOptions } from './lock-connection.ts';

export type AdvisoryLockOptions = {
  /** Processes that use the same name and database compete for one lock. */
  readonly name: string;
  /** Another lock number than the one made from the name, to exclude other programs. */
  readonly key?: string;
} & (
  | LockConnectionOptions
  /** The locks of a service share one connection, because each one costs a process of PostgreSQL. */
  | { readonly connection: LockConnection }
);

/**
 * A PostgreSQL advisory lock. One replica does the job, the others wait. Two replicas can hold the lock for a moment after a lost
 * connection, so the job must be idempotent.
 */
export class AdvisoryLock implements AsyncDisposable {
  readonly name: string;
  readonly #key: string;
  readonly #connection: LockConnection;
  readonly #isShared: boolean;
  #asking: Promise<boolean> | undefined;
  #isDisposed = false;

  constructor(options: AdvisoryLockOptions) {
    this.name = options.name;
    this.#key = options.key ?? lockKey(options.name);
    this.#isShared = 'connection' in options;
    this.#connection = 'connection' in options ? options.connection : new LockConnection(options);
  }

  /** Takes the lock if it is free. Returns whether this process holds it. Call it before each action. False without a database. */
  async tryAcquire(): Promise<boolean> {
    if (this.#isDisposed) return false;
    this.#asking ??= this.#connection.tryAcquire(this.#key, this.name).finally(() => {
      this.#asking = undefined;
    });
    return await this.#asking;
  }

  /** Releases the lock at once. A lock on a shared connection ends with that connection. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#isDisposed = true;
    if (!this.#isShared) await this.#connection[Symbol.asyncDispose]();
  }
}

/** 64 bits of a hash: the same number in every process. The text is part of the hash and must not change. */
export function lockKey(name: string): string {
  return createHash('sha256').update(`duty ${name}`).digest().readBigInt64BE(0).toString();
}
