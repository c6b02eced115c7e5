/** What the gateway decides for a caller who is limited to repositories. test/page/two-people.browser.test.ts has the whole system. */
import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { agents, backbeat, CallError, tasks, teams } from '@whoosh/contracts';
import { agentSeat, taskView, taskWithBody, teamView } from '@whoosh/contracts/testing';
import { until } from '@whoosh/testkit';
import { readEvents } from './event-reader.ts';
import {
  CLUSTER,
  limitedToken,
  runGateway,
  type RunningGateway,
  serveRepositoryNames,
  token,
} from './running-gateway.ts';

/** Each has a task, a team and a seat with the id of the repository. */
const [OWN, FOREIGN, LATE] = [randomUUID(), randomUUID(), randomUUID()];
const INGESTED = randomUUID();

let run: RunningGateway;
let reader: string;
let writer: string;
let refusedLookups = 0;
const filters: unknown[] = [];

beforeAll(async () => {
  run = await runGateway();
  const { other } = run;
  other.serve(tasks.getTask, async ({ id }) => {
    if (id === LATE && (refusedLookups += 1) === 1) throw new CallError('unavailable', 'No database.');
    if (![OWN, FOREIGN, LATE, INGESTED].some((known) => known === id))
      throw new CallError('not_found', 'No task.');
    const repositoryId = { [INGESTED]: null, [LATE]: OWN }[id];
    return taskWithBody({ id, repository_id: repositoryId === undefined ? id : repositoryId });
  });
  other.serve(tasks.listTasks, async ({ repository_ids: ids }) => {
    filters.push(ids);
    return { items: [], next_cursor: null };
  });
  other.serve(tasks.cancelTask, async ({ id }) => taskView({ id }));
  other.serve(teams.getTeam, async ({ id }) => teamView({ id, task_id: id }));
  other.serve(teams.setTeamStatus, async ({ id }) => teamView({ id }));
  other.serve(agents.getSeat, async ({ id }) => agentSeat({ task_id: id }));
  other.serve(agents.listAgentRepositories, async ({ agent_id: id }) => ({
    deployed_for: id === 'deployed' ? FOREIGN : null,
    assigned_to: id === 'shared' ? [OWN, FOREIGN] : [],
  }));
  await serveRepositoryNames(other, { [OWN]: 'acme/own', [FOREIGN]: 'acme/foreign' });
  [reader, writer] = await Promise.all([limitedToken([OWN]), limitedToken([OWN], { mayWrite: true })]);
});
afterAll(() => run[Symbol.asyncDispose]());

const ask = async (bearer: string, path: string, method = 'GET', json?: object) =>
  run.fetch(`/api/v1${path}`, { token: bearer, method, json });

test('a list gets the allowed repositories among those that the caller asks for', async () => {
  for (const query of ['', `?repository_ids=${OWN},${FOREIGN}`, `?repository_ids=${FOREIGN}`])
    await ask(reader, `/tasks${query}`);
  await ask(await token('user'), '/tasks');
  expect(filters).toEqual([[OWN], [OWN], [], undefined]);
});

test('a task of another repository or of none gets the answer for an unknown id', async () => {
  const unknown = await ask(reader, `/tasks/${randomUUID()}`);
  expect(unknown.status).toBe(404);
  for (const id of [FOREIGN, INGESTED]) expect((await ask(reader, `/tasks/${id}`)).text).toBe(unknown.text);
  expect((await ask(reader, `/tasks/${OWN}`)).status).toBe(200);
});

test('only write access allows a stop, and an unlimited user stays read-only', async () => {
  const stop = (bearer: string, id = OWN) => ask(bearer, `/tasks/${id}/cancel`, 'POST', {});
  expect((await stop(writer)).status).toBe(202);
  expect((await stop(writer, FOREIGN)).status).toBe(404);
  expect(await stop(reader)).toMatchObject({
    status: 403,
    text: expect.stringContaining('You may only read acme/own.') as string,
  });
  expect((await stop(await token('user'))).status).toBe(403);
});

