/** Servers differ in version and settings. The proxy plays those that the test server does not have. */
import { Secret } from '@whoosh/lifecycle/config';
import { work } from '@whoosh/contracts';
import { ON_GITEA, until } from '@whoosh/testkit';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { REPO, untilInForge } from './running-monitor.ts';
import { BRANCH, openWorkEnvironment, type WorkEnvironment } from './running-work.ts';

let on: WorkEnvironment;
beforeEach(async () => {
  on = await openWorkEnvironment(ON_GITEA);
});
afterEach(async () => {
  await on[Symbol.asyncDispose]();
});

const untilComment = (text: string) =>
  untilInForge(async () => (await on.comments(1)).find((body) => body.includes(text)), { describe: text });
const replaceIn = (body: unknown, from: string, to: string): unknown =>
  body === undefined || Buffer.isBuffer(body) ? body : JSON.parse(JSON.stringify(body).replaceAll(from, to));

test.each(['1.22.6', '11.0.1+gitea-1.22.0'])(
  'the webhook stays on %s, which has no event for statuses',
  async (version) => {
    const { proxy } = on.environment;
    const hooks = `/repos/${REPO}/hooks`;
    proxy.setFaults({ path: '/version', body: JSON.stringify({ version }) });
    using _ = proxy.intercept((request, forward) => {
      if (request.path === hooks) request.body = replaceIn(request.body, ',"status"', '');
      return forward();
    });
    const webhook = { url: `${proxy.url}/unused`, secret: new Secret('the secret of the webhook') };
    await on.restart({ webhook, checkIntervalMs: 100 });
    await until(() => proxy.count(`GET ${hooks}`) >= 6, { describe: 'several checks' });
    expect(proxy.count(`POST ${hooks}`)).toBe(1);
  },
);

test('a required check with alternatives counts as reported', async () => {
  const { admin, dev } = on.environment;
  await admin.protect(REPO, 'main', {
    enable_status_check: true,
    status_check_contexts: ['ci/{build,test}'],
  });
  await on.newTask();
  const head = await on.commit('retry');
  await dev.setStatus(REPO, head, 'ci/test', 'success');
  await on.submit({ head });
  expect(await untilComment('**Pull request #2** is ready')).toContain('is ready for review.\n');
});

test('a dismissed review is no feedback', async () => {
  const { proxy, dev, bus } = on.environment;
  const { number } = await on.newPullRequest();
  await proxy.whilePaused(async () => {
    const { id } = await dev.review(REPO, number, { event: 'REQUEST_CHANGES', body: 'Dismissed' });
    await on.as('operator', 'POST', `/pulls/${number}/reviews/${id}/dismissals`, { message: 'No.' });
    await dev.comment(REPO, number, '@whoosh rename it');
  });
  const { id } = await until(async () => ((await on.task()).feedback ?? 0) > 0 && on.task());
  expect((await bus.call(work.getWork, { id })).feedback.map(({ body }) => body)).toEqual([
    '@whoosh rename it',
  ]);
});

test('a workflow that is renamed away gets the warning', async () => {
  const { dev } = on.environment;
  const from = '.github/actions/build/action.yml';
  await dev.commit(REPO, { branch: 'main', files: { [from]: 'name: build\n' } });
  await on.newTask();
  const { sha } = await on.as<{ sha: string }>('dev', 'GET', `/contents/${from}`);
  const files = [
    { operation: 'update', from_path: from, path: 'notes.txt', sha, content: btoa('name: build\n') },
  ];
  const { commit } = await on.as<{ commit: { sha: string } }>('whoosh', 'POST', '/contents', {
    new_branch: BRANCH,
    files,
  });
  await on.submit({ head: commit.sha });
  await until(async () => (await on.task()).pull_request?.state === 'open', { describe: 'the pull request' });
  expect(await on.as('dev', 'GET', '/pulls/2/files')).toMatchObject([{ previous_filename: from }]);
  expect((await on.pulls())[0]?.body).toContain(`special rights: ${from}`);
});

test('when the server knows none of the prefixes for drafts, the comment does not call it a draft', async () => {
  using _ = on.environment.proxy.intercept(async (_request, forward) => {
    const response = await forward();
    return { ...response, body: replaceIn(response.body, '"draft":true', '"draft":false') };
  });
  await on.newTask();
  const head = await on.commit('retry');
  await on.environment.dev.setStatus(REPO, head, 'ci/test', 'pending');
  await on.submit({ head });
  expect(await untilComment('while it waits for CI')).toContain(
    'is not ready while it waits for CI. Do not merge it yet',
  );
});

test('when the server has other closing words, the monitor closes the issue after the merge', async () => {
  using _ = on.environment.proxy.intercept(async (request, forward) => {
    request.body = replaceIn(request.body, 'closes #1', 'unknown-word #1');
    const response = await forward();
    return { ...response, body: replaceIn(response.body, 'unknown-word #1', 'closes #1') };
  });
  const pull = await on.newPullRequest();
  expect(pull.body).toContain('unknown-word #1');
  await on.environment.dev.merge(REPO, pull.number);
  await until(async () => (await on.task()).issue_state === 'closed', { describe: 'the closed issue' });
  expect((await on.task()).status).toBe('completed');
});
