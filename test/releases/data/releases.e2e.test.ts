/** Starts a dev run on the data that each release has left. */
import { readdirSync } from 'node:fs';
import { chmod, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type tasks } from '@whoosh/contracts';
import { startEmbeddedPostgres } from '@whoosh/servers';
import { until } from '@whoosh/testkit';
import pg from 'pg';
import { expect, test } from 'vitest';
import { type RunningWhoosh, startWhoosh } from '../../main-workflow/running-whoosh.ts';
import { expectStoredPlan } from './stored-plan.ts';
import { expectStoredSettings, PROVIDER_ENV, startProvider } from './stored-settings.ts';
import { expectStoredUpkeep, UPKEEP_ENV } from './stored-upkeep.ts';
import { FIXTURES, hashOldSample, unpackFixture } from './unpack-fixture.ts';

const RELEASES = readdirSync(FIXTURES).flatMap((name) => /^([0-9a-f]+)\.tar\.gz$/.exec(name)?.[1] ?? []);
/** These releases had no upkeep, no plans of tasks and no stored settings. */
const BEFORE_UPKEEP = ['36ee9ab', '9d4e5a18', '2d83196c', '36e944f0'];
const WAIT = { timeoutMs: 90_000, everyMs: 250 };

interface Entity {
  readonly id: string;
  readonly status: string;
}

type Stored = Awaited<ReturnType<typeof readStored>>;

/** Reads only columns that every release has. */
async function readStored(database: pg.Client | pg.Pool) {
  const rows = async <Row extends object>(sql: string) => (await database.query<Row>(sql)).rows;
  return {
    tasks: await rows<Entity & { repository_id: string; number: number }>(
      'select id, repository_id, number, title, kind, attempt, status from tasks order by id',
    ),
    councils: await rows<Entity>('select id, task_id, status from councils order by id'),
    teams: await rows('select id from teams order by id'),
    reports: await rows<{ window_id: string }>('select window_id from bar_reports'),
    repositories: await rows<{ id: string; full_name: string }>(
      'select id, gitea_id, full_name from repositories order by id',
    ),
    comments: await rows<{ task_id: string; id: number }>(
      'select task_id, gitea_comment_id::int as id from issue_comments where gitea_comment_id is not null',
    ),
  };
}

async function restore(release: string, directory: string): Promise<Stored> {
  await unpackFixture(release, directory);
  await chmod(directory, 0o755);
  const password = (await readFile(join(directory, 'secrets', 'database_password'), 'utf8')).trim();
  await using postgres = await startEmbeddedPostgres({
    dataDir: join(directory, 'postgres'),
    user: 'whoosh',
    password,
    fsync: false,
  });
  await using clients = new AsyncDisposableStack();
  const connect = async (name: string) =>
    clients.adopt(await new pg.Client(new URL(name, postgres.url).href).connect(), (client) => client.end());
  await (await connect('postgres')).query('create database whoosh');
  const database = await connect('whoosh');
  await database.query(await readFile(join(directory, 'database.sql'), 'utf8'));
  // Reports are deleted after 90 days, and the archive gets older.
  await database.query('set search_path = public; update bar_reports set recorded_at = now()');
  return await readStored(database);
}

/** Resolves when the monitor has read every issue again. */
async function scan({ rest }: RunningWhoosh, repositoryId: string): Promise<void> {
  const path = `/api/v1/repositories/${repositoryId}`;
  // Right after its start, a busy monitor can answer too late. A second scan does no harm.
  await until(() => rest.post(`${path}/sync`, { full: true }), { ...WAIT, describe: 'the start of a scan' });
  await until(async () => (await rest.get<{ scan: unknown }>(path)).scan === null, {
    ...WAIT,
    describe: 'the scan',
  });
  expect(await rest.get(path)).toMatchObject({ sync_status: 'active', sync_error: null });
}

interface JetStreamState {
  readonly account_details: readonly {
    readonly stream_detail?: readonly {
      readonly name: string;
      readonly consumer_detail?: readonly {
        readonly num_pending: number;
        readonly num_ack_pending: number;
      }[];
    }[];
  }[];
}

/** Whether the services have handled every event, or stored it as a dead letter. The release can have left some unhandled. */
async function areEventsHandled({ run }: RunningWhoosh): Promise<boolean> {
  const state = (await (
    await fetch(`${run.file().nats_monitoring}/jsz?consumers=true`)
  ).json()) as JetStreamState;
  const streams = state.account_details.flatMap((account) => account.stream_detail ?? []);
  const consumers = streams.find(({ name }) => name === 'WHOOSH_EVENTS')?.consumer_detail ?? [];
  return consumers.length > 0 && consumers.every((one) => one.num_pending + one.num_ack_pending === 0);
}

