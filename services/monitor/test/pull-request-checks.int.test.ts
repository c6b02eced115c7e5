import { randomUUID } from 'node:crypto';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { work, planChoices } from '@whoosh/contracts';
import { ON_GITEA, until } from '@whoosh/testkit';
import { BASE_RESULTS_MAX } from '../src/tasks/base-result-store.ts';
import { REPO, untilInForge } from './running-monitor.ts';
import { BRANCH, openWorkEnvironment, type WorkEnvironment } from './running-work.ts';

let on: WorkEnvironment;
beforeEach(async ({ task }) => {
  on = await openWorkEnvironment(task);
});
afterEach(async () => {
  await on[Symbol.asyncDispose]();
});

test('failed checks keep the pull request a draft until a later round repairs them', async () => {
  await on.newTask();
  const check = { name: 'test', exit_code: 1, output: 'no' };
  await on.submit({ head: await on.commit('a'), has_checks: true, checks: [{ ...check, status: 'failed' }] });
  await until(async () => (await on.task()).pull_request?.state === 'draft');
  expect((await on.pulls())[0]?.title).toBe('WIP: Add retry');
  await on.submit({
    round: 2,
    head: await on.commit('b'),
    has_checks: true,
    checks: [{ ...check, status: 'passed' }],
  });
  await until(async () => (await on.task()).pull_request?.state === 'open');
  expect((await on.pulls())[0]?.title).toBe('Add retry');
});

test('a draft becomes ready when its checks have passed in Gitea', async () => {
  await on.newTask();
  const head = await on.commit('a');
  await on.dev.setStatus(REPO, head, 'ci/test', 'pending');
  await on.submit({ head });
  await until(async () => (await on.task()).pull_request?.state === 'draft', { describe: 'the draft' });
  await on.dev.setStatus(REPO, head, 'ci/test', 'success');
  await on.dev.editIssue(REPO, 1, { body: 'Edited, which is a hint.' });
  await until(async () => (await on.task()).pull_request?.state === 'open', { describe: 'ready for review' });
  expect((await on.pulls())[0]?.title).toBe('Add retry');
});

test('waits until the required checks have reported', async () => {
  await on.environment.admin.protect(REPO, 'main', {
    enable_status_check: true,
    status_check_contexts: ['ci/*'],
  });
  const compare = async () => on.dev.editIssue(REPO, 1, { body: `A hint at ${Date.now()}.` });
  await on.newTask();
  const head = await on.commit('a');
  await on.submit({ head });
  await untilInForge(async () =>
    (await on.comments(1)).some((body) => body.includes('is a draft while it waits for CI')),
  );
  await on.dev.setStatus(REPO, head, 'lint', 'success');
  await compare();
  await until(async () => (await on.task()).pull_request?.checks === 'pending', {
    describe: 'still waiting',
  });
  expect((await on.pulls())[0]?.draft).toBe(true);
  await on.dev.setStatus(REPO, head, 'ci/test', 'success');
  await compare();
  await until(async () => (await on.task()).pull_request?.state === 'open', { describe: 'ready for review' });
});

test('a check that could not run keeps a draft, and its output is text in Gitea', ON_GITEA, async () => {
  await on.newTask();
  const output = 'sh: tox: not found\n```\n</details><h1>x</h1> @dev closes #1';
  const checks = [{ name: 'test', status: 'could_not_run' as const, exit_code: 127, output }];
  await on.submit({
    head: await on.commit('a'),
    has_checks: true,
    checks,
    recognised: ['`tox`, from `tox.ini`'],
  });
  await untilInForge(async () =>
    (await on.comments(1)).some((body) => body.includes('is a draft, because `test` could not run.')),
  );
  const { draft, body } = (await on.pulls())[0]!;
  expect(draft).toBe(true);
  expect(body).toContain('- `tox`, from `tox.ini`');
  const page = await (await fetch(`${on.environment.gitea.url}/${REPO}/pulls/2`)).text();
  expect(page).toMatch(/<details><summary>Output of the checks that did not pass<\/summary>/);
  expect(/<code class="[^"]*language-text[^]*?<\/code>/.exec(page)?.[0]).toMatch(/tox: not found[^]*closes/);
});

