import { type Kysely } from 'kysely';
import { type DB } from './schema.ts';
import { transaction } from './transaction.ts';

/** Reads several tables as they were at one moment, so that a view never mixes two revisions of an entity. */
export async function readSnapshot<T>(db: Kysely<DB>, read: (trx: Kysely<DB>) => Promise<T>): Promise<T> {
  return await transaction(db, read, { isolation: 'repeatable read', access: 'read only' });
}
