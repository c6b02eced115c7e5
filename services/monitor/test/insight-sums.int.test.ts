/** The periods, groups and unknown facts of the insights, from stored rows. It begins with the rows of the release before. */
import { Secret } from '@whoosh/lifecycle/config';
import { type DB, migrate } from '@whoosh/db';
import { openTestDatabase } from '@whoosh/outbox/testing';
import { cloneDatabase } from '@whoosh/testkit';
import { type Kysely, sql } from 'kysely';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { listDueOutcomes, saveOutcome } from '../src/api/insights/outcome-store.ts';
import { choosePeriod } from '../src/api/insights/period.ts';
import { readInsights } from '../src/api/insights/read-sums.ts';
import * as taskStore from '../src/tasks/store.ts';
import { listDueResults, saveResult } from '../src/api/insights/result-store.ts';

const BEFORE_INSIGHTS = 69;
const resources = new AsyncDisposableStack();
let db: Kysely<DB>;

const id = (number: number) => `00000000-0000-7000-8000-${String(number).padStart(12, '0')}`;
const run = (text: string) => sql.raw(text).execute(db);
const read = (to: string, days: number, filter: Parameters<typeof readInsights>[2] = {}) =>
  readInsights(db, choosePeriod({ days, to }, 0), filter);

/** The task `number` is in the repository 1, unless `repository` says otherwise. */
async function addTask(
  number: number,
  { state = 'merged', status = 'completed', repository = 1, goal = 'change' },
) {
  const [pull, pullState] = state === 'none' ? ['null', 'null'] : [number, `'${state}'`];
  await run(`
    insert into tasks (id, source_type, external_id, repository_id, title, body_sha256, content_revision, kind, issue_state, status, created_at, updated_at)
    values ('${id(number)}', 'gitea', '${number}', '${id(repository)}', 't', '', '', 'work', 'open', '${status}', now(), now());
    insert into task_attempts (task_id, attempt, title, body, base_branch, branch, request, pull_request, pull_request_state, created_at)
    values ('${id(number)}', 1, 't', '', 'main', 'b', '{"goal": "${goal}"}', ${pull}, ${pullState}, now())`);
}

const addCost = (task: number, day: string, usd: number, repository = 1) =>
  run(
    `insert into attempt_costs values ('${id(task)}', 1, '${day}', '${id(repository)}', 'codex', ${usd * 1e6}, 0)`,
  );

async function addMerge(task: number, endedAt: string, hours: number, repository = 1): Promise<void> {
  await addTask(task, { repository });
  await run(`
    insert into pull_outcomes values ('${id(task)}', 1, '${id(repository)}', 'claude', 'merged',
      '${endedAt}'::timestamptz - interval '${hours} h', '${endedAt}', false, false)`);
}

beforeAll(async () => {
  const database = resources.use(await cloneDatabase({ empty: true }));
  const url = new Secret(database.url);
  await migrate({ url, direction: 'up', target: BEFORE_INSIGHTS });
  db = openTestDatabase(database.url, 'monitor');
  resources.defer(() => db.destroy());
  for (const number of [1, 2])
    await run(`
      insert into repositories (id, gitea_id, owner, name, full_name, url, sync_status, created_at, updated_at)
      values ('${id(number)}', ${number}, 'acme', 'r${number}', 'acme/r${number}', '', 'active', now(), now())`);
  await addTask(11, {});
  await addTask(12, { state: 'closed' });
  await addTask(13, { state: 'open' });
  await run(`
    insert into task_results (id, task_id, attempt, round, outcome, head, agent, summary, submitted_at, published_at)
    values ('${id(1)}', '${id(11)}', 1, 1, 'done', 'a', 'claude', '', now(), '2026-01-10T10:00Z');
    insert into monitor_history (life, life_id, revision, at, hlc, by, reason, to_state, input)
    values ('task', '${id(11)}', 5, '2026-01-10T12:00Z', '', 'monitor', '', 'completed',
      '{"type": "pull_request", "attempt": 1, "pullRequest": {"state": "merged"}}')`);
  await migrate({ url, direction: 'up' });
  await addMerge(21, '2026-03-01T00:00:00Z', 1);
  await addMerge(22, '2026-03-02T23:59:59Z', 2);
  await addMerge(23, '2026-03-02T12:00:00Z', 30, 2);
  await addMerge(24, '2026-03-03T00:00:00Z', 5);
  await addTask(25, { state: 'none', status: 'cancelled' });
  await addTask(26, { state: 'none', status: 'in_progress' });
  await addTask(27, { state: 'none', goal: 'review' });
  await addCost(21, '2026-02-20', 1);
  await addCost(21, '2026-02-21', 1);
  await addCost(22, '2026-03-02', 4);
  await addCost(23, '2026-03-01', 8, 2);
  await addCost(24, '2026-03-02', 100);
  for (const task of [25, 26, 27]) await addCost(task, '2026-03-02', task - 24);
  await taskStore.repairStates(db);
}, 120_000);
afterAll(() => resources.disposeAsync());

