/** CI decides the checks that WHOOSH cannot run. */
import { taskDetails } from '@whoosh/contracts';
import { taskRows } from '@whoosh/pull-request-text';
import { ON_GITEA, registerRunner, until } from '@whoosh/testkit';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { REPO } from './running-monitor.ts';
import { BRANCH, openWorkEnvironment, type WorkEnvironment } from './running-work.ts';
import { GOOD, reconcile, statuses, untilSaid } from './watch-pull-request.ts';

let on: WorkEnvironment;
beforeEach(async ({ task }) => {
  on = await openWorkEnvironment(task);
});
afterEach(async () => {
  await on[Symbol.asyncDispose]();
});

const BLOCKED = {
  name: 'npm test',
  status: 'could_not_run',
  cause: 'setting',
  exit_code: 1,
  output: '',
} as const;
const WAITS = 'is a draft while it waits for CI';
const READY = 'is ready for review, but only CI has checked `npm test`';
const manifest = (script: string) => ({ 'package.json': JSON.stringify({ scripts: { test: script } }) });
const pushToBase = (files: Record<string, string>) => on.dev.commit(REPO, { branch: 'main', files });
const submit = (head: string) => on.submit({ ...GOOD, head, checks: [BLOCKED] });

async function report(commit: string, name: string, state: string): Promise<void> {
  await on.dev.setStatus(REPO, commit, name, state);
  await reconcile(on);
}

async function rowOfPage() {
  const { evidence } = await on.environment.bus.call(taskDetails.getDetails, { id: (await on.task()).id });
  return taskRows(evidence)[0]!;
}

test('the status of the base makes it ready everywhere, and neither another status nor a new base changes that', async () => {
  await on.dev.setStatus(REPO, await pushToBase(manifest('node --test')), 'ci/test', 'success');
  await on.newTask();
  const head = await on.commit('a');
  await submit(head);
  await untilSaid(on, WAITS);
  await report(head, 'preview', 'success');
  expect([(await on.pulls())[0]?.draft, (await rowOfPage()).state]).toEqual([true, 'pending']);

  await report(head, 'ci/test', 'success');
  const { body, draft } = await untilSaid(on, READY);
  expect(draft).toBe(false);
  expect(body).toContain('**Only CI has checked:** `npm test`, in `ci/test`');
  expect(body).toContain('**Left to CI, because a variable or a file is missing.**');
  const [checks, proof] = await statuses(on, head);
  expect([checks, proof]).toEqual([expect.stringMatching(/^(pending )+success$/), 'success']);
  expect((await rowOfPage()).state).toBe('success');

  await pushToBase({ 'other.txt': 'text' });
  await reconcile(on);
  expect((await on.pulls())[0]?.draft).toBe(false);
  expect((await on.environment.sql.query('select from later_heads')).rowCount).toBe(0);
});

test('without a status of the base, a green status leaves it a draft', async () => {
  await on.newTask();
  const head = await on.commit('a');
  await on.dev.setStatus(REPO, head, 'preview', 'success');
  await submit(head);
  const { body } = await untilSaid(on, 'is a draft, because `npm test` could not run.');
  expect(body).toContain('no status of the base branch is known to run these tests');
  expect([(await statuses(on, head))[0], (await rowOfPage()).state]).toEqual(['failure', 'blocked']);
});

test('an executor learns the last results and their duration, and whether CI has reported on a commit', async () => {
  const base = await pushToBase(manifest('node --test'));
  const task = await on.newTask();
  const read = (round: number, more: { commit?: string } = {}) =>
    on.environment.bus.call(
      taskDetails.getCheckHistory,
      { id: task.id, ...more },
      { principal: on.agentFor(task, round) },
    );
  expect(await read(1, { commit: base })).toEqual({ last: null, has_ci: false });
  await on.dev.setStatus(REPO, base, 'ci/test', 'success');
  const times = { setup_ms: 1, agent_ms: 1, checks_ms: 9_000, proof_ms: 1 };
  await on.submit({ ...GOOD, head: await on.commit('a'), checks: [{ ...BLOCKED, output: 'no key' }], times });
  const last = { checks: [BLOCKED], duration_ms: 9_000 };
  expect([await read(2), await read(2, { commit: base })]).toEqual([{ last }, { last, has_ci: true }]);
});

test('a change of the test script stays a draft, although CI passes', async () => {
  await on.dev.setStatus(REPO, await pushToBase(manifest('node --test')), 'ci/test', 'success');
  await on.newTask();
  const head = await on.environment.forge
    .as('whoosh')
    .commit(REPO, { branch: BRANCH, files: manifest('true') });
  await on.dev.setStatus(REPO, head, 'ci/test', 'success');
  await submit(head);
  const { body } = await untilSaid(
    on,
    'is a draft, because `npm test` could not run here, and the change edits',
  );
  expect(body).toContain('the change edits how tests are started, in `package.json`');
  expect(body).toContain('Read that edit.');
});

test(
  'a failure of the job with the tests reaches the agent, and its pass makes the next commit ready',
  ON_GITEA,
  async () => {
    const { gitea, admin, sql } = on.environment;
    await admin.addCollaborator(REPO, 'whoosh', 'write');
    const jobs = { unit: { 'runs-on': 'test', steps: [{ run: 'npm ci\nnpm test' }] } };
    await pushToBase({ '.gitea/workflows/ci.yaml': JSON.stringify({ on: ['pull_request'], jobs }) });
    const runner = await registerRunner({ url: gitea.url, owner: gitea.admin }, REPO);
    await on.newTask();
    await submit(await on.commit('a'));
    await (await runner.take()).end('failure', ['FAIL postage at the limit']);
    await reconcile(on);
    const { body } = await until(async () => (await sql.query('select body from task_feedback')).rows[0]);
    expect(body).toContain('FAIL postage at the limit');
    expect([(await on.pulls())[0]?.draft, await rowOfPage()]).toMatchObject([true, { state: 'failure' }]);

    await on.submit({ ...GOOD, round: 2, feedback: 1, head: await on.commit('b'), checks: [BLOCKED] });
    await (await runner.take()).end('success');
    await reconcile(on);
    expect((await untilSaid(on, READY)).body).toMatch(/`npm test`, in `(ci.yaml )?\/ unit`/);
  },
);
