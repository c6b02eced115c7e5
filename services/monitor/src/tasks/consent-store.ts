/** The column `task_attempts.consents`. Only the reconciliation of an attempt writes it. */
import { type Connection } from '@whoosh/db';
import { sql } from 'kysely';
import { ofAttempt } from '../base/row-keys.ts';
import { type StoredConsent } from './domain/standing-consents.ts';
import { type AttemptKey } from './domain/work.ts';

/** For a query of another table, so that it needs no second statement. */
export function selectConsents({ taskId, attempt }: AttemptKey) {
  return sql<
    StoredConsent[]
  >`(select coalesce(consents, '[]') from task_attempts where task_id = ${taskId} and attempt = ${attempt})`.as(
    'consents',
  );
}

export async function readConsents(db: Connection, key: AttemptKey): Promise<StoredConsent[]> {
  return (await db.selectNoFrom(selectConsents(key)).executeTakeFirstOrThrow()).consents;
}

export async function saveConsents(
  db: Connection,
  key: AttemptKey,
  consents: readonly StoredConsent[],
): Promise<void> {
  await db
    .updateTable('task_attempts')
    .where(ofAttempt(key))
    .set({ consents: JSON.stringify(consents) })
    .execute();
}