test('pull requests from before the upgrade count with their stored facts, and the rest is unknown', async () => {
  expect(await read('2026-01-31', 31)).toMatchObject({
    undated: 1,
    total: {
      merged: 1,
      closed: 0,
      median_seconds_to_merge: 7_200,
      unchanged_share: null,
      change_unknown: 1,
      cost_per_merged_usd: null,
      cost_unknown: 1,
    },
    profiles: [{ name: 'claude' }],
  });
  const due = await listDueOutcomes(db, 50);
  expect(due.filter(({ pullRequest }) => pullRequest < 20)).toEqual([]);
});

test('a pull request counts with its whole cost on the day of its end, and failed work on its own day', async () => {
  const { total, series } = await read('2026-03-02', 3);
  expect(total).toMatchObject({ merged: 3, median_seconds_to_merge: 7_200, cost_per_merged_usd: 5 });
  expect(total).toMatchObject({ unmerged_usd: 1, unfinished_usd: 2, other_usd: 3 });
  expect(series.map((point) => [point.from, point.merged_share, point.cost_per_merged_usd])).toEqual([
    ['2026-02-28', null, null],
    ['2026-03-01', 1, 2],
    ['2026-03-02', 1, 6.5],
  ]);
});

test('groups have figures of their own, and those of the chosen kind have a series', async () => {
  const { repositories, profiles } = await read('2026-03-02', 2, { by: 'repository' });
  expect(repositories).toMatchObject([
    { name: 'acme/r1', repository_id: id(1), cost_usd: 7, series: [{ merged: 1 }, { merged: 1 }] },
    { name: 'acme/r2', cost_usd: 8, series: [{ merged: 0 }, { merged: 1 }] },
  ]);
  expect(profiles.map(({ name, cost_usd: cost, series }) => [name, cost, series])).toEqual([
    ['claude', 14, undefined],
    ['codex', 1, undefined],
  ]);
  const byProfile = await read('2026-03-02', 2, { by: 'profile', profile: 'claude' });
  expect(byProfile.profiles).toMatchObject([{ series: [{ cost_usd: 2 }, { cost_usd: 12 }] }]);
});

test('a caller with some repositories learns nothing about the others', async () => {
  const limited = await read('2026-03-02', 2, { repository_ids: [id(2)], by: 'profile' });
  expect(limited).toMatchObject({
    undated: 0,
    total: { merged: 1, cost_usd: 8, unfinished_usd: 0, other_usd: 0 },
    repositories: [{ name: 'acme/r2' }],
    profiles: [{ merged: 1, series: [{ merged: 0 }, { merged: 1 }] }],
  });
  for (const filter of [{ repository_ids: [] }, { repository_ids: [id(2)], repository_id: id(1) }])
    expect(await read('2026-03-02', 2, { ...filter, by: 'repository' })).toMatchObject({
      total: { merged: 0, merged_share: null, cost_usd: 0 },
      repositories: [],
    });
});

