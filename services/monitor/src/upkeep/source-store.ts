/** The table `upkeep_sources`. People and the reconciliation write different columns, so neither undoes the other. */
import { type Connection, type UpkeepSources } from '@whoosh/db';
import { type Instant } from '@whoosh/stdx';
import { type Selectable, sql, type Updateable } from 'kysely';
import { type Memory, type Pause, type Source, type Wait } from './domain/source.ts';

type Key = Pick<Source, 'repositoryId' | 'name'>;

export function sourceOf(row: Selectable<UpkeepSources>): Source {
  return {
    repositoryId: row.repository_id,
    name: row.name,
    // Only this module writes these columns.
    memory: row.memory as Memory | null,
    wait: row.wait as Wait | null,
    pause: row.pause as Pause | null,
    pausedBy: row.paused_by,
    resumedAt: row.resumed_at?.getTime() ?? null,
    isRequested: row.is_requested,
    mayReopen: row.may_reopen,
  };
}

export async function list(db: Connection, repositoryId: string): Promise<Source[]> {
  const query = db.selectFrom('upkeep_sources').selectAll().where('repository_id', '=', repositoryId);
  return (await query.orderBy('name').execute()).map(sourceOf);
}

/** A source that comes back keeps its pause and its runs. */
export async function turnOn(db: Connection, { repositoryId, name }: Key, first: Memory): Promise<void> {
  const memory = JSON.stringify(first);
  await db
    .insertInto('upkeep_sources')
    .values({ repository_id: repositoryId, name, memory })
    .onConflict((conflict) =>
      conflict
        .columns(['repository_id', 'name'])
        .doUpdateSet({ memory })
        .where('upkeep_sources.memory', 'is', null),
    )
    .execute();
}

function update(db: Connection, { repositoryId, name }: Key) {
  return db.updateTable('upkeep_sources').where('repository_id', '=', repositoryId).where('name', '=', name);
}

export async function save(db: Connection, key: Key, values: Updateable<UpkeepSources>): Promise<void> {
  await update(db, key).set(values).execute();
}

/** Keeps an earlier pause. */
export async function pause(
  db: Connection,
  key: Key,
  reason: Pause,
  by: string | null = null,
): Promise<void> {
  await update(db, key).where('pause', 'is', null).set({ pause: reason, paused_by: by }).execute();
}

export async function resume(db: Connection, key: Key, now: Instant): Promise<void> {
  const values = { pause: null, paused_by: null, resumed_at: new Date(now) };
  await update(db, key)
    .where('pause', 'is not', null)
    .set({ ...values, may_reopen: sql`pause = 'issue_closed'` })
    .execute();
}
