import { openTestDatabase, openTestEnvironment } from '@whoosh/outbox/testing';
import { until } from '@whoosh/testkit';
import pg from 'pg';
import { expect, test } from 'vitest';
import { trackRecords } from '../../services/composer/src/store/track-records.ts';
import { markEarlierPulls } from '../../services/monitor/src/insights/outcome-store.ts';
import { baseMoved, listWatchedBases } from '../../services/monitor/src/pull-requests/ci/seen-commits.ts';
import { RoundStore } from '../../services/monitor/src/rounds/store.ts';
import { WorkStore } from '../../services/monitor/src/tasks/work-store.ts';
import { AgentStore } from '../../services/orchestrator/src/agents/store.ts';
import { DeploymentStore } from '../../services/orchestrator/src/deployments/store.ts';
import { WorkingTimeStore } from '../../services/orchestrator/src/seats/working-time-store.ts';
import { storeFinishedTasks, storeRepositories } from '../bench/size/generated-work.ts';
import { LISTED_IDS, listPaths } from '../bench/size/lists.ts';
import { startServices } from './start-services.ts';

const TASKS = 4_000;
const OBSERVER = 'observer';

type Ids = Parameters<typeof listPaths>[0];

interface TableCounts {
  readonly name: string;
  readonly size: number;
  readonly rows: number;
}

test('the start, the lists and the way of a task read no table of finished work as a whole', async () => {
  const environment = await openTestEnvironment({ service: 'test', streams: [] });
  await using _resources = environment.resources;
  const { databaseUrl } = environment;
  const ids = await fill(databaseUrl);
  const observer = new pg.Client({ connectionString: databaseUrl, application_name: OBSERVER });
  await observer.connect();
  environment.resources.defer(() => observer.end());
  const before = await rowsRead(observer);

  {
    await using resources = new AsyncDisposableStack();
    const { rest } = await startServices(
      { ...environment, resources },
      { monitor: {}, composer: {}, council: {} },
    );
    for (const path of listPaths(ids)) await rest.get(path);
    const task = { source_type: 'test', external_id: 'new', title: 'Fix it', labels: ['bzzz-task'] };
    await rest.post('/api/v1/tasks/ingest', task);
    const hasTeam = async () =>
      (await observer.query(`select from teams where status = 'waiting'`)).rowCount === 1;
    await until(hasTeam, { everyMs: 100 });
    await followTask(databaseUrl, ids);
  }

  const after = await rowsRead(observer);
  const read = after.map(({ name, rows, size }, index) => {
    // The cleaner counts the rows of a history once at the start.
    const counted = name.endsWith('_history') ? size : 0;
    return { name, rows: rows - before[index]!.rows - counted };
  });
  expect(read.find(({ name }) => name === 'team_assignments')?.rows).toBeGreaterThan(100);
  expect(read.filter(({ rows }) => rows > TASKS / 2)).toEqual([]);
});

/** All tasks are in one repository, so a query that reads a whole repository is noticed too. */
async function fill(connectionString: string): Promise<Ids> {
  await using resources = new AsyncDisposableStack();
  const pool = resources.adopt(new pg.Pool({ connectionString }), (each) => each.end());
  await storeRepositories(pool, [{ giteaId: 1, fullName: 'acme/orders' }]);
  await pool.query('update repositories set monitor_issues = false');
  await storeFinishedTasks(pool, TASKS);
  // Reading all is cheaper while the tables are this small. With this, PostgreSQL does it only where no index helps.
  const name = new URL(connectionString).pathname.slice(1);
  await pool.query(`alter database "${name}" set enable_seqscan = off`);
  return (await pool.query<Ids>(LISTED_IDS)).rows[0]!;
}

/** The statements on the way of a task that need a Gitea or an agent to happen. */
async function followTask(databaseUrl: string, { repositoryId, taskId, teamId }: Ids): Promise<void> {
  await using resources = new AsyncDisposableStack();
  const db = resources.adopt(openTestDatabase(databaseUrl, 'monitor'), (each) => each.destroy());
  const [work, commit, now] = [new WorkStore(), 'a'.repeat(40), Date.now()];
  await work.changed(db, repositoryId, [7], now);
  await work.commitChecked(db, repositoryId, commit, now);
  await work.pullRequestsDue(db, repositoryId, 'main', now);
  await markEarlierPulls(db, repositoryId, [7]);
  await listWatchedBases(db);
  await baseMoved(db, { repositoryId, branch: 'main' }, commit, now);
  await new RoundStore(db).openBeside(taskId);
  await trackRecords(db, { agentIds: ['profile:builtin'], at: now, withoutTeam: teamId });
  await new DeploymentStore(db).seatsOf({ ownerKind: 'team', ownerId: teamId });
  await new AgentStore(db).offlineButDeployed();
  await new WorkingTimeStore(db).total({ id: teamId, owner_kind: 'team', owner_id: teamId });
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
