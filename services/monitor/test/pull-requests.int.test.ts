import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { work } from '@whoosh/contracts';
import { ON_GITEA, until } from '@whoosh/testkit';
import { REPO, untilInForge } from './running-monitor.ts';
import { BRANCH, openWorkEnvironment, type WorkEnvironment } from './running-work.ts';

let on: WorkEnvironment;
beforeEach(async ({ task }) => {
  on = await openWorkEnvironment(task);
});
afterEach(async () => {
  await on[Symbol.asyncDispose]();
});

test('a result becomes a pull request, and its merge completes the task', ON_GITEA, async () => {
  const pull = await on.newPullRequest('Retries twice. Fixes #99, thanks @dev.');
  expect(pull).toMatchObject({ title: 'Add retry', draft: false, head: { ref: BRANCH } });
  expect(pull.body).toContain('closes #1');
  expect(pull.body).not.toMatch(/#99|@dev/);
  await untilInForge(async () => (await on.comments(1)).some((body) => body.includes(`#${pull.number}`)));
  await on.dev.merge(REPO, pull.number);
  await until(async () => (await on.task()).status === 'completed', { describe: 'the completed task' });
  await until(async () => (await on.task()).issue_state === 'closed', { describe: 'the closed issue' });
  expect(await on.task()).toMatchObject({ status: 'completed', pull_request: { state: 'merged' } });
});

test(
  'a team that becomes idle while Gitea opens the pull request costs no second check and no second edit',
  ON_GITEA,
  async () => {
    const { proxy } = on.environment;
    const count = (request: string) => proxy.count(request.replace(' ', ` /repos/${REPO}/`));
    await on.newTask();
    await on.team({ round: 1, status: 'working' });
    proxy.setFaults({ path: `/repos/${REPO}/pulls`, method: 'POST', delayMs: 2_000 });
    await on.submit({ head: await on.commit('a') }, false);
    await until(() => count('POST pulls') === 1);
    await on.team({ round: 1 });
    await untilInForge(async () => (await on.comments(1)).some((body) => body.includes('is ready')));
    expect(['GET pulls/2/files', 'PATCH pulls/2', 'GET pulls'].map(count)).toEqual([1, 1, 0]);
  },
);

test('a pull request goes into the renamed default branch', ON_GITEA, async () => {
  await on.newTask();
  await on.as('operator', 'PATCH', '/branches/main', { name: 'trunk' });
  // The response is lost, so the monitor has to find its pull request again.
  const path = `/repos/${REPO}/pulls`;
  on.environment.proxy.setFaults({ path, method: 'POST', status: 500, takesEffect: true, times: 1 });
  await on.submit({ head: await on.commit('retry') });
  await until(async () => (await on.task()).pull_request?.state === 'open', {
    describe: 'an open pull request',
  });
  expect(await on.pulls()).toMatchObject([{ base: { ref: 'trunk' }, head: { ref: BRANCH } }]);
  const { base_branch: base } = await on.environment.bus.call(work.getWork, { id: (await on.task()).id });
  expect(base).toBe('trunk');
});

test(
  'creates one pull request, also when the response was lost or the result comes again',
  ON_GITEA,
  async () => {
    const path = `/repos/${REPO}/pulls`;
    const fault = { path, method: 'POST', status: 500, takesEffect: true, times: 1 };
    on.environment.proxy.setFaults(fault);
    const pull = await on.newPullRequest();
    await on.submit({ head: await on.commit('again'), round: 3, summary: 'Once more.' });
    await untilInForge(async () => (await on.dev.pull(REPO, pull.number)).body.includes('Once more.'), {
      describe: 'the text of round 3',
    });
    expect(await on.pulls()).toHaveLength(1);
  },
);

test('no work starts while a pull request of a person closes the issue', async () => {
  const { dev } = on.environment;
  const { number } = await dev.createIssue(REPO, { title: 'Add retry' });
  await on.commit('mine', 'by-hand');
  const wanted = { base: 'main', head: 'by-hand', title: 'Retry', body: `Fixes #${number}` };
  const byHand = await on.dev.createPull(REPO, wanted);
  await dev.addLabels(REPO, number, ['bzzz-task']);
  const text = `**Not started**: #${byHand.number} already closes this issue`;
  await untilInForge(async () => (await on.comments(number)).some((body) => body.includes(text)));
  expect(await on.task()).toMatchObject({ kind: 'other', status: 'open' });
  await on.dev.editIssue(REPO, byHand.number, { state: 'closed' });
  await until(async () => (await on.task()).kind === 'work', { describe: 'the work starts' });
});

test('while a pull request of a person closes the issue, there is no second one', async () => {
  await on.newTask();
  await on.commit('mine', 'by-hand');
  const wanted = { base: 'main', head: 'by-hand', title: 'Retry', body: 'Fixes #1' };
  const byHand = await on.dev.createPull(REPO, wanted);
  await on.submit({ head: await on.commit('retry') });
  await untilInForge(async () =>
    (await on.comments(1)).some((body) => body.includes('already closes this issue')),
  );
  expect(await on.pulls()).toHaveLength(1);
  await on.dev.editIssue(REPO, byHand.number, { state: 'closed' });
  // A change of the issue is a hint. Otherwise the monitor looks again after some minutes.
  await on.dev.editIssue(REPO, 1, { body: 'Retry twice, please.' });
  await until(async () => (await on.task()).pull_request?.state === 'open', { describe: 'the pull request' });
  expect((await on.pulls('open')).map(({ head }) => head.ref)).toEqual([BRANCH]);
});

test("a reader's pull request from the branch of WHOOSH is never taken for its own", ON_GITEA, async () => {
  await on.newTask();
  const { admin, forge } = on.environment;
  const reader = await forge.createUser('reader');
  await admin.addCollaborator(REPO, 'reader', 'read');
  const head = await on.commit('retry');
  const wanted = { base: 'main', head: BRANCH, title: 'Mine', body: 'Closes #1' };
  const foreign = await reader.createPull(REPO, wanted);
  await on.submit({ head });
  const text = `\`reader\` has opened #${foreign.number} from it`;
  await untilInForge(async () => (await on.comments(1)).some((body) => body.includes(text)));
  expect(await on.task()).toMatchObject({ pull_request: null });
  expect(await on.pulls()).toMatchObject([{ title: 'Mine', body: 'Closes #1' }]);

  await on.as('reader', 'PATCH', `/pulls/${foreign.number}`, { state: 'closed' });
  // WHOOSH also finds its own one again when the response is lost, although Gitea returns the older one.
  const path = `/repos/${REPO}/pulls`;
  on.environment.proxy.setFaults({ path, method: 'POST', status: 500, takesEffect: true, times: 1 });
  await until(async () => (await on.task()).pull_request?.state === 'open', { describe: 'the own one' });
  expect((await on.pulls('open')).map(({ title }) => title)).toEqual(['Add retry']);
});

test('the comments on the issue say what is true after a closing, a reopening and the merge', async () => {
  const { number } = await on.newPullRequest();
  const untilSays = (text: string) =>
    untilInForge(async () => (await on.comments(1)).some((body) => body.includes(text)), { describe: text });
  await on.dev.editIssue(REPO, number, { state: 'closed' });
  await untilSays('was closed without a merge');
  await on.dev.editIssue(REPO, number, { state: 'open' });
  await untilSays('is ready for review');
  await on.dev.merge(REPO, number);
  await untilSays(`**Pull request #${number}** is merged.`);
  expect((await on.comments(1)).join()).not.toContain('ready for review');
});

test('keeps the title and text of a person, but still makes a draft and warns', async () => {
  const pull = await on.newPullRequest();
  const own = { title: 'Retry twice', body: 'As discussed.' };
  await on.dev.editIssue(REPO, pull.number, own);
  const failed = { name: 'test', status: 'failed' as const, exit_code: 1, output: 'no' };
  const head = await on.commit('b');
  await on.submit({ round: 2, head, has_checks: true, checks: [failed], notices: ['Deleted a test.'] });
  await until(async () => (await on.task()).pull_request?.state === 'draft', { describe: 'the draft' });
  expect((await on.pulls())[0]).toMatchObject({ ...own, title: 'WIP: Retry twice' });
  await untilInForge(async () =>
    (await on.comments(pull.number)).some(
      (body) => body.includes(':round_2 -->') && body.includes('- ⚠️ Deleted a test.'),
    ),
  );
  await on.submit({ round: 3, head: await on.commit('c') });
  await until(async () => (await on.task()).pull_request?.state === 'open', { describe: 'ready for review' });
  expect((await on.pulls())[0]).toMatchObject(own);
});

test('a text whose writing was not confirmed still counts as its own', async () => {
  await on.newPullRequest();
  const submitWith = async (round: number, status: 'passed' | 'failed') => {
    const checks = [{ name: 'lint', status, exit_code: 0, output: '' }];
    return on.submit({ round, head: await on.commit(status), has_checks: true, checks });
  };
  const textHas = async (text: string) => (await on.pulls())[0]?.body.includes(text);
  // Gitea stores the text, and the response is lost.
  on.environment.calls.setFaults({ call: 'pulls.update', takesEffect: true, times: 1 });
  await submitWith(2, 'passed');
  await untilInForge(() => textHas('**Passed:** `lint`'), { describe: 'the text of round 2' });
  await submitWith(3, 'failed');
  await untilInForge(() => textHas('**Failed:** `lint`'), { describe: 'the text of round 3' });
});

describe('a secret in the change', () => {
  const commentsWith = async (text: string) => (await on.comments(1)).some((body) => body.includes(text));
  const submitSecret = async () => on.submit({ head: await on.commit(`key = ${'AKIA'}Q3EGRZ7ABCD2EFGH\n`) });

  test('is reported before anything else, also when the next step fails for a while', async () => {
    await on.newTask();
    on.environment.calls.setFaults({ call: 'branches.delete', kind: 'unauthenticated' });
    await submitSecret();
    await untilInForge(() => commentsWith('Revoke the secret'), { describe: 'the comment' });
    expect((await on.pulls())[0]?.state).toBe('open');
    on.environment.calls.setFaults();
    await until(async () => (await on.task()).pull_request?.state === 'closed', { describe: 'closed' });
    expect(await on.dev.tipOf(REPO, BRANCH)).toBeUndefined();
  });

  test('closes the pull request also when its branch is protected, and asks a person to delete it', async () => {
    await on.environment.admin.protect(REPO, 'whoosh/**', { enable_push: true });
    await on.newTask();
    await submitSecret();
    await untilInForge(() => commentsWith(`Delete the branch \`${BRANCH}\` by hand`), {
      describe: 'the comment',
    });
    await until(async () => (await on.task()).pull_request?.state === 'closed', { describe: 'closed' });
    expect(await on.comments(1)).toHaveLength(1);
  });
});

test('a task that is cancelled while its pull request is checked announces no result afterwards', async () => {
  await on.newTask();
  const { dev, calls } = on.environment;
  using held = calls.hold('pulls.listFiles');
  await on.submit({ head: await on.commit('retry') });
  await untilInForge(async () => (await on.pulls()).length === 1, { describe: 'the draft' });
  await dev.removeLabel(REPO, 1, 'bzzz-task');
  await until(async () => (await on.task()).status === 'cancelled', { describe: 'the cancelled task' });
  held[Symbol.dispose]();
  const due = 'select due_at from task_attempts where due_at is not null';
  await until(async () => (await on.environment.sql.query(due)).rows.length === 0, { describe: 'the end' });
  const ready = "select body from issue_comments where milestone = 'pull_request'";
  expect((await on.environment.sql.query(ready)).rows).toEqual([]);
  expect((await on.pulls())[0]?.draft).toBe(true);
});

test('an announcement that could not be posted is dropped when the task is cancelled', async () => {
  await on.newTask();
  const { dev, calls } = on.environment;
  calls.setFaults({ call: 'issues.createComment' });
  await on.submit({ head: await on.commit('retry') });
  const ready = "select 1 from issue_comments where body like '%ready for review%' and failures > 0";
  await until(async () => (await on.environment.sql.query(ready)).rows.length > 0, { describe: 'a failure' });
  await dev.removeLabel(REPO, 1, 'bzzz-task');
  await until(async () => (await on.task()).status === 'cancelled', { describe: 'the cancelled task' });
  calls.setFaults();
  await untilInForge(async () => (await on.comments(1)).some((body) => body.startsWith('**Work stopped**')));
  // This comment is posted again, after all older ones.
  await on.environment.sql.query(
    "update issue_comments set retry_at = null, body_sha256 = case milestone when 'work_stopped' then 'again' else body_sha256 end",
  );
  const again = "select 1 from issue_comments where posted_sha256 = 'again'";
  await until(async () => (await on.environment.sql.query(again)).rows.length > 0, { describe: 'the end' });
  expect(await on.comments(1)).toHaveLength(1);
});

test('a new attempt has its own branch, and the pull request of the earlier one is closed', async () => {
  const pull = await on.newPullRequest();
  await on.dev.editIssue(REPO, 1, { state: 'closed' });
  await until(async () => (await on.task()).status === 'cancelled');
  expect((await on.pulls('open')).map(({ number }) => number)).toEqual([pull.number]);
  await on.dev.editIssue(REPO, 1, { state: 'open' });
  await until(async () => (await on.task()).branch === `${BRANCH}.2`, { describe: 'the second attempt' });
  await untilInForge(async () => (await on.pulls('open')).length === 0, {
    describe: 'the closed pull request',
  });
  expect(await on.task()).toMatchObject({ attempt: 2, pull_request: null, result: null });
});
