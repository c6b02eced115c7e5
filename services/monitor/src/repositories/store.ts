/** The monitored repositories. The monitor is the only writer of `repositories`. */
import { type Insertable, type RawBuilder, type Selectable, sql, type Transaction } from 'kysely';
import { CallError, type Page, type repositories } from '@whoosh/contracts';
import { type PageOptions, readPage } from '@whoosh/outbox/entities';
import { type Connection, type DB, isInRepositories, type Repositories } from '@whoosh/db';
import { type Instant } from '@whoosh/stdx';
import { isMonitored, type Repository, type Scan } from './domain/repository.ts';
import { describeSetupProblem } from './domain/setup-problem.ts';

/** The rule of `isMonitored`. */
const IS_MONITORED = sql<boolean>`removed_at is null and monitor_issues and sync_status <> 'disabled'`;
const IS_REMOVED_WITH_WORK = sql<boolean>`removed_at is not null and (webhook_id is not null
  or exists (select from tasks where tasks.repository_id = repositories.id and tasks.issue_state = 'open'))`;
/** The rule of `isReadable`. */
const IS_READABLE = sql<boolean>`sync_status in ('active', 'initial_scan')`;

export async function lock(trx: Transaction<DB>, id: string): Promise<Repository | undefined> {
  const row = await trx
    .selectFrom('repositories')
    .selectAll()
    .where('id', '=', id)
    .forUpdate()
    .executeTakeFirst();
  return row === undefined ? undefined : fromRow(row);
}

export async function lockByGiteaId(trx: Transaction<DB>, giteaId: number): Promise<Repository | undefined> {
  const row = await trx
    .selectFrom('repositories')
    .selectAll()
    .where('gitea_id', '=', String(giteaId))
    .forUpdate()
    .executeTakeFirst();
  return row === undefined ? undefined : fromRow(row);
}

export async function get(db: Connection, id: string): Promise<Repository> {
  const row = await db.selectFrom('repositories').selectAll().where('id', '=', id).executeTakeFirst();
  if (row === undefined)
    throw new CallError('not_found', `There is no repository ${id}.`, { details: { id } });
  return fromRow(row);
}

export async function byGiteaId(db: Connection, giteaId: number): Promise<Repository | undefined> {
  const row = await db
    .selectFrom('repositories')
    .selectAll()
    .where('gitea_id', '=', String(giteaId))
    .executeTakeFirst();
  return row === undefined ? undefined : fromRow(row);
}

export async function presentGiteaIds(db: Connection): Promise<number[]> {
  const rows = await db
    .selectFrom('repositories')
    .select('gitea_id')
    .where('removed_at', 'is', null)
    .execute();
  return rows.map(({ gitea_id: id }) => Number(id));
}

/** Every repository that is not removed, also paused ones, by name. */
export async function names(db: Connection): Promise<{ id: string; fullName: string; giteaId: number }[]> {
  const rows = await db
    .selectFrom('repositories')
    .select(['id', 'full_name', 'gitea_id'])
    .where('removed_at', 'is', null)
    .orderBy('full_name')
    .execute();
  return rows.map((row) => ({ id: row.id, fullName: row.full_name, giteaId: Number(row.gitea_id) }));
}

/** Every monitored repository, oldest first. */
export async function monitored(db: Connection): Promise<Repository[]> {
  return (await selectMonitored(db).selectAll().orderBy('id').execute()).map(fromRow);
}

export async function readableIds(db: Connection): Promise<string[]> {
  const rows = await selectMonitored(db).select('id').where(IS_READABLE).orderBy('id').execute();
  return rows.map(({ id }) => id);
}

/** The repositories that may need a scan now, but only the one whose sweep is most overdue. `dueScan` decides. */
export async function scanCandidates(
  db: Connection,
  now: Instant,
  sweepIntervalMs: number,
): Promise<Repository[]> {
  const overdue = selectMonitored(db)
    .select('id')
    .where(sql<boolean>`${IS_READABLE} and (${isSwept(now, sweepIntervalMs)}) is not true`)
    .orderBy(sql`last_sweep_at nulls first`)
    .limit(1);
  const rows = await selectMonitored(db)
    .selectAll()
    .where(sql<boolean>`(not ${IS_READABLE} or scan_requested_at is not null or id = ${overdue})`)
    .orderBy('id')
    .execute();
  return rows.map(fromRow);
}

/** Removed repositories that still have a webhook or open tasks. */
export async function removedWithWork(db: Connection, limit: number): Promise<Repository[]> {
  const rows = await db
    .selectFrom('repositories')
    .selectAll()
    .where(IS_REMOVED_WITH_WORK)
    .limit(limit)
    .execute();
  return rows.map(fromRow);
}

export async function list(
  db: Connection,
  filter: PageOptions & {
    sync_status?: string | undefined;
    repository_ids?: readonly string[] | undefined;
  },
): Promise<Page<Repository>> {
  let query = db
    .selectFrom('repositories')
    .selectAll()
    .where('removed_at', 'is', null)
    .where(isInRepositories('id', filter.repository_ids));
  if (filter.sync_status !== undefined) query = query.where('sync_status', '=', filter.sync_status);
  const { items, nextCursor } = await readPage(query, filter);
  return { items: items.map(fromRow), nextCursor };
}

