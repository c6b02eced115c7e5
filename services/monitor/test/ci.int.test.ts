import { randomUUID } from 'node:crypto';
import { INBOX_PREFIX } from '@whoosh/contracts';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { type ActionsRunner, ON_GITEA, registerRunner, until } from '@whoosh/testkit';
import { REPO, untilInForge } from './running-monitor.ts';
import { BRANCH, openWorkEnvironment, type WorkEnvironment } from './running-work.ts';
import { reconcile } from './watch-pull-request.ts';

let on: WorkEnvironment;
beforeEach(async ({ task }) => {
  on = await openWorkEnvironment(task);
});
afterEach(async () => {
  await on[Symbol.asyncDispose]();
});

const pushToBase = (files: Record<string, string>) => on.dev.commit(REPO, { branch: 'main', files });
const untilChecks = (state: string) =>
  until(async () => (await on.task()).pull_request?.checks === state, {
    describe: `the checks are ${state}`,
  });

async function feedback(): Promise<{ kind: string; body: string }[]> {
  return (await on.environment.sql.query('select kind, body from task_feedback order by number')).rows;
}

async function submit(content: string, round = 1): Promise<string> {
  const head = await on.commit(content);
  await on.submit({ round, head, feedback: (await on.task()).feedback ?? 0 });
  await until(async () => (await on.task()).pull_request, { describe: 'the pull request' });
  return head;
}

async function addWorkflow(ids: readonly string[]): Promise<ActionsRunner> {
  const { gitea, admin } = on.environment;
  await admin.addCollaborator(REPO, 'whoosh', 'write');
  const jobs = Object.fromEntries(ids.map((id) => [id, { 'runs-on': 'test', steps: [{ run: 'make' }] }]));
  const workflow = { name: 'CI', on: { push: { branches: ['main'] }, pull_request: null }, jobs };
  await pushToBase({ '.gitea/workflows/ci.yaml': JSON.stringify(workflow) });
  return registerRunner({ url: gitea.url, owner: gitea.admin }, REPO);
}

test(
  'one feedback has the logs of all failed jobs, except for the failure that the base has too',
  ON_GITEA,
  async () => {
    const runner = await addWorkflow(['a', 'b', 'c']);
    const take = async () =>
      Object.fromEntries((await Array.fromAsync([1, 2, 3], () => runner.take())).map((job) => [job.id, job]));
    const base = await take();
    await base['a']!.end('failure', ['FAIL test_tax (0.1s)']);
    await base['b']!.end('failure', ['FAIL test_old']);
    await base['c']!.end('success');
    await on.newTask();
    await submit('1');
    const own = await take();

    await own['a']!.end('failure', ['FAIL test_tax (0.7s)']);
    await reconcile(on);
    expect((await on.task()).pull_request?.checks).toBe('pending');
    await own['b']!.end('failure', ['FAIL test_old', 'FAIL test_new']);
    await reconcile(on);
    expect([(await on.task()).pull_request?.checks, await feedback()]).toEqual(['failure', []]);

    // No hint follows.
    const cleanUp = Array.from({ length: 20_000 }, (_, index) => `removing file ${index}`);
    await own['c']!.end('failure', [
      `\u001b[31mexpected 417, got 0\u001b[0m ${on.environment.token}`,
      ...cleanUp,
    ]);
    const { body } = await until(async () => (await feedback())[0], { describe: 'the feedback' });
    expect(body).toContain('FAIL test_new');
    expect(body).toContain('\nexpected 417, got 0 ••••\n');
    expect(body).toContain(`/${REPO}/actions/runs/2/jobs/2`);
    expect(body).toContain('so leave them (1): CI / a (pull_request)');
    expect(body).not.toContain('test_tax');
  },
);

test('for another CI, a failure of the base starts no repair, a new head waits for it, and a re-run counts', async () => {
  const { dev } = on.environment;
  await dev.setStatus(REPO, await pushToBase({ a: 'a' }), 'ci/push/lint', 'failure');
  await on.newTask();
  const head = await submit('1');
  expect((await on.task()).pull_request?.checks).toBe('pending');
  await dev.setStatus(REPO, head, 'ci/pr/lint', 'failure');
  await reconcile(on);
  expect([(await on.task()).pull_request?.checks, await feedback()]).toEqual(['none', []]);

  await dev.setStatus(REPO, head, 'ci/pr/test', 'failure');
  await reconcile(on);
  expect(await feedback()).toMatchObject([
    { body: expect.stringContaining('## ci/pr/test\nThere is no log') },
  ]);
  await dev.setStatus(REPO, head, 'ci/pr/test', 'success');
  await untilChecks('success');
});