test('a project branch counts once, as the person ends its result, with the cost of its steps', async () => {
  const times = { openedAt: Date.parse('2027-06-01T10:00Z'), endedAt: Date.parse('2027-06-01T11:00Z') };
  await addTask(70, { state: 'none', goal: 'answer' });
  await addCost(70, '2027-06-01', 5);
  await run(`
    insert into briefs (task_id, attempt, created_at, project_branch)
    values ('${id(70)}', 1, now(), '{"name": "project", "state": "open", "result": {"view": {"number": 9}}}');
    insert into brief_views values ('${id(70)}', '${id(1)}', 'needs_you', '{"attempt": 1}')`);
  for (const step of [71, 72]) {
    await addTask(step, {});
    await addCost(step, '2027-06-01', 1);
    await run(`
      update tasks set step = '{"brief_id": "${id(70)}"}' where id = '${id(step)}';
      update task_attempts set base_branch = 'project' where task_id = '${id(step)}'`);
    const due = (await listDueOutcomes(db, 50)).find(({ taskId }) => taskId === id(step));
    await saveOutcome(db, due!, { ...times, state: 'merged', profile: 'claude', isChanged: false });
  }
  const totalAfter = async (change: string) => {
    await run(change);
    for (const due of await listDueResults(db, 50)) await saveResult(db, due, times);
    return (await read('2027-06-01', 1)).total;
  };
  const show = (state: string) => `update brief_views set view = view || '{"result": {"state": "${state}"}}'`;
  expect(await totalAfter(show('closed'))).toMatchObject({ merged_share: 0, closed: 1, unmerged_usd: 2 });
  expect(await totalAfter(show('open'))).toMatchObject({
    merged_share: null,
    unfinished_usd: 2,
    other_usd: 5,
  });
  expect(
    await totalAfter(`update briefs set project_branch = project_branch || '{"state": "merged"}'`),
  ).toMatchObject({
    merged: 1,
    cost_per_merged_usd: 2,
    median_seconds_to_merge: 3_600,
    unfinished_usd: 0,
    other_usd: 5,
  });
  expect(await listDueResults(db, 50)).toEqual([]);
});

test('after a takeover, each profile has its own cost, and the totals stay', async () => {
  const parts = JSON.stringify([
    { profile: 'pi', cost: 1e6, estimated_cost: 0 },
    { profile: 'claude', cost: 2e6, estimated_cost: 0 },
  ]);
  await addMerge(91, '2028-01-02T12:00:00Z', 1);
  await addTask(92, { state: 'none', status: 'cancelled' });
  for (const task of [91, 92]) {
    await addCost(task, '2028-01-01', 3);
    await run(`update attempt_costs set parts = '${parts}', profile = 'pi' where task_id = '${id(task)}'`);
  }
  const before = await read('2028-01-02', 2);
  expect(before.profiles).toMatchObject([
    { name: 'claude', cost_usd: 3, unmerged_usd: 0 },
    { name: 'pi', cost_usd: 3, unmerged_usd: 3 },
  ]);
  for (const task of [91, 92])
    await run(`
      insert into task_results (id, task_id, attempt, round, outcome, agent, summary, submitted_at, takeover)
      values ('${id(task)}', '${id(task)}', 1, 1, 'failed', 'pi', '', '2028-01-01T10:00Z', '{"cause": "credit", "next": "claude"}')`);
  const { total, profiles } = await read('2028-01-02', 2);
  expect(total).toEqual({ ...before.total, takeovers: 2 });
  expect(profiles).toMatchObject([
    { name: 'claude', merged: 1, cost_usd: 4, unmerged_usd: 2, cost_unknown: 0 },
    { name: 'pi', merged: 0, closed: 0, cost_usd: 2, unmerged_usd: 1, takeovers: 2 },
  ]);
  expect((await read('2028-01-02', 2, { profile: 'pi' })).total).toMatchObject({ cost_usd: 2, takeovers: 2 });
});