/** Returns false when Gitea's id is stored already. */
export async function insert(trx: Transaction<DB>, repository: Repository): Promise<boolean> {
  const inserted = await trx
    .insertInto('repositories')
    .values(toRow(repository))
    .onConflict((conflict) => conflict.column('gitea_id').doNothing())
    .returning('id')
    .executeTakeFirst();
  return inserted !== undefined;
}

export async function update(trx: Transaction<DB>, repository: Repository): Promise<void> {
  const { id, created_at: _created, ...rest } = toRow(repository);
  // The trigger events from a time in which WHOOSH was not wanted start nothing later.
  const row = { ...rest, ...(!isMonitored(repository) && { gestures_since: null }) };
  await trx.updateTable('repositories').set(row).where('id', '=', id).execute();
}

/** Stores up to which time of Gitea's clock a scan has read all changes. A newer cursor stays. */
export async function advanceCursor(
  db: Connection,
  ids: readonly string[],
  cursor: Instant,
  now: Instant,
): Promise<void> {
  if (ids.length === 0) return;
  await db
    .updateTable('repositories')
    .set({
      last_issue_sync: sql`greatest(last_issue_sync, ${new Date(cursor)})`,
      last_sync_at: new Date(now),
    })
    .where('id', 'in', ids)
    .execute();
}

/** Stores up to which time of Gitea's clock the poll has read all changes. */
export async function saveCursor(
  db: Connection,
  ids: readonly string[],
  cursor: Instant,
  now: Instant,
): Promise<void> {
  if (ids.length === 0) return;
  await db
    .updateTable('repositories')
    .set({ last_issue_sync: new Date(cursor), last_sync_at: new Date(now) })
    .where('id', 'in', ids)
    .execute();
}

/** Requests a scan. A second request before its end joins the first one. */
export async function requestScan(db: Connection, id: string, now: Instant): Promise<void> {
  await db
    .updateTable('repositories')
    .set({ scan_requested_at: new Date(now) })
    .where('id', '=', id)
    .where('scan_requested_at', 'is', null)
    .execute();
}

export async function saveProgress(
  db: Connection,
  id: string,
  scan: Omit<Scan, 'requestedAt'> & { issuesChanged: number },
): Promise<void> {
  await db
    .updateTable('repositories')
    .set({
      scan_started_at: date(scan.startedAt),
      scan_issues_read: scan.issuesRead,
      scan_issues_changed: scan.issuesChanged,
      scan_issues_total: scan.issuesTotal,
    })
    .where('id', '=', id)
    .execute();
}

/** Reads the counts of the newest scan. They are zero while a requested scan has not begun. */
export async function getScanProgress(
  db: Connection,
  id: string,
): Promise<{ repository: repositories.RepositoryView; issues_seen: number; issues_changed: number }> {
  const row = await db.selectFrom('repositories').selectAll().where('id', '=', id).executeTakeFirstOrThrow();
  const { scan_requested_at: requestedAt, scan_started_at: startedAt } = row;
  const hasBegun = requestedAt === null || (startedAt !== null && startedAt >= requestedAt);
  return {
    repository: repositoryView(fromRow(row)),
    issues_seen: hasBegun ? row.scan_issues_read : 0,
    issues_changed: hasBegun ? row.scan_issues_changed : 0,
  };
}

/**
 * Ends a scan.
 *
 * @param requestedAt the request that the scan has carried out. A newer one stays, and leads to another scan
 */
export async function finishScan(
  db: Connection,
  id: string,
  { requestedAt, now, isComplete }: { requestedAt: Instant | null; now: Instant; isComplete: boolean },
): Promise<void> {
  const at = new Date(now);
  await db
    .updateTable('repositories')
    .set({
      scan_started_at: null,
      scan_requested_at: sql`nullif(scan_requested_at, ${date(requestedAt)}::timestamptz)`,
      ...(isComplete && { last_sweep_at: at, last_sync_at: at }),
    })
    .where('id', '=', id)
    .execute();
}

function selectMonitored(db: Connection) {
  return db.selectFrom('repositories').where(IS_MONITORED);
}

function isSwept(now: Instant, sweepIntervalMs: number): RawBuilder<boolean> {
  return sql`last_sweep_at > ${date(now - sweepIntervalMs)} and last_sweep_at <= ${date(now)}`;
}

/** Whether `scanCandidates` finds a repository. */
export function hasScanCandidates(now: Instant, sweepIntervalMs: number): RawBuilder<boolean> {
  return sql`exists (select from repositories where ${IS_MONITORED}
    and (not ${IS_READABLE} or scan_requested_at is not null or (${isSwept(now, sweepIntervalMs)}) is not true))`;
}

/** Whether `removedWithWork` finds a repository, or `readableIds` has another length. */
export function hasRepositoryChanges(readable: number): RawBuilder<boolean> {
  return sql`exists (select from repositories where ${IS_REMOVED_WITH_WORK})
    or (select count(*) from repositories where ${IS_MONITORED} and ${IS_READABLE}) <> ${readable}`;
}