test('write access stops a team, and does not complete it', async () => {
  const end = (status: string) => ask(writer, `/teams/${OWN}/status`, 'PUT', { status, reason: 'enough' });
  expect([(await end('cancelled')).status, (await end('completed')).status]).toEqual([200, 403]);
});

test('events are filtered live and in a replay, and wait for a service that fails', async () => {
  const publish = async (noun: string, data: object) => {
    const body = { type: `whoosh.${noun}.changed.v1`, data };
    return (await run.other.publishToStream(`whoosh.v1.event.${noun}.changed.x`, body, {})).seq;
  };
  const publishAll = async () => {
    for (const id of [FOREIGN, INGESTED, LATE]) await publish('team', { task_id: id });
    await publish('scaling', { id: OWN });
    for (const id of [FOREIGN, null, OWN]) await publish('task', { repository_id: id });
  };
  await publishAll();
  using stream = await readEvents(`${run.url}/api/v1/events`, reader, 0);
  await until(() => stream.got.length >= 2, { describe: 'the replay arrives' });
  await publishAll();
  await until(() => stream.got.length >= 4, { describe: 'the live events arrive' });
  const own = [{ task_id: LATE }, { repository_id: OWN }];
  expect(stream.got.map(({ data }) => (JSON.parse(data ?? '') as { data: object }).data)).toEqual([
    ...own,
    ...own,
  ]);
  expect(refusedLookups).toBe(2);
});

test('a BarReport names no agents and counts no tasks, in the stream and in the list', async () => {
  const issue = { severity: 'warning', category: 'late', count: 1 } as const;
  const report: backbeat.BarReport = {
    type: 'backbeat.barreport.v1',
    window_id: 'a'.repeat(32),
    from_beat: 0,
    to_beat: 3,
    agents_reporting: 1,
    on_time_reviews: 0,
    help_promises_fulfilled: 0,
    secret_rotations_ok: true,
    tempo_drift_ms: 0,
    issues: [
      { ...issue, description: 'late: foreign-agent' },
      { ...issue, category: 'tasks_failed', description: 'failed: foreign/shop#1' },
    ],
  };
  run.other.serveAt(
    backbeat.listReports.subject.at({ cluster: CLUSTER }),
    backbeat.listReports,
    async () => ({
      items: [{ cluster_id: CLUSTER, report, recorded_at: '2026-01-01T00:00:00Z' }],
      next_before_beat: null,
    }),
  );
  using stream = await readEvents(`${run.url}/api/v1/events?beats=1`, reader);
  run.other.publish(backbeat.reports.subject.at({ cluster: CLUSTER }), report);
  await until(() => stream.got.length > 0, { describe: 'the report arrives' });
  expect(JSON.parse(stream.got[0]?.data ?? '')).toEqual({ ...report, issues: [issue] });
  expect((await ask(reader, '/backbeat/reports')).body.data.items[0].report.issues).toEqual([issue]);
  expect((await ask(await token('user'), '/backbeat/reports')).text).toContain('foreign-agent');
});

test('the transcript of a shared agent has only the parts about own tasks', async () => {
  for (const seat of [FOREIGN, undefined, OWN]) {
    const agent = await token('agent', { user_id: 'shared', assignment_id: seat });
    const entries = [{ at: '2026-01-01T00:00:00Z', kind: 'message', text: `about ${seat}` }];
    expect(
      (await ask(agent, '/agents/shared/transcript', 'POST', { id: randomUUID(), entries })).status,
    ).toBe(202);
  }
  using stream = await readEvents(`${run.url}/api/v1/agents/shared/transcript`, reader);
  await until(() => stream.got.length > 0, { describe: 'a part arrives' });
  expect(stream.got.map(({ data }) => data)).toEqual([expect.stringContaining(`about ${OWN}`)]);

  const [foreign, unknown] = [
    await ask(reader, '/agents/deployed/transcript'),
    await ask(reader, '/agents/nobody/transcript'),
  ];
  expect([foreign.status, foreign.text]).toEqual([404, unknown.text]);
});
