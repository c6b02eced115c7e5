/** Changes, errors and sweeps of a repository. The monitor is the only writer of `repository_sync_logs`. */
import { type Connection } from '@whoosh/db';
import { sql } from 'kysely';
import { type Page, type repositories } from '@whoosh/contracts';
import { type PageOptions, readPage } from '@whoosh/outbox/entities';
import { type Instant } from '@whoosh/stdx';

export interface SyncRecord {
  readonly id: string;
  readonly repositoryId: string;
  readonly operation: repositories.SyncLogEntry['operation'];
  readonly status: repositories.SyncLogEntry['status'];
  readonly message: string;
  readonly issuesSeen: number;
  readonly issuesChanged: number;
  readonly durationMs: number;
  readonly at: Instant;
}

const MESSAGE_CHARACTERS_MAX = 1_000;

export async function add(db: Connection, record: SyncRecord): Promise<void> {
  await db
    .insertInto('repository_sync_logs')
    .values({
      id: record.id,
      repository_id: record.repositoryId,
      operation: record.operation,
      status: record.status,
      message: record.message.slice(0, MESSAGE_CHARACTERS_MAX),
      issues_seen: record.issuesSeen,
      issues_changed: record.issuesChanged,
      duration_ms: Math.round(record.durationMs),
      at: new Date(record.at),
    })
    .execute();
}

export async function trim(
  db: Connection,
  { before, keptPerRepository }: { before: Instant; keptPerRepository: number },
): Promise<void> {
  await db.deleteFrom('repository_sync_logs').where('at', '<', new Date(before)).execute();
  await sql`
      delete from repository_sync_logs where id in (
        select id from (
          select id, row_number() over (partition by repository_id order by at desc, id desc) as position
          from repository_sync_logs
        ) as numbered where position > ${keptPerRepository})`.execute(db);
}

export async function list(
  db: Connection,
  filter: PageOptions & { id: string },
): Promise<Page<repositories.SyncLogEntry>> {
  const query = db.selectFrom('repository_sync_logs').selectAll().where('repository_id', '=', filter.id);
  const { items: rows, nextCursor } = await readPage(query, filter);
  const items = rows.map((row) => ({
    ...row,
    operation: row.operation as SyncRecord['operation'],
    status: row.status as SyncRecord['status'],
    at: row.at.toISOString(),
  }));
  return { items, nextCursor };
}
