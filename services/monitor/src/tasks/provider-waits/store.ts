/** One row per agent that waits. The monitor is the only writer of `provider_waits`, and changes rows only while it locks their task. */
import { type Connection, type DB, type ProviderWaits, type HasWork } from '@whoosh/db';
import { type Selectable, type Transaction, sql } from 'kysely';
import { type Wait } from './domain/wait.ts';

/** The oldest reports first, because they expire first. */
export async function oldest(db: Connection, limit: number): Promise<Wait[]> {
  const rows = await db
    .selectFrom('provider_waits')
    .selectAll()
    .orderBy('reported_at')
    .limit(limit)
    .execute();
  return rows.map(fromRow);
}

export async function ofTask(trx: Transaction<DB>, taskId: string): Promise<Wait[]> {
  const rows = await trx.selectFrom('provider_waits').selectAll().where('task_id', '=', taskId).execute();
  return rows.map(fromRow);
}

export async function replace(trx: Transaction<DB>, taskId: string, waits: readonly Wait[]): Promise<void> {
  await trx.deleteFrom('provider_waits').where('task_id', '=', taskId).execute();
  if (waits.length > 0) await trx.insertInto('provider_waits').values(waits.map(toRow)).execute();
}

function toRow({ seatId, taskId, since, until, reportedAt, ...same }: Wait): Selectable<ProviderWaits> {
  return {
    ...same,
    seat_id: seatId,
    task_id: taskId,
    since: new Date(since),
    until: until === null ? null : new Date(until),
    reported_at: new Date(reportedAt),
  };
}

function fromRow({ seat_id, task_id, since, until, reported_at, ...same }: Selectable<ProviderWaits>): Wait {
  return {
    ...same,
    seatId: seat_id,
    taskId: task_id,
    since: since.getTime(),
    until: until?.getTime() ?? null,
    reportedAt: reported_at.getTime(),
  };
}

export const hasWaits: HasWork = () => sql`exists (select from provider_waits)`;