test('a look for a late check reads only the checks, and finds one that fails', async () => {
  const { calls } = on.environment;
  const untilLooks = (count: number) => {
    const wanted = calls.count('ci.listChecks') + count;
    return until(() => calls.count('ci.listChecks') >= wanted, { describe: 'the looks', timeoutMs: 60_000 });
  };
  await on.newTask();
  const head = await submit('1');
  // The poll reports the writes of the monitor first.
  await untilLooks(3);
  const reconciled = calls.count('pulls.find');
  await untilLooks(1);
  expect(calls.count('pulls.find')).toBe(reconciled);
  await on.dev.setStatus(REPO, head, 'ci/test', 'failure');
  await until(async () => (await feedback()).length === 1, { describe: 'the failure', timeoutMs: 60_000 });
});

test('a repair stays a draft while the CI that has failed before is silent', async () => {
  await on.newTask();
  await on.dev.setStatus(REPO, await submit('1'), 'ci/test', 'failure');
  // Without a hint: a head that has no report is read again by itself.
  await until(async () => (await feedback()).length === 1, { describe: 'the failure', timeoutMs: 30_000 });
  const head = await on.commit('2');
  await on.submit({ round: 2, head, feedback: 1 });
  await reconcile(on);
  await on.environment.sql.query("update task_attempts set seen_head_at = now() - interval '1 hour'");
  await reconcile(on);
  expect((await on.task()).pull_request).toMatchObject({
    state: 'draft',
    draft_reason: 'no runner has started `ci/test`',
  });
  await on.dev.setStatus(REPO, head, 'ci/test', 'success');
  await reconcile(on);
  expect((await on.task()).pull_request?.state).toBe('open');
});

test('a job without a runner is reported after the limit', ON_GITEA, async () => {
  await on.restart({ ciLimits: { startMs: 1, runMs: 3_600_000 } });
  await addWorkflow(['a']);
  await on.newTask();
  await submit('1');
  await untilInForge(async () =>
    (await on.comments(1)).some((body) => body.includes('no runner has started `CI / a')),
  );
});

test('a direct push to the base gives a draft one comment and one feedback, and later a second conflict', async () => {
  await on.newTask();
  const head = await on.commit('ours');
  await on.dev.setStatus(REPO, head, 'ci', 'pending');
  await on.submit({ head });
  await until(async () => (await on.task()).pull_request?.state === 'draft');
  const conflictComments = async () =>
    (await on.comments(2)).filter((body) => body.includes('Conflict with'));
  // From now on, only a hint makes the pull request due.
  await on.environment.sql.query("update task_attempts set seen_head_at = now() - interval '1 hour'");
  await on.dev.setStatus(REPO, head, 'ci', 'success');
  await untilChecks('success');
  await on.dev.editIssue(REPO, 2, { title: 'WIP: Add retry' });
  await reconcile(on);

  const untilRead = async (tip: string) =>
    until(
      async () =>
        (await on.environment.sql.query('select 1 from task_attempts where seen_base = $1', [tip]))
          .rowCount === 1,
    );
  await untilRead(await pushToBase({ other: 'no conflict' }));
  await pushToBase({ 'retry.txt': 'theirs' });
  await until(async () => (await feedback()).length === 1, { describe: 'the conflict' });
  await untilRead(await pushToBase({ 'retry.txt': 'theirs again' }));
  await reconcile(on);
  expect(await feedback()).toMatchObject([{ kind: 'conflict' }]);
  await untilInForge(async () => (await conflictComments()).length > 0);
  expect(await conflictComments()).toEqual([expect.stringContaining('`main`** in `retry.txt`')]);

  // The base drops its change before the agent begins, and brings another one later.
  await untilRead(await pushToBase({ 'retry.txt': 'ours' }));
  await on.submit({ round: 2, head, feedback: 1 });
  await pushToBase({ 'retry.txt': 'third' });
  await until(async () => (await feedback()).length === 2, { describe: 'the second conflict' });
  await untilInForge(async () => (await conflictComments()).length === 2);
});

test("without a poll, webhooks report a check on a person's commit and a push to the base", async () => {
  const { bus, dev, giteaId, sql } = on.environment;
  const deliver = (event: string, body: object) => {
    const id = randomUUID();
    const headers = { 'X-Gitea-Event': event, 'X-Gitea-Delivery': id };
    return bus.publishToStream(
      `${INBOX_PREFIX}.${id}`,
      { repository: { id: giteaId }, ...body },
      { id, headers },
    );
  };
  await on.newPullRequest();
  await on.restart({ pollIntervalMs: 3_600_000 });
  const sha = await dev.commit(REPO, { branch: BRANCH, files: { 'retry.txt': 'by a person' } });
  const onlyHints = async () => {
    await reconcile(on);
    await sql.query('update task_attempts set due_at = null');
  };
  await onlyHints();
  await dev.setStatus(REPO, sha, 'ci', 'success');
  await deliver('status', { sha });
  await untilChecks('success');

  await onlyHints();
  const after = await pushToBase({ 'retry.txt': 'theirs' });
  await deliver('push', {
    ref: 'refs/heads/main',
    before: '',
    after,
    total_commits: 1,
    pusher: { login: 'dev' },
  });
  await until(async () => (await feedback())[0]?.kind === 'conflict', { describe: 'the conflict' });
});
