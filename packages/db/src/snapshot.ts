import { guardTransaction } from '@whoosh/lifecycle';
import { type Kysely } from 'kysely';
import { type DB } from './schema.ts';

/** Reads several tables as they were at one moment, so that a view never mixes two revisions of an entity. */
export async function readSnapshot<T>(db: Kysely<DB>, read: (trx: Kysely<DB>) => Promise<T>): Promise<T> {
  const transaction = db.transaction().setIsolationLevel('repeatable read').setAccessMode('read only');
  return await guardTransaction(() => transaction.execute((trx) => read(trx)));
}
