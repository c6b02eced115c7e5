import { randomUUID } from 'node:crypto';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import {
  CALLS,
  councils,
  history,
  INBOX_PREFIX,
  repositories,
  tasks,
  type CloudEvent,
} from '@whoosh/contracts';
import { ON_GITEA, until } from '@whoosh/testkit';
import { openIntakeEnvironment, type IntakeEnvironment, REPO, untilInForge } from './running-monitor.ts';

const BRIEF = { title: 'Design Brief: order tracking', body: 'Goal', labels: ['chorus-entrypoint'] };

let environment: IntakeEnvironment;
let cleanups: AsyncDisposable[];
beforeEach(async ({ task }) => {
  environment = await openIntakeEnvironment(task);
  cleanups = [];
});
afterEach(async () => {
  for (const cleanup of cleanups.toReversed()) await cleanup[Symbol.asyncDispose]();
  await environment[Symbol.asyncDispose]();
});

async function monitor(
  options: Parameters<IntakeEnvironment['startMonitor']>[0] = {},
): ReturnType<IntakeEnvironment['startMonitor']> {
  const started = await environment.startMonitor(options);
  cleanups.push(started);
  return started;
}
const add = () =>
  environment.bus.call(repositories.addRepository, {
    full_name: REPO,
    monitor_issues: true,
    chorus_labels_only: true,
  });
const allTasks = async () => (await environment.bus.call(tasks.listTasks, { limit: 50 })).items;
const happened = (type: string) => environment.events.filter((event) => event.type === `whoosh.${type}.v1`);
const repositoryStatus = async () =>
  (await environment.bus.call(repositories.listRepositories, { limit: 5 })).items[0]?.sync_status;
const active = () =>
  until(async () => (await repositoryStatus()) === 'active', { describe: 'the repository is active' });

function deliver(number: number, delivery: string = randomUUID()): Promise<unknown> {
  const body = {
    action: 'opened',
    number,
    issue: { number, title: 'stale' },
    repository: { id: environment.giteaId, full_name: REPO },
  };
  return environment.bus.publishToStream(`${INBOX_PREFIX}.${delivery}`, body, {
    id: delivery,
    headers: {
      'X-Gitea-Event': 'issues',
      'X-Gitea-Event-Type': 'issues',
      'X-Gitea-Delivery': delivery,
      'Content-Type': 'application/json',
    },
  });
}

test('a new repository gets the standard labels once, is scanned and becomes active', async () => {
  await monitor();
  await add();
  await active();
  const repository = (await environment.bus.call(repositories.listRepositories, { limit: 5 })).items[0]!;
  const again = await environment.bus.call(repositories.ensureLabels, { id: repository.id });
  expect(again.created).toEqual([]);
  expect(again.present).toHaveLength(10);
  await expect(add()).rejects.toMatchObject({ code: 'conflict', details: { id: repository.id } });

  const page = { limit: 5, cursor: 'none of ours' };
  const pages = [
    environment.bus.call(repositories.listRepositories, page),
    environment.bus.call(repositories.repositoryLogs, { id: repository.id, ...page }),
    environment.bus.call(tasks.listTasks, page),
  ];
  for (const asked of await Promise.allSettled(pages))
    expect(asked).toMatchObject({ status: 'rejected', reason: { code: 'invalid_argument' } });
});

test('three deliveries of a new issue, and polls of two replicas, create one task', async () => {
  await monitor({ pollIntervalMs: 20 });
  await monitor({ pollIntervalMs: 20 });
  await add();
  await active();
  const { number } = await environment.admin.createIssue(REPO, BRIEF);
  await Promise.all([deliver(number), deliver(number), deliver(number)]);
  const delivery = randomUUID();
  await deliver(number, delivery);
  await deliver(number, delivery);
  await until(async () => (await allTasks()).length > 0, { describe: 'a task' });
  await until(
    async () =>
      Number(
        (await environment.sql.query('select count(*) from monitor_outbox where published_at is null'))
          .rows[0].count,
      ) === 0,
    { describe: 'the outbox is published' },
  );
  const [task] = await allTasks();
  expect(await allTasks()).toHaveLength(1);
  expect(task).toMatchObject({ kind: 'brief', status: 'open', attempt: 1, number });
  // The brief's stage may have changed the task since, but no delivery or poll has.
  const { items } = await environment.bus.call(history.listMonitorHistory, { id: task?.id ?? '', limit: 50 });
  expect(items.filter(({ by }) => by === 'poll' || by === 'webhook')).toHaveLength(1);
  await until(() => happened('task.opened').length > 0);
  expect(happened('task.opened')).toHaveLength(1);
});

