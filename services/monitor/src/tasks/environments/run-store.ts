/** The table `environment_runs`. Each change names the state that it expects, so replicas need no lock. */
import { environments } from '@whoosh/contracts';
import { type Connection, type EnvironmentRuns, type HasWork } from '@whoosh/db';
import { type Instant } from '@whoosh/stdx';
import { type Selectable, sql } from 'kysely';
import { type Run, type RunWithoutReport } from './domain/run.ts';

/** At most one run with these values is open. */
export type RunPurpose = Pick<Run, 'repositoryId' | 'kind' | 'key' | 'needsArchive'>;
export type NewRun = Omit<Run, 'status' | 'reason' | 'report' | 'startedAt' | 'endedAt'>;

const WITHOUT_REPORT = [
  'id',
  'repository_id',
  'kind',
  'install_key',
  'head',
  'needs_archive',
  'secrets_version',
  'requested_by',
  'seat_id',
  'task_id',
  'profile_agent_id',
  'status',
  'reason',
  'created_at',
  'started_at',
  'ended_at',
] as const;

/** A task that waits for a run must still find it. */
const ENDED_KEPT_MS_MIN = 10 * 60_000;

export async function find(db: Connection, id: string): Promise<Run | undefined> {
  const row = await db.selectFrom('environment_runs').selectAll().where('id', '=', id).executeTakeFirst();
  return row && withReport(row);
}

/** The open run with this purpose, or else the newest one. */
export async function newest(db: Connection, purpose: RunPurpose): Promise<Run | undefined> {
  const row = await db
    .selectFrom('environment_runs')
    .selectAll()
    .where('repository_id', '=', purpose.repositoryId)
    .where('kind', '=', purpose.kind)
    .where('install_key', '=', purpose.key)
    .where('needs_archive', '=', purpose.needsArchive)
    .orderBy('ended_at', (order) => order.desc().nullsFirst())
    .limit(1)
    .executeTakeFirst();
  return row && withReport(row);
}

export async function list(
  db: Connection,
  repositoryId: string,
  { kind, limit }: { readonly kind?: Run['kind'] | undefined; readonly limit: number },
): Promise<RunWithoutReport[]> {
  let query = db
    .selectFrom('environment_runs')
    .select(WITHOUT_REPORT)
    .where('repository_id', '=', repositoryId)
    .where('head', 'is', null);
  if (kind !== undefined) query = query.where('kind', '=', kind);
  return (await query.orderBy('id', 'desc').limit(limit).execute()).map(fromRow);
}

export async function countOfSeat(db: Connection, repositoryId: string, seatId: string): Promise<number> {
  const query = db.selectFrom('environment_runs').select('id').where('repository_id', '=', repositoryId);
  return (await query.where('seat_id', '=', seatId).execute()).length;
}

/** The runs that may have an agent host, oldest first. Searches come last, so that a backlog of them hides no other run. */
export async function unreleased(db: Connection, limit: number): Promise<RunWithoutReport[]> {
  const query = db
    .selectFrom('environment_runs')
    .select(WITHOUT_REPORT)
    .where((where) => where.not(where.ref('is_released')));
  return (
    await query
      .orderBy(sql`head -> 'search' is not null`)
      .orderBy('id')
      .limit(limit)
      .execute()
  ).map(fromRow);
}

/** Does nothing when a run with the same purpose is open. */
export async function insert(db: Connection, run: NewRun): Promise<void> {
  await db
    .insertInto('environment_runs')
    .values({
      id: run.id,
      repository_id: run.repositoryId,
      kind: run.kind,
      install_key: run.key,
      head: run.head === undefined ? null : JSON.stringify(run.head),
      needs_archive: run.needsArchive,
      secrets_version: run.secretsVersion,
      requested_by: run.requestedBy,
      seat_id: run.seatId,
      task_id: run.taskId,
      profile_agent_id: run.profileAgentId,
      status: 'waiting',
      is_released: false,
      created_at: new Date(run.createdAt),
    })
    .onConflict((conflict) => conflict.doNothing())
    .execute();
}

export async function start(db: Connection, id: string, at: Instant): Promise<void> {
  const values = { status: 'running', reason: null, started_at: new Date(at) };
  await updateOpen(db, id).set(values).where('status', '=', 'waiting').execute();
}

export async function explain(db: Connection, id: string, reason: string | null): Promise<void> {
  await updateOpen(db, id).set({ reason }).execute();
}

/** Does nothing when the run has ended. */
export async function end(
  db: Connection,
  id: string,
  { status, reason, report }: Pick<Run, 'status' | 'reason' | 'report'>,
  at: Instant,
): Promise<void> {
  const values = { status, reason, report: report && JSON.stringify(report), ended_at: new Date(at) };
  await updateOpen(db, id).set(values).execute();
}

/** Also deletes the oldest runs of the same kind in the repository. */
export async function release(
  db: Connection,
  { id, repositoryId, kind, head }: RunWithoutReport,
  now: Instant,
): Promise<void> {
  await db.updateTable('environment_runs').set({ is_released: true }).where('id', '=', id).execute();
  const older = db
    .selectFrom('environment_runs')
    .select('id')
    .where('repository_id', '=', repositoryId)
    .where('kind', '=', kind)
    .where('head', head === undefined ? 'is' : 'is not', null)
    .where('is_released', 'is', true)
    .orderBy('id', 'desc')
    .offset(environments.RUNS_KEPT_MAX);
  await db
    .deleteFrom('environment_runs')
    .where('id', 'in', older)
    .where('ended_at', '<', new Date(now - ENDED_KEPT_MS_MIN))
    .execute();
}

function updateOpen(db: Connection, id: string) {
  return db.updateTable('environment_runs').where('id', '=', id).where('ended_at', 'is', null);
}

function withReport(row: Selectable<EnvironmentRuns>): Run {
  return { ...fromRow(row), report: row.report as Run['report'] };
}

function fromRow(row: Pick<Selectable<EnvironmentRuns>, (typeof WITHOUT_REPORT)[number]>): RunWithoutReport {
  return {
    id: row.id,
    repositoryId: row.repository_id,
    kind: row.kind as Run['kind'],
    key: row.install_key,
    head: (row.head as environments.RunHead | null) ?? undefined,
    needsArchive: row.needs_archive,
    secretsVersion: row.secrets_version,
    requestedBy: row.requested_by,
    seatId: row.seat_id,
    taskId: row.task_id,
    profileAgentId: row.profile_agent_id,
    status: row.status as Run['status'],
    reason: row.reason,
    createdAt: row.created_at.getTime(),
    startedAt: row.started_at?.getTime() ?? null,
    endedAt: row.ended_at?.getTime() ?? null,
  };
}

export const hasUnreleasedRuns: HasWork = () =>
  sql`exists (select from environment_runs where not is_released)`;
