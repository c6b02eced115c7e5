import { afterEach, beforeEach, expect, test } from 'vitest';
import { until } from '@whoosh/testkit';
import { REPO, untilInGitea } from './running-monitor.ts';
import { openWorkEnvironment, type WorkEnvironment } from './running-work.ts';

let on: WorkEnvironment;
beforeEach(async () => {
  on = await openWorkEnvironment();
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
  await on.as('dev', 'POST', `/statuses/${head}`, { state: 'pending', context: 'ci/test' });
  await on.submit({ head });
  await until(async () => (await on.task()).pull_request?.state === 'draft', { describe: 'the draft' });
  await on.as('dev', 'POST', `/statuses/${head}`, { state: 'success', context: 'ci/test' });
  await on.as('dev', 'PATCH', '/issues/1', { body: 'Edited, which is a hint.' });
  await until(async () => (await on.task()).pull_request?.state === 'open', { describe: 'ready for review' });
  expect((await on.pulls())[0]?.title).toBe('Add retry');
});

test('waits until the required checks have reported, but not without end', async () => {
  await on.environment.admin.protect(REPO, 'main', {
    enable_status_check: true,
    status_check_contexts: ['ci/*'],
  });
  const compare = async () => on.as('dev', 'PATCH', '/issues/1', { body: `A hint at ${Date.now()}.` });
  await on.newTask();
  const head = await on.commit('a');
  await on.submit({ head });
  await untilInGitea(async () =>
    (await on.comments(1)).some((body) => body.includes('is a draft while its checks run')),
  );
  await on.as('dev', 'POST', `/statuses/${head}`, { state: 'success', context: 'lint' });
  await compare();
  await until(async () => (await on.task()).pull_request?.checks === 'pending', {
    describe: 'still waiting',
  });
  expect((await on.pulls())[0]?.draft).toBe(true);
  await on.as('dev', 'POST', `/statuses/${head}`, { state: 'success', context: 'ci/test' });
  await compare();
  await until(async () => (await on.task()).pull_request?.state === 'open', { describe: 'ready for review' });

  await on.environment.sql.query("update task_results set submitted_at = now() - interval '1 hour'");
  await on.as('dev', 'PATCH', '/pulls/2', { title: 'WIP: Add retry' });
  await on.commit('b');
  await until(async () => (await on.task()).pull_request?.state === 'open', { describe: 'ready in the end' });
  await untilInGitea(async () =>
    (await on.comments(1)).some((body) => body.includes('have not reported: `ci/*`')),
  );
});