test('a task is found by the number of its issue, with its history', async () => {
  await monitor({ pollIntervalMs: 20 });
  await add();
  await active();
  const first = await environment.admin.createIssue(REPO, BRIEF);
  const second = await environment.admin.createIssue(REPO, BRIEF);
  await until(async () => (await allTasks()).length === 2, { describe: 'two tasks' });
  const filter = { limit: 5, number: first.number };
  const [task, ...others] = (await environment.bus.call(tasks.listTasks, filter)).items;
  expect([task?.number, others, second.number === first.number]).toEqual([first.number, [], false]);
  const historyOf = async (id: string) =>
    (await environment.bus.call(history.listMonitorHistory, { id, limit: 50 })).items.at(-1);
  expect(await historyOf(task?.id ?? '')).toMatchObject({ name: `${REPO}#${first.number}`, to: 'open' });
  expect(await historyOf(task?.repository_id ?? '')).toMatchObject({ name: REPO, to: 'pending' });
});

test('without a webhook, the poll finds changed labels, a closed and reopened issue, and a renamed repository', async () => {
  await monitor();
  await add();
  await active();
  const { number } = await environment.admin.createIssue(REPO, BRIEF);
  const task = () => allTasks().then((items) => items[0]);
  await until(async () => (await task())?.status === 'open', { describe: 'the task is open' });
  await environment.admin.removeLabel(REPO, number, 'chorus-entrypoint');
  await until(async () => (await task())?.kind === 'other', { describe: 'the label is gone' });
  await environment.admin.addLabels(REPO, number, ['chorus-entrypoint']);
  await until(async () => (await task())?.kind === 'brief', { describe: 'the label is back' });
  await environment.admin.editIssue(REPO, number, { state: 'closed' });
  await until(async () => (await task())?.status === 'cancelled', { describe: 'the task is cancelled' });
  await environment.admin.editIssue(REPO, number, { state: 'open' });
  await until(async () => (await task())?.attempt === 2, { describe: 'a second attempt' });
  await environment.admin.editRepository(REPO, { name: 'shop' });
  await environment.admin.editIssue('acme/shop', number, { title: 'Design Brief: renamed' });
  await until(async () => (await task())?.title === 'Design Brief: renamed', { describe: 'the new title' });
});

test('without a webhook, no issue is lost when the clock of Gitea is set back', async () => {
  await environment.setForgeClock(60_000);
  await monitor({ pollIntervalMs: 20 });
  await add();
  await active();
  await environment.admin.createIssue(REPO, BRIEF);
  const count = (expected: number) => until(async () => (await allTasks()).length === expected);
  await count(1);
  await environment.setForgeClock(0);
  await environment.admin.createIssue(REPO, BRIEF);
  await count(2);
  await environment.admin.createIssue(REPO, BRIEF);
  await count(3);
});

test('changes of a known issue count after the clock of Gitea was set back', async () => {
  await environment.setForgeClock(3_600_000);
  await monitor({ pollIntervalMs: 20 });
  await add();
  await active();
  const { number } = await environment.admin.createIssue(REPO, BRIEF);
  const task = () => allTasks().then((items) => items[0]);
  await until(async () => (await task())?.status === 'open', { describe: 'the task is open' });
  await environment.setForgeClock(0);
  await environment.admin.editIssue(REPO, number, { state: 'closed' });
  await until(async () => (await task())?.status === 'cancelled', { describe: 'the task is cancelled' });
  await environment.admin.editIssue(REPO, number, { state: 'open' });
  await until(async () => (await task())?.attempt === 2, { describe: 'a second attempt' });
});