const iso = (at: Instant | null) => (at === null ? null : new Date(at).toISOString());
const date = (at: Instant | null) => (at === null ? null : new Date(at));

export function repositoryView(repository: Repository): repositories.RepositoryView {
  const setupProblem = describeSetupProblem(repository.problems.setup);
  const warnings = [repository.problems.runner, repository.problems.protection].filter(
    (text) => text !== undefined,
  );
  return {
    id: repository.id,
    gitea_id: repository.giteaId,
    full_name: repository.fullName,
    owner: repository.owner,
    name: repository.name,
    url: repository.url,
    default_branch: repository.defaultBranch,
    monitor_issues: repository.monitorIssues,
    chorus_labels_only: repository.chorusLabelsOnly,
    sync_status: repository.syncStatus,
    sync_error: repository.syncError ?? problemsOf(repository),
    obstacle: repository.problems.work ?? null,
    ...(setupProblem && { setup_problem: setupProblem }),
    ...(warnings.length > 0 && { warnings }),
    webhook: repository.webhook,
    webhook_error: repository.problems.webhook ?? null,
    scan: scanView(repository.scan),
    last_issue_sync: iso(repository.lastIssueSync),
    last_sync_at: iso(repository.lastSyncAt),
    removed_at: iso(repository.removedAt),
    revision: repository.revision,
    created_at: new Date(repository.createdAt).toISOString(),
    updated_at: new Date(repository.updatedAt).toISOString(),
  };
}

/** Problems of a repository that is read nevertheless. */
function problemsOf({ problems: { issues, labels, work } }: Repository): string | null {
  return [work, issues, labels].filter((text) => text !== undefined).join(' ') || null;
}

function scanView({
  requestedAt,
  startedAt,
  issuesRead,
  issuesTotal,
}: Scan): repositories.RepositoryView['scan'] {
  if (requestedAt === null && startedAt === null) return null;
  return {
    requested_at: iso(requestedAt),
    started_at: iso(startedAt),
    issues_read: issuesRead,
    issues_total: issuesTotal,
  };
}

function toRow(repository: Repository): Insertable<Repositories> & { id: string } {
  return {
    id: repository.id,
    gitea_id: repository.giteaId,
    full_name: repository.fullName,
    owner: repository.owner,
    name: repository.name,
    url: repository.url,
    default_branch: repository.defaultBranch,
    monitor_issues: repository.monitorIssues,
    chorus_labels_only: repository.chorusLabelsOnly,
    sync_status: repository.syncStatus,
    sync_error: repository.syncError,
    sync_failures: repository.syncFailures,
    retry_at: date(repository.retryAt),
    missing_since: date(repository.missingSince),
    problems: JSON.stringify(repository.problems),
    scan_requested_at: date(repository.scan.requestedAt),
    scan_started_at: date(repository.scan.startedAt),
    scan_issues_read: repository.scan.issuesRead,
    scan_issues_total: repository.scan.issuesTotal,
    webhook: repository.webhook,
    webhook_id: repository.webhookId,
    webhook_secret_sha256: repository.webhookSecretSha256,
    last_issue_sync: date(repository.lastIssueSync),
    last_sync_at: date(repository.lastSyncAt),
    last_sweep_at: date(repository.lastSweepAt),
    removed_at: date(repository.removedAt),
    revision: repository.revision,
    created_at: new Date(repository.createdAt),
    updated_at: new Date(repository.updatedAt),
  };
}

// The CHECK constraints of the table hold these columns to the unions that the casts name.
function fromRow(row: Selectable<Repositories>): Repository {
  return {
    id: row.id,
    giteaId: Number(row.gitea_id),
    fullName: row.full_name,
    owner: row.owner,
    name: row.name,
    url: row.url,
    defaultBranch: row.default_branch,
    monitorIssues: row.monitor_issues,
    chorusLabelsOnly: row.chorus_labels_only,
    syncStatus: row.sync_status as Repository['syncStatus'],
    syncError: row.sync_error,
    syncFailures: row.sync_failures,
    retryAt: row.retry_at?.getTime() ?? null,
    missingSince: row.missing_since?.getTime() ?? null,
    problems: row.problems as Repository['problems'],
    scan: {
      requestedAt: row.scan_requested_at?.getTime() ?? null,
      startedAt: row.scan_started_at?.getTime() ?? null,
      issuesRead: row.scan_issues_read,
      issuesTotal: row.scan_issues_total,
    },
    webhook: row.webhook as Repository['webhook'],
    webhookId: row.webhook_id === null ? null : Number(row.webhook_id),
    webhookSecretSha256: row.webhook_secret_sha256,
    lastIssueSync: row.last_issue_sync?.getTime() ?? null,
    triggerEventsSince: row.gestures_since?.getTime(),
    lastSyncAt: row.last_sync_at?.getTime() ?? null,
    lastSweepAt: row.last_sweep_at?.getTime() ?? null,
    removedAt: row.removed_at?.getTime() ?? null,
    revision: row.revision,
    createdAt: row.created_at.getTime(),
    updatedAt: row.updated_at.getTime(),
  };
}