test('after a push of somebody else, it is a draft until the checks have run on that commit', async () => {
  await on.newTask();
  const checks = [{ name: 'test', status: 'passed' as const, exit_code: 0, output: '' }];
  const head = await on.commit('a');
  await on.submit({ head, has_checks: true, checks });
  await until(async () => (await on.task()).pull_request?.state === 'open');
  expect((await on.pulls())[0]?.body).toContain(`| Commit ${head.slice(0, 10)} |`);
  const push = { branch: BRANCH, message: 'Break it', files: { 'retry.txt': 'broken' } };
  const pushed = await on.environment.forge.as('dev').commit(REPO, push);
  await until(async () => (await on.task()).pull_request?.state === 'draft');
  const { body } = (await on.pulls())[0]!;
  expect(body).toContain(`| Commit ${pushed.slice(0, 10)} |`);
  expect(body).not.toContain('Passed');
  await on.submit({ round: 2, head: await on.commit('b'), has_checks: true, checks });
  await untilInForge(async () => (await on.pulls())[0]?.body.includes('**Passed:**'));
});

test('keeps the first result on a base commit, for the executors of the repository and within limits', async () => {
  const task = await on.newTask();
  const { bus, sql } = on.environment;
  const key = { id: task.id, commit: 'a'.repeat(40), digest: 'b'.repeat(64) };
  const executor = { principal: on.agentFor(task, 1) };
  const read = async () => (await bus.call(work.getBaseResult, key, executor)).result;
  expect(await read()).toBeNull();
  for (const result of ['first', 'second'])
    await bus.call(work.storeBaseResult, { ...key, result }, executor);
  expect(await read()).toBe('first');
  for (const principal of [on.agentFor({ ...task, id: randomUUID() }, 1), on.agentFor(task, 1, 'reviewer')]) {
    const denied = { code: 'permission_denied' };
    await expect(bus.call(work.getBaseResult, key, { principal })).rejects.toMatchObject(denied);
    await expect(
      bus.call(work.storeBaseResult, { ...key, result: 'x' }, { principal }),
    ).rejects.toMatchObject(denied);
  }

  await sql.query("update base_results set created_at = now() - interval '8 days'");
  expect(await read()).toBeNull();
  await sql.query(
    `insert into base_results select repository_id, commit, n, result, now() - n * interval '1 minute'
     from base_results, generate_series(1, ${BASE_RESULTS_MAX}) as n`,
  );
  await bus.call(work.storeBaseResult, { ...key, result: 'third' }, executor);
  expect(await read()).toBe('third');
  expect((await sql.query('select 1 from base_results')).rows).toHaveLength(BASE_RESULTS_MAX);
});

test('a later choice of the plan replaces the earlier one, and an unknown pair of plans gets the newest', async () => {
  const task = await on.newTask();
  await on.team({ status: 'working', round: 1 });
  const { bus } = on.environment;
  const [executor, reviewer] = [on.agentFor(await on.task(), 1), on.agentFor(task, 1, 'reviewer')];
  const read = async (digit: string) =>
    (await bus.call(planChoices.getPlanChoice, { digest: digit.repeat(64) }, { principal: reviewer })).stored
      ?.choice.reason;
  expect(await read('a')).toBeUndefined();
  for (const [digit, reason] of [
    ['a', 'translation_fails'],
    ['a', 'guess_passes'],
    ['b', 'translation_not_better'],
  ] as const)
    await bus.call(
      planChoices.storePlanChoice,
      { digest: digit.repeat(64), choice: { uses: 'guess', reason }, only_for: null },
      { principal: executor },
    );
  expect([await read('a'), await read('c')]).toEqual(['guess_passes', 'translation_not_better']);
});