test(
  'a repository that cannot be read is in error with the reason, and becomes active again by itself',
  ON_GITEA,
  async () => {
    const running = await monitor();
    await add();
    await active();
    const { rows } = await environment.sql.query<{ id: string }>('select id from repositories');
    environment.proxy.setFaults({ status: 500 });
    const requested = await environment.bus.call(repositories.syncRepository, {
      id: rows[0]!.id,
      full: true,
    });
    expect(requested.scan?.requested_at).not.toBeNull();
    await until(async () => (await repositoryStatus()) === 'error', { describe: 'the scan has failed' });
    const { details } = await running.health();
    expect(details?.['repositories']).toEqual([
      { name: REPO, error: expect.stringMatching(/./), since: expect.any(String) },
    ]);
    await until(() => happened('repository.failed').length > 0, { describe: 'the event of the failure' });
    environment.proxy.setFaults();
    await environment.sql.query('update repositories set retry_at = now()');
    await active();
  },
);

test.each([
  { name: '429 with Retry-After', fault: { status: 429, times: 2, retryAfterS: 0 } },
  { name: 'two 500s', fault: { status: 500, times: 2 } },
  { name: 'a slow server', fault: { times: 3, delayMs: 150 } },
])('$name in the way loses nothing', ON_GITEA, async ({ fault }) => {
  await monitor();
  await add();
  await active();
  environment.proxy.setFaults(fault);
  await environment.admin.createIssue(REPO, { ...BRIEF, title: 'A task', labels: ['bzzz-task'] });
  await until(async () => (await allTasks()).length === 1, { describe: 'the task' });
  expect((await allTasks())[0]).toMatchObject({ kind: 'work', title: 'A task' });
});

test('a sweep finds a deleted issue', ON_GITEA, async () => {
  await monitor({ sweepIntervalMs: 200 });
  await add();
  await active();
  const { number } = await environment.admin.createIssue(REPO, BRIEF);
  await until(async () => (await allTasks()).length === 1, { describe: 'the task' });
  await environment.gitea.admin.send('DELETE', `/repos/${REPO}/issues/${number}`);
  await until(async () => (await allTasks())[0]?.issue_state === 'closed', {
    describe: 'the task is closed',
  });
  expect((await allTasks())[0]).toMatchObject({ status: 'cancelled' });
});

test('with a forge from outside, the monitor needs no connection to Gitea', async () => {
  await monitor({ isConnectedByPage: true });
  await environment.addRepository();
  const { number } = await environment.dev.createIssue(REPO, BRIEF);
  expect(await until(async () => (await allTasks())[0])).toMatchObject({ number, kind: 'brief' });
});

test('ingesting the same task twice creates one task', async () => {
  await monitor();
  const request = {
    source_type: 'n8n',
    external_id: 'x-1',
    title: 'Fix it',
    body: '',
    labels: ['bzzz-task'],
  };
  const [first, second] = await Promise.all([
    environment.bus.call(tasks.ingestTask, request),
    environment.bus.call(tasks.ingestTask, request),
  ]);
  expect(first.id).toBe(second.id);
  expect(first).toMatchObject({ kind: 'work', status: 'open', source_type: 'n8n' });
});

test('a repeated call with an idempotency key gets the first reply, and another body is rejected', async () => {
  const keepers = CALLS.filter(({ service, keepsKey }) => service === 'monitor' && keepsKey);
  // The tests in requested-issues.int.test.ts repeat `issue.create`, and those in task-plans.int.test.ts `issue.run_command`.
  expect(keepers.map(({ name }) => name).toSorted()).toEqual([
    'issue.create',
    'issue.run_command',
    'repository.add',
    'task.ingest',
    'task.reply',
    'task.retry',
  ]);
  await monitor();
  const idempotencyKey = 'once';
  const add = { full_name: REPO, monitor_issues: true, chorus_labels_only: true };
  const added = await environment.bus.call(repositories.addRepository, add, { idempotencyKey });
  expect(await environment.bus.call(repositories.addRepository, add, { idempotencyKey })).toEqual(added);
  await expect(environment.bus.call(repositories.addRepository, add)).rejects.toMatchObject({
    code: 'conflict',
  });
  await expect(
    environment.bus.call(
      repositories.addRepository,
      { ...add, chorus_labels_only: false },
      { idempotencyKey },
    ),
  ).rejects.toMatchObject({ details: { code: 'idempotency_mismatch' } });

  const request = { source_type: 'n8n', external_id: 'a-2', title: 'Old', body: '', labels: ['bzzz-task'] };
  const first = await environment.bus.call(tasks.ingestTask, request, { idempotencyKey });
  await environment.bus.call(tasks.ingestTask, { ...request, title: 'New' });
  expect(await environment.bus.call(tasks.ingestTask, request, { idempotencyKey })).toEqual(first);
  expect((await environment.bus.call(tasks.getTask, { id: first.id })).title).toBe('New');
});

