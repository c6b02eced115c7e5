import { setTimeout as wait } from 'node:timers/promises';
import { guardTransaction } from '@whoosh/lifecycle';
import { backoffMs } from '@whoosh/stdx';
import { type AccessMode, type IsolationLevel, type Kysely, type Transaction } from 'kysely';
import { type DB } from './schema.ts';
import { isRetryable } from './sqlstate.ts';

/** Runs statements: the pool, or one transaction. */
export type Connection = Kysely<DB>;

/** After this many attempts, the caller gets the error. */
export const TRANSACTION_ATTEMPTS_MAX = 5;
const BACKOFF = { baseMs: 10, maxMs: 200 };

/**
 * Runs `fn` in one transaction and commits it. After a conflict with another transaction (40001, 40P01) or with a migration, runs
 * `fn` again. So `fn` may only have effects that a rollback undoes.
 */
export async function transaction<T>(
  db: Kysely<DB>,
  fn: (trx: Transaction<DB>) => Promise<T>,
  { isolation = 'read committed', access }: { isolation?: IsolationLevel; access?: AccessMode } = {},
): Promise<T> {
  const isolated = db.transaction().setIsolationLevel(isolation);
  const builder = access === undefined ? isolated : isolated.setAccessMode(access);
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await guardTransaction(() => builder.execute(fn));
    } catch (cause) {
      if (attempt >= TRANSACTION_ATTEMPTS_MAX || !isRetryable(cause)) throw cause;
      await wait(backoffMs(BACKOFF, attempt, Math.random()));
    }
  }
}
