import { backbeat } from '@whoosh/contracts';
import { type BarReports, type Database } from '@whoosh/db';
import { type Kysely, type Selectable, sql } from 'kysely';
import { type PromiseList } from '../domain/promise-list.ts';
import { type ListedReport, type ReportCursor } from '../domain/report-cursor.ts';

/** How long reports are kept, counted from when the stream stored them. */
export const REPORTS_KEPT_DAYS = 90;
const DAY_MS = 86_400_000;
/** A report of an idle window goes earlier, when this many are newer: after two days with `whoosh up`, and four weeks in a stack. */
const NEWER_THAN_IDLE_MAX = 20_000;

/** No task was in work, and nothing was finished or wrong. The totals of tasks are in each later report too. */
const IS_IDLE = sql<boolean>`(
  on_time_reviews = 0 and help_promises_fulfilled = 0
  and not jsonb_path_exists(issues, '$[*] ? (!(@.category starts with "tasks_"))')
  and (issues @> '[{"category": "tasks_working", "count": 0}]' or (issues = '[]' and agents_reporting <= 1))
)`;

/** Older reports are deleted. */
export function keptSince(nowMs: number): Date {
  return new Date(nowMs - REPORTS_KEPT_DAYS * DAY_MS);
}

export interface ProjectedReport {
  readonly clusterId: string;
  readonly epoch: number;
  readonly report: backbeat.BarReport;
  readonly openPromises: PromiseList;
  readonly streamSequence: number;
  readonly recordedAt: Date;
}

/** The table `bar_reports`, a copy of the report stream. Only reverb writes it. */
export class ReportStore {
  readonly #db: Kysely<Database>;
  readonly #chosenNewerMax: number | undefined;

  /** @param chosenNewerMax the operator's limit for reports of idle windows. Only this one applies to those of earlier releases. */
  constructor(db: Kysely<Database>, chosenNewerMax?: number) {
    this.#db = db;
    this.#chosenNewerMax = chosenNewerMax;
  }

  /** A window has one report. A repeated message changes nothing. */
  async record(projected: ProjectedReport): Promise<void> {
    await this.#db
      .insertInto('bar_reports')
      .values(toRow(projected))
      .onConflict((conflict) => conflict.column('window_id').doNothing())
      .execute();
  }

  async get(clusterId: string, windowId: string): Promise<backbeat.StoredReport | undefined> {
    const row = await this.#db
      .selectFrom('bar_reports')
      .selectAll()
      .where('cluster_id', '=', clusterId)
      .where('window_id', '=', windowId)
      .executeTakeFirst();
    return row && fromRow(row);
  }

  /** Newest first, beginning with the newest epoch. */
  async list(clusterId: string, limit: number, before: ReportCursor): Promise<ListedReport[]> {
    const ofCluster = this.#db.selectFrom('bar_reports').where('cluster_id', '=', clusterId);
    let query = ofCluster.selectAll();
    if (before.beat !== undefined) {
      const beat = String(before.beat);
      const epoch =
        before.epoch === undefined
          ? ofCluster.select(({ fn }) => fn.max('epoch').as('newest'))
          : sql<string>`${String(before.epoch)}::bigint`;
      query = query.where((eb) =>
        eb.or([eb('epoch', '<', epoch), eb.and([eb('epoch', '=', epoch), eb('from_beat', '<', beat)])]),
      );
    }
    const rows = await query.orderBy('epoch', 'desc').orderBy('from_beat', 'desc').limit(limit).execute();
    return rows.map((row) => ({ stored: fromRow(row), epoch: Number(row.epoch) }));
  }

  /** Deletes the oldest reports before this time and old idle ones, at most this many. Returns their number. */
  async deleteOlderThan(
    before: Date,
    rowsMax: number,
    newerMax = this.#chosenNewerMax ?? NEWER_THAN_IDLE_MAX,
  ): Promise<number> {
    const expiresEarly =
      this.#chosenNewerMax === undefined ? sql<boolean>`(may_expire_early and ${IS_IDLE})` : IS_IDLE;
    const idleBefore = sql`(select recorded_at from bar_reports order by recorded_at desc offset ${newerMax - 1} limit 1)`;
    const { numDeletedRows } = await this.#db
      // Selected once. As a part of the condition, PostgreSQL could select again for each row and delete
      // more.
      .with(
        (cte) => cte('old').materialized(),
        (db) =>
          db
            .selectFrom('bar_reports')
            .select('window_id')
            .where('recorded_at', '<', sql<Date>`greatest(${before}, ${idleBefore})`)
            .where((eb) => eb.or([eb('recorded_at', '<', before), expiresEarly]))
            .orderBy('recorded_at')
            .limit(rowsMax)
            // Another replica that deletes at the same time takes other rows.
            .forUpdate()
            .skipLocked(),
      )
      .deleteFrom('bar_reports')
      .using('old')
      .whereRef('bar_reports.window_id', '=', 'old.window_id')
      .executeTakeFirst();
    return Number(numDeletedRows);
  }
}

// Rows and messages are separate types, so that a column can be renamed without a change of the messages. pg
// returns int8 as text, because a number would lose digits.
function toRow({ clusterId, epoch, report, openPromises, streamSequence, recordedAt }: ProjectedReport) {
  return {
    window_id: report.window_id,
    cluster_id: clusterId,
    epoch,
    from_beat: report.from_beat,
    to_beat: report.to_beat,
    agents_reporting: report.agents_reporting,
    on_time_reviews: report.on_time_reviews,
    help_promises_fulfilled: report.help_promises_fulfilled,
    secret_rotations_ok: report.secret_rotations_ok,
    tempo_drift_ms: report.tempo_drift_ms,
    issues: JSON.stringify(report.issues),
    open_promises: JSON.stringify(openPromises),
    stream_sequence: streamSequence,
    recorded_at: recordedAt,
    may_expire_early: true,
  };
}

function fromRow(row: Selectable<BarReports>): backbeat.StoredReport {
  const report = backbeat.BarReport.parse({
    type: 'backbeat.barreport.v1',
    window_id: row.window_id,
    from_beat: Number(row.from_beat),
    to_beat: Number(row.to_beat),
    agents_reporting: row.agents_reporting,
    on_time_reviews: row.on_time_reviews,
    help_promises_fulfilled: row.help_promises_fulfilled,
    secret_rotations_ok: row.secret_rotations_ok,
    tempo_drift_ms: row.tempo_drift_ms,
    issues: row.issues,
  });
  return { cluster_id: row.cluster_id, report, recorded_at: row.recorded_at.toISOString() };
}
