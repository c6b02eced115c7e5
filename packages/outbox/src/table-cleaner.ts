import { type Connection } from '@whoosh/db';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { type RawBuilder, sql } from 'kysely';
import { pause } from '@whoosh/lifecycle';
import { historyTable, inboxTable, type OutboxService, outboxTable, processedTable } from './tables.ts';

/** How long rows stay. Open messages and unpublished events always stay. */
export interface Retention {
  /** Published events in `<service>_outbox`. */
  readonly eventsMs: number;
  /** Ids of handled messages in `<service>_inbox`. A message that NATS delivers later than this is handled again. */
  readonly messagesMs: number;
  readonly historyMs: number;
  /** Each table keeps at most this many old rows, whatever their age. */
  readonly rowsMax: number;
}

const HOUR_MS = 3_600_000;
export const RETENTION_DEFAULT: Retention = {
  eventsMs: 7 * 24 * HOUR_MS,
  messagesMs: 24 * HOUR_MS,
  historyMs: 90 * 24 * HOUR_MS,
  rowsMax: 5_000_000,
};

export interface OldRows {
  readonly table: string;
  /** The time from which the age counts. Rows without it stay. Needs an index. */
  readonly column: string;
  readonly maxAgeMs: number;
  readonly rowsMax: number;
}

/** Small deletes: each one holds its locks only for a moment. */
const BATCH_ROWS = 5_000;
const CLEAN_PAUSE_MS_MIN = 1_000;
const CLEAN_PAUSE_MS_MAX = 600_000;

/** The time between two cleanings of data that is kept for `keptMs`: a tenth of it, between a second and 10 minutes. */
export function cleanPauseMs(keptMs: number): number {
  return Math.min(Math.max(keptMs / 10, CLEAN_PAUSE_MS_MIN), CLEAN_PAUSE_MS_MAX);
}

/** Deletes the oldest rows of a table: those over the age, and those over the number. Returns how many. */
export async function deleteOldRows(
  db: Connection,
  { table, column, maxAgeMs, rowsMax }: OldRows,
): Promise<number> {
  const from = sql.table(table);
  const at = sql.ref(column);
  let deleted = 0;
  const deleteWhere = async (condition: RawBuilder<unknown>, limit: number): Promise<boolean> => {
    const result = await sql`
      delete from ${from} where ctid = any(array(
        select ctid from ${from} where ${condition} order by ${at} limit ${limit} for update skip locked
      ))`.execute(db);
    const count = Number(result.numAffectedRows ?? 0);
    deleted += count;
    return count === BATCH_ROWS;
  };
  const isOld = sql`${at} < now() - make_interval(secs => ${maxAgeMs / 1_000})`;
  while (await deleteWhere(isOld, BATCH_ROWS));
  for (let excess = await countExcess(db, { table, column, rowsMax }); excess > 0; excess -= BATCH_ROWS) {
    await deleteWhere(sql`${at} is not null`, Math.min(excess, BATCH_ROWS));
  }
  return deleted;
}

async function countExcess(
  db: Connection,
  { table, column, rowsMax }: Omit<OldRows, 'maxAgeMs'>,
): Promise<number> {
  const { rows } = await sql<{ count: number }>`
    select count(*)::int as count from ${sql.table(table)} where ${sql.ref(column)} is not null`.execute(db);
  return (rows[0]?.count ?? 0) - rowsMax;
}

interface TableCleanerOptions {
  readonly db: Connection;
  readonly service: OutboxService;
  readonly retention: Retention;
  readonly log: Log;
}

/** Keeps the tables of a service from growing without limit. */
export class TableCleaner {
  readonly #options: TableCleanerOptions;

  constructor(options: TableCleanerOptions) {
    this.#options = options;
  }

  /** Cleans at once, then after each {@link cleanPauseMs}. Only the replica for which `isMyTurn` is true. */
  async run(isMyTurn: () => Promise<boolean>, signal: AbortSignal): Promise<void> {
    const { eventsMs, messagesMs, historyMs } = this.#options.retention;
    while (!signal.aborted) {
      let waitMs = CLEAN_PAUSE_MS_MIN;
      try {
        if (await isMyTurn()) {
          await this.clean();
          waitMs = cleanPauseMs(Math.min(eventsMs, messagesMs, historyMs));
        }
      } catch (error) {
        this.#options.log.warn({ err: error }, 'old rows not deleted, trying again');
      }
      await pause(waitMs, signal);
    }
  }

  async clean(): Promise<void> {
    const { db, service, retention, log } = this.#options;
    const { eventsMs, messagesMs, historyMs, rowsMax } = retention;
    const tables: readonly OldRows[] = [
      { table: outboxTable(service), column: 'published_at', maxAgeMs: eventsMs, rowsMax },
      { table: inboxTable(service), column: 'done_at', maxAgeMs: messagesMs, rowsMax },
      { table: historyTable(service), column: 'at', maxAgeMs: historyMs, rowsMax },
      { table: processedTable(service), column: 'expires_at', maxAgeMs: 0, rowsMax },
    ];
    for (const old of tables) {
      const deleted = await deleteOldRows(db, old);
      if (deleted > 0) log.info({ table: old.table, rows: deleted }, 'old rows deleted');
    }
  }
}