describe('milestones', () => {
  const council = (
    task: tasks.TaskView,
    status: councils.CouncilView['status'],
    revision: number,
  ): councils.CouncilView => ({
    id: COUNCIL,
    council_id: COUNCIL,
    task_id: task.id,
    attempt: task.attempt,
    project_name: REPO,
    title: task.title,
    core_agents: [
      {
        role: 'eng-lead',
        name: 'Engineering Lead',
        required: true,
        why: 'core',
        status: revision > 1 ? 'claimed' : 'open',
        agent_id: revision > 1 ? 'eng-lead-1' : null,
        deployment_id: null,
        claimed_at: null,
      },
    ],
    optional_agents: [],
    strategy: 'kickoff',
    status,
    reason: null,
    round: null,
    artifacts: [],
    seat_deadline_at: '2026-01-01T00:00:00Z',
    revision,
    created_at: '2026-01-01T00:00:00Z',
    updated_at: '2026-01-01T00:00:00Z',
  });
  const COUNCIL = '018f0000-0000-7000-8000-0000000000c1';

  async function say(contract: typeof councils.councilForming, view: councils.CouncilView): Promise<void> {
    const event: CloudEvent = {
      specversion: '1.0',
      id: randomUUID(),
      source: '/whoosh/council',
      type: contract.type,
      subject: view.id,
      time: '2026-01-01T00:00:00Z',
      datacontenttype: 'application/json',
      dataschema: `${contract.type}.schema.json`,
      data: { ...view, change: { from: null, to: view.status, reason: 'test', by: 'test' } },
      hlc: '0000:0000:0000',
      revision: view.revision,
    };
    await environment.bus.publishToStream(contract.subject.at({ id: view.id }), event, { id: event.id });
  }

  test('comments are edited, never repeated, also over a crash between posting and knowing it', async () => {
    const first = await monitor();
    await add();
    await active();
    const { number } = await environment.admin.createIssue(REPO, BRIEF);
    await until(async () => (await allTasks()).length === 1, { describe: 'the task' });
    const [task] = await allTasks();
    await environment.sql.query(
      "insert into councils (id, task_id, attempt, project_name, title, strategy, status, seat_deadline_at, created_at, updated_at) values ($1, $2, 1, 'p', 't', 'k', 'forming', now(), now(), now())",
      [COUNCIL, task!.id],
    );
    await say(councils.councilForming, council(task!, 'forming', 1));
    const bodies = async () => (await environment.dev.comments(REPO, number)).map(({ body }) => body);
    await untilInForge(async () => (await bodies()).length === 1, { describe: 'the first comment' });
    await say(councils.councilRoleClaimed, council(task!, 'forming', 2));
    const untilStatus = (status: string) =>
      until(async () => (await allTasks())[0]?.status === status, { describe: `the status ${status}` });
    await untilStatus('forming');
    expect((await allTasks())[0]).toMatchObject({ council_id: COUNCIL });
    await say(councils.councilActive, council(task!, 'active', 3));
    await untilStatus('in_progress');
    expect(await bodies()).toHaveLength(1);
    // Late and out of its order, as a dead letter that is replayed: the task stays where it is.
    await say(councils.councilForming, council(task!, 'forming', 1));
    await say(councils.councilFailed, council(task!, 'failed', 4));
    await untilStatus('waiting');
    await untilInForge(async () => (await bodies()).length === 2, { describe: 'the comment with the need' });
    const { rows } = await environment.sql.query<{ to_state: string }>(
      'select to_state from monitor_history where life_id = $1 and "by" = \'council\' order by revision',
      [task!.id],
    );
    expect(rows.map(({ to_state: to }) => to)).toEqual(['forming', 'in_progress', 'waiting']);

    await first[Symbol.asyncDispose]();
    cleanups = [];
    // As after a kill -9 between Gitea's answer and our row: posted there, unknown here.
    await environment.sql.query('update issue_comments set gitea_comment_id = null, posted_sha256 = null');
    await monitor();
    await until(
      async () =>
        (await environment.sql.query('select 1 from issue_comments where gitea_comment_id is not null'))
          .rowCount === 2,
      { describe: 'the comments are found again' },
    );
    expect(await bodies()).toHaveLength(2);
  });
});
