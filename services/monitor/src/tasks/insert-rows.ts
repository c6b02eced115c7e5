import { type DB, type Tasks } from '@whoosh/db';
import { jsonText } from '@whoosh/outbox';
import { type Insertable, sql, type Transaction } from 'kysely';

/** The rows have these columns as JSON text. */
const JSON_COLUMNS = ['queued', 'brief', 'plan_request', 'step', 'provider_wait'] as const;

/**
 * Returns the ids of the rows whose source had no task. The rows are one parameter, so that PostgreSQL prepares one statement for any
 * number of them.
 */
export async function insertTaskRows(
  trx: Transaction<DB>,
  rows: readonly Insertable<Tasks>[],
): Promise<Set<string>> {
  const columns = sql.raw(Object.keys(rows[0] ?? {}).join(', '));
  const given = rows.map((row) => {
    const parsed: Record<string, unknown> = { ...row };
    for (const name of JSON_COLUMNS) {
      const text = row[name];
      if (typeof text === 'string') parsed[name] = JSON.parse(text);
    }
    return parsed;
  });
  const { rows: inserted } = await sql<{ id: string }>`
    insert into tasks (${columns}) select ${columns} from jsonb_populate_recordset(null::tasks, ${jsonText(given)}::jsonb)
    on conflict (source_type, external_id) do nothing returning id`.execute(trx);
  return new Set(inserted.map(({ id }) => id));
}
