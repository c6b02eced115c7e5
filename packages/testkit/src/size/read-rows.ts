import pg from 'pg';
import { until } from '../until.ts';
import { storeFinishedTasks, storeRepositories } from './generated-work.ts';

const TASKS = 4_000;
const OBSERVER = 'observer';

/** One finished task. */
export type FinishedIds = Readonly<Record<'repositoryId' | 'taskId' | 'teamId', string>>;

export const SELECT_FINISHED_IDS = `
  select repository_id as "repositoryId", id as "taskId", assigned_team_id as "teamId" from tasks order by id limit 1`;

interface TableCounts {
  readonly name: string;
  readonly size: number;
  readonly rows: number;
}

/**
 * Fills the database with finished tasks, runs `work`, and returns the tables of which it has read a large part. All tasks are in one
 * repository, so a query that reads a whole repository is noticed too. `work` must close its connections.
 */
export async function tablesReadWhole(
  connectionString: string,
  work: (ids: FinishedIds, observer: pg.Client) => Promise<void>,
): Promise<string[]> {
  const ids = await fill(connectionString);
  await using resources = new AsyncDisposableStack();
  const observer = new pg.Client({ connectionString, application_name: OBSERVER });
  await observer.connect();
  resources.defer(() => observer.end());
  const before = await rowsRead(observer);
  await work(ids, observer);
  const read = (await rowsRead(observer)).map(({ name, rows, size }, index) => {
    // The cleaner counts the rows of a history once at the start.
    const counted = name.endsWith('_history') ? size : 0;
    return { name, rows: rows - (before[index]?.rows ?? 0) - counted };
  });
  if (!read.some(({ rows }) => rows > 0)) throw new Error('PostgreSQL has counted no row.');
  return read.filter(({ rows }) => rows > TASKS / 2).map(({ name, rows }) => `${name}: ${rows} rows`);
}

async function fill(connectionString: string): Promise<FinishedIds> {
  await using resources = new AsyncDisposableStack();
  const pool = resources.adopt(new pg.Pool({ connectionString }), (each) => each.end());
  await storeRepositories(pool, [{ giteaId: 1, fullName: 'acme/orders' }]);
  await pool.query('update repositories set monitor_issues = false');
  await storeFinishedTasks(pool, TASKS);
  // Reading all is cheaper while the tables are this small. With this, PostgreSQL does it only where no index helps.
  const name = new URL(connectionString).pathname.slice(1);
  await pool.query(`alter database "${name}" set enable_seqscan = off`);
  const [ids] = (await pool.query<FinishedIds>(SELECT_FINISHED_IDS)).rows;
  if (ids === undefined) throw new Error('No task was stored.');
  return ids;
}

/** The rows and index entries that were read, by table. A connection reports its counts when it ends. */
async function rowsRead(observer: pg.Client): Promise<TableCounts[]> {
  const others = `select from pg_stat_activity
    where datname = current_database() and backend_type = 'client backend' and application_name <> $1`;
  await until(async () => (await observer.query(others, [OBSERVER])).rowCount === 0);
  const { rows } = await observer.query<TableCounts>(`
    select relname as name, (select reltuples::int from pg_class where oid = relid) as size, (seq_tup_read + coalesce(
      (select sum(idx_tup_read) from pg_stat_user_indexes where relid = tables.relid), 0))::int as rows
    from pg_stat_user_tables tables order by relname`);
  return rows;
}
