/** The main workflow as users see it. The test acts only over HTTP and NATS, and only reads the database. */
import { createHmac, randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { jetstreamManager } from '@nats-io/jetstream';
import { backbeat } from '@whoosh/contracts';
import { until } from '@whoosh/testkit';
import {
  addRepository,
  councilBecomes,
  councilsOf,
  deploymentsOf,
  fleetOnline,
  collectReports,
  merge,
  openBrief,
  openTask,
  pullRequestReady,
  REPOSITORY,
  taskOf,
  teamBecomes,
  teamsOf,
} from '../main-workflow/main-workflow.ts';
import { runCommand } from '../main-workflow/run-command.ts';
import { startWhoosh, type RunningWhoosh } from '../main-workflow/running-whoosh.ts';
import { storedEvents } from '../main-workflow/snapshot.ts';
import { withWarnings } from '../main-workflow/event-history.ts';

let whoosh: RunningWhoosh;
let reports: readonly backbeat.BarReport[];
let brief: number;
let work: number;

beforeAll(async () => {
  // A busy machine can keep this tempo.
  whoosh = await startWhoosh({ env: { BACKBEAT_TEMPO_BPM: '60' }, hasQuickGitea: false });
  reports = collectReports(whoosh).heard;
  await addRepository(whoosh);
  await fleetOnline(whoosh);
  brief = await openBrief(whoosh);
  work = await openTask(whoosh);
}, 240_000);
afterAll(async () => {
  await whoosh?.[Symbol.asyncDispose]();
});

const rows = async (sql: string, ...values: unknown[]) =>
  (await whoosh.database.query<Record<string, unknown>>(sql, values)).rows;

test('a Design Brief becomes a council whose seats are taken by deployed agents', async () => {
  const council = await withWarnings(whoosh.directory, () =>
    councilBecomes(whoosh, brief, 'completed', 180_000),
  );
  const core = council.core_agents.map(({ role }) => role).toSorted();
  expect(core).toEqual(['eng-lead', 'product-manager', 'qa-lead']);
  const deployments = await deploymentsOf(whoosh, council.id);
  expect(council.core_agents.map(({ agent_id: agent }) => agent).toSorted()).toEqual(
    deployments
      .filter(({ role }) => core.includes(role))
      .map(({ agent_id: agent }) => agent)
      .toSorted(),
  );
  expect(council.artifacts.map(({ kind }) => kind).toSorted()).toEqual([
    'gate_tests',
    'kickoff_manifest',
    'scaffold_plan',
    'seminal_decision_record',
  ]);
  expect(council.artifacts.every(({ ratified }) => ratified)).toBe(true);
}, 200_000);

test('its artifacts can be read, and say something about this brief', async () => {
  const [council] = await councilsOf(whoosh, (await taskOf(whoosh, brief))!.id);
  for (const artifact of council!.artifacts) {
    const full = await whoosh.rest.get<{ content: string; sha256: string }>(
      `/api/v1/councils/${council!.id}/artifacts/${artifact.id}`,
    );
    // The built-in agent writes no tests for this brief.
    expect(full.content.toLowerCase()).toContain(artifact.kind === 'gate_tests' ? 'tests: []' : 'return');
  }
});

test('a bzzz-task becomes a pull request, and the decision about its team can be read', async () => {
  const task = await withWarnings(whoosh.directory, () => pullRequestReady(whoosh, work));
  const team = await teamBecomes(whoosh, work, ['in_review'], 30_000);
  expect(team.classification.task_type).toBe('bug_fix');
  expect(new Set(team.members.map(({ agent_id: agent }) => agent))).toEqual(new Set(['profile:builtin']));
  const { number } = task.pull_request;
  const path = `/repos/${REPOSITORY}/pulls/${number}`;
  const pull = await whoosh.gitea.send<{ body: string; draft: boolean; head: { ref: string } }>('GET', path);
  expect(pull).toMatchObject({ draft: false, head: { ref: task.branch } });
  expect(pull.body).toContain(`closes #${work}`);
  expect(task.result).toMatchObject({ round: 2, outcome: 'approved' });
  const reviews = await whoosh.gitea.send<{ body: string }[]>('GET', `${path}/reviews`);
  expect(reviews.filter(({ body }) => body !== '')).toEqual([]);
  expect(pull.body).toContain('No blocking defect found');
  const files = await whoosh.gitea.send<{ filename: string }[]>('GET', `${path}/files`);
  expect(files.map(({ filename }) => filename)).toEqual(['src/total.ts']);
  const decision = await whoosh.rest.get<{ candidates: { agent_id: string; chosen: boolean }[] }>(
    `/api/v1/teams/${team.id}/decision`,
  );
  expect(decision.candidates.some(({ chosen }) => chosen)).toBe(true);
}, 200_000);

test('every window has exactly one BarReport, and one of them counts the deployed agents', async () => {
  expect(reports.length).toBeGreaterThan(3);
  expect(new Set(reports.map(({ window_id: window }) => window)).size).toBe(reports.length);
  for (const report of reports) expect(backbeat.BarReport.safeParse(report).success).toBe(true);
  const jsm = await jetstreamManager(whoosh.nats);
  const { state } = await jsm.streams.info('BACKBEAT_REPORTS', { subjects_filter: '>' });
  expect(Object.values(state.subjects ?? {}).every((count) => count === 1)).toBe(true);
  const fromRest = await whoosh.rest.get<{ items: { report: backbeat.BarReport }[] }>(
    '/api/v1/backbeat/reports?limit=200',
  );
  expect(fromRest.items.map(({ report }) => report.window_id)).toEqual(
    expect.arrayContaining(reports.slice(0, 3).map(({ window_id: window }) => window)),
  );
});

test('the issue has its status comment, and one that asks for the review of the plan', async () => {
  await until(async () => (await whoosh.gitea.comments(REPOSITORY, brief)).length >= 2, {
    timeoutMs: 60_000,
    describe: 'two comments on the brief',
  });
  const comments = (await whoosh.gitea.comments(REPOSITORY, brief)).map(
    ({ body }) => /whoosh:[^:]+:\d+:(\w+)/.exec(body)?.[1],
  );
  expect(comments).toEqual(['brief_status', 'need_plan_review_1']);
});

/** Prepares one webhook delivery about the brief. Each call of the result sends it. */
async function deliveryOfBrief() {
  const secret = await readFile(join(whoosh.directory, 'secrets', 'webhook_token'), 'utf8');
  const [repository] = await rows('select gitea_id from repositories');
  const body = JSON.stringify({
    action: 'opened',
    number: brief,
    issue: { number: brief, title: 'stale' },
    repository: { id: Number(repository!['gitea_id']), full_name: REPOSITORY },
  });
  const delivery = randomUUID();
  const valid = createHmac('sha256', secret.trim()).update(body).digest('hex');
  return async (signature = valid) =>
    await fetch(`${whoosh.run.file().gateway}/webhooks/gitea`, {
      method: 'POST',
      body,
      headers: {
        'content-type': 'application/json',
        'x-gitea-event': 'issues',
        'x-gitea-event-type': 'issues',
        'x-gitea-delivery': delivery,
        'x-gitea-signature': signature,
      },
    });
}

test('the same delivery three times, racing the poll: one task, one council, one deployment per role', async () => {
  const send = await deliveryOfBrief();
  const statuses = (await Promise.all([send(), send(), send()])).map(({ status }) => status);
  expect(statuses).toEqual([202, 202, 202]);
  await until(
    async () =>
      (await jetstreamManager(whoosh.nats)).streams
        .info('WHOOSH_INBOX')
        .then(({ state }) => state.messages === 0),
    { describe: 'the inbox is worked off' },
  );
  expect(await rows('select count(*)::int as n from tasks where number = $1', brief)).toEqual([{ n: 1 }]);
  const task = await taskOf(whoosh, brief);
  expect(await councilsOf(whoosh, task!.id)).toHaveLength(1);
  expect(await teamsOf(whoosh, (await taskOf(whoosh, work))!.id)).toHaveLength(1);
  expect(
    await rows(
      'select role, slot, count(*)::int as n from deployments group by owner_id, role, slot having count(*) > 1',
    ),
  ).toEqual([]);
  const opened = (await storedEvents(whoosh)).filter(
    ({ type, subject }) => type === 'whoosh.task.opened.v1' && subject === task!.id,
  );
  expect(opened).toHaveLength(1);
});

test('a delivery with a wrong signature is refused, and nothing of it is stored', async () => {
  const send = await deliveryOfBrief();
  expect((await send('f'.repeat(64))).status).toBe(401);
  // The gateway would answer that it has stored this delivery before.
  expect(await (await send()).json()).toMatchObject({ data: { duplicate: false } });
  expect(await (await send()).json()).toMatchObject({ data: { duplicate: true } });
});

test('a review that requests changes leads to another commit in the same pull request', async () => {
  const { pull_request: pull, result } = await pullRequestReady(whoosh, work);
  await whoosh.gitea.send('POST', `/repos/${REPOSITORY}/pulls/${pull.number}/reviews`, {
    event: 'REQUEST_CHANGES',
    body: 'Please name the type of a line in `src/total.ts`:\n\n```ts\nexport type Line = { price: number };\n```\n',
  });
  await until(async () => ((await taskOf(whoosh, work))?.result?.round ?? 0) > (result?.round ?? 0), {
    timeoutMs: 90_000,
    describe: 'the result of another round',
  });
  const again = await pullRequestReady(whoosh, work);
  expect(again.pull_request.number).toBe(pull.number);
  // The new commit has its own review, which knows what the person has asked for.
  expect(again.result).toMatchObject({ round: 4, outcome: 'approved' });
}, 200_000);

test('merging the pull request completes the task and removes its agents', async () => {
  const { pull_request: pull } = await pullRequestReady(whoosh, work);
  await merge(whoosh, pull.number);
  const team = await teamBecomes(whoosh, work, ['completed'], 60_000);
  await until(
    async () => (await deploymentsOf(whoosh, team.id)).every(({ status }) => status === 'removed'),
    { timeoutMs: 60_000, describe: 'the agents of the team are removed' },
  );
  // Gitea closes the issue after the merge, so WHOOSH can read the merge first.
  const closed = await until(
    async () => {
      const task = await taskOf(whoosh, work);
      return task?.issue_state === 'closed' ? task : undefined;
    },
    { describe: 'the issue is closed' },
  );
  expect(closed.status).toBe('completed');
}, 150_000);

test('a removed label stops the team, a comment gives the reason, and setting it again starts a new team', async () => {
  const number = await openTask(whoosh);
  const first = await teamBecomes(whoosh, number, ['composed', 'deployed', 'working', 'in_review'], 120_000);
  const labels = `/repos/${REPOSITORY}/issues/${number}/labels`;
  const before = await whoosh.gitea.send<{ id: number }[]>('GET', labels);
  await whoosh.gitea.send('PUT', labels, { labels: [] });
  const ended = await teamBecomes(whoosh, number, ['cancelled'], 60_000);
  expect(ended).toMatchObject({ id: first.id, reason: expect.stringContaining('bzzz-task was removed') });
  await until(
    async () => (await deploymentsOf(whoosh, first.id)).every(({ status }) => status === 'removed'),
    { timeoutMs: 60_000, describe: 'the agents of the team are removed' },
  );
  await until(
    async () =>
      (await whoosh.gitea.comments(REPOSITORY, number)).some(({ body }) => body.includes('Work stopped')),
    { timeoutMs: 30_000, describe: 'the comment with the reason' },
  );

  await whoosh.gitea.send('PUT', labels, { labels: before.map(({ id }) => id) });
  const second = await teamBecomes(whoosh, number, ['composed', 'deployed', 'working', 'in_review'], 60_000);
  expect(second).toMatchObject({ attempt: 2 });
  await whoosh.gitea.edit(REPOSITORY, number, { state: 'closed' });
  await teamBecomes(whoosh, number, ['cancelled'], 60_000);
}, 400_000);

describe('who may do what', () => {
  test.each([
    { name: 'no token', token: () => undefined, method: 'GET', path: '/api/v1/tasks', status: 401 },
    {
      name: 'a token that is none',
      token: () => 'nonsense',
      method: 'GET',
      path: '/api/v1/tasks',
      status: 401,
    },
    {
      name: 'a user who adds a repository',
      token: () => whoosh.run.file().tokens.user,
      method: 'POST',
      path: '/api/v1/repositories',
      status: 403,
    },
    {
      name: 'a user who looks',
      token: () => whoosh.run.file().tokens.user,
      method: 'GET',
      path: '/api/v1/tasks',
      status: 200,
    },
    {
      name: 'anybody who asks for health',
      token: () => undefined,
      method: 'GET',
      path: '/health',
      status: 200,
    },
  ])('$name gets $status', async ({ token, method, path, status }) => {
    const answer = await whoosh.rest
      .as(token())
      .send(method, path, method === 'POST' ? { full_name: 'acme/storefront' } : undefined);
    expect(answer.status).toBe(status);
  });
});

test('`whoosh doctor` names a service that does not answer, and what to do', async () => {
  whoosh.signal('composer', 'SIGSTOP');
  onTestFinished(() => whoosh.signal('composer', 'SIGCONT'));
  // The gateway keeps the last answers of the services for two seconds.
  const found = await until(async () => {
    const { code, out } = await runCommand(whoosh, ['doctor']);
    return code === 1 && out.includes('no answer') && out;
  });
  expect(found).toMatch(/^PROBLEM +services +no answer from composer\n +→ .*`whoosh logs composer`/m);
});

test('NATS has refused no request of a service or an agent', async () => {
  const log = await readFile(join(whoosh.directory, 'logs', 'nats.log'), 'utf8');
  expect(log).toContain('Server is ready');
  // An agent loses its login when its work has ended. On a busy machine, it may not have connected by then.
  const ends = await rows(
    `select agent_id, event.created_at from deployments join orchestrator_outbox as event
     on event.subject = 'whoosh.v1.event.deployment.draining.' || deployments.id`,
  );
  expect(ends).not.toEqual([]);
  const isAfterEnd = (line: string) => {
    const [, time = '', user] = /^\S+ (\S+ \S+) .*authentication error - User "(.*)"/.exec(line) ?? [];
    return ends.some((end) => end['agent_id'] === user && Number(end['created_at']) <= Date.parse(time));
  };
  const refusals = log.split('\n').filter((line) => /violation|authentication error/i.test(line));
  expect(refusals.filter((line) => !isAfterEnd(line))).toEqual([]);
});