/** Unfinished work goes on, so its status can change. It must not be given up. */
const continued = <Row extends Entity>(row: Row) =>
  ['completed', 'cancelled'].includes(row.status)
    ? row
    : { ...row, status: expect.not.stringMatching(/^cancelled$/) as unknown };

/** `fill-installation.ts` names the state of a task in its title. Only the one that was in work has changed it. */
async function expectStoredStates({ rest }: RunningWhoosh): Promise<void> {
  const readWrong = async () => {
    const { items } = await rest.get<{ items: tasks.TaskView[] }>('/api/v1/tasks');
    const stored = items.filter(({ title }) => title.startsWith('Stored as '));
    const wrong = stored.filter(
      ({ title, state }) => title.replace('working', 'in_review') !== `Stored as ${state}`,
    );
    return wrong.map(({ title, state }) => `${title}: ${state}`);
  };
  await expect.poll(readWrong, { timeout: WAIT.timeoutMs, interval: WAIT.everyMs }).toEqual([]);
}

test('there is an archive for each release', () => {
  expect(RELEASES).toEqual(expect.arrayContaining([...BEFORE_UPKEEP, '070a2473', '952a64ae', '04063c26']));
});

test.each(RELEASES)('the data of %s opens whole, and nothing is done twice', async (release) => {
  const hasUpkeep = !BEFORE_UPKEEP.includes(release);
  const startedAt = new Date();
  await using _provider = hasUpkeep ? await startProvider() : undefined;
  let before!: Stored;
  let oldFiles = {};
  await using whoosh = await startWhoosh({
    inOneProcess: true,
    env: { BACKBEAT_TEMPO_BPM: '60', DEV_AGENTS: '1', ...(hasUpkeep && { ...UPKEEP_ENV, ...PROVIDER_ENV }) },
    async prepare(directory) {
      before = await restore(release, directory);
      oldFiles = await hashOldSample(directory);
    },
  });
  const { rest, gitea, database } = whoosh;
  const list = async <Item>(path: string) => (await rest.get<{ items: Item[] }>(`/api/v1/${path}`)).items;
  for (const rows of [before.tasks, before.councils, before.reports, before.comments])
    expect(rows).not.toEqual([]);
  for (const { id } of before.repositories) await scan(whoosh, id);

  // The monitor starts before the council service, and a brief is stuck until it can read its council.
  let stuck: unknown[] = [];
  await until(
    async () => {
      stuck = (await list<{ stuck: string | null }>('tasks')).flatMap((task) => task.stuck ?? []);
      return stuck.length === 0;
    },
    { ...WAIT, describe: () => `no task is stuck: ${stuck.join(' ')}` },
  );
  const byId = (a: Entity, b: Entity) => a.id.localeCompare(b.id);
  expect((await list<Entity>('tasks')).toSorted(byId)).toMatchObject(before.tasks.map(continued));
  expect((await list<Entity>('councils')).toSorted(byId)).toMatchObject(before.councils.map(continued));
  const reports = await list<{ report: { window_id: string } }>('backbeat/reports?limit=200');
  expect(reports.map(({ report }) => ({ window_id: report.window_id }))).toEqual(
    expect.arrayContaining(before.reports),
  );

  await until(async () => (await list('backbeat/reports?limit=200')).length > reports.length, {
    ...WAIT,
    describe: 'a new report',
  });
  await until(() => areEventsHandled(whoosh), { ...WAIT, describe: 'the consumers of events' });
  const after = await readStored(database);
  expect(after.tasks).toEqual(before.tasks.map(continued));
  expect(after.councils).toEqual(before.councils.map(continued));
  expect(after.teams).toEqual(before.teams);
  expect(after.repositories).toEqual(before.repositories);
  expect(after.comments).toEqual(expect.arrayContaining(before.comments));
  for (const task of before.tasks) {
    const repository = before.repositories.find(({ id }) => id === task.repository_id)!;
    const comments = await gitea.comments(repository.full_name, task.number);
    const known = before.comments.filter((comment) => comment.task_id === task.id);
    expect(comments.map(({ id }) => ({ task_id: task.id, id }))).toEqual(expect.arrayContaining(known));
    // The marker at the end of a comment names its attempt and its subject.
    const markers = comments.map(({ body }) => body.split(':').slice(-2).join());
    expect(markers).toEqual([...new Set(markers)]);
  }
  // A new stream would number its reports from 1 again.
  const { rows: repeated } = await database.query(
    'select stream_sequence from bar_reports group by 1 having count(*) > 1',
  );
  expect(repeated).toEqual([]);
  expect(await list('dead-letters')).toEqual([]);
  expect(await hashOldSample(whoosh.directory)).toEqual(oldFiles);
  await expectStoredStates(whoosh);
  if (!hasUpkeep) return;
  await expectStoredSettings(whoosh);
  await expectStoredPlan(whoosh);
  await expectStoredUpkeep(whoosh, startedAt);
});
