/** The merge queue with the protections and Actions of a real Gitea. The tests share one repository, and run in their order. */
import { registerRunner } from '@whoosh/testkit';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { type GiteaEnvironment, openGiteaEnvironment, REPO } from './running-monitor.ts';
import { type QueuedPull, rulesFile, RunningQueue } from './running-queue.ts';

const resources = new AsyncDisposableStack();
let on: GiteaEnvironment;
let queue: RunningQueue;

beforeAll(async () => {
  on = resources.use(await openGiteaEnvironment());
  await on.forge.createUser('kim');
  await on.admin.addCollaborator(REPO, 'kim');
  queue = new RunningQueue(on);
  resources.use(await on.startMonitor({ pollIntervalMs: 500 }));
  await queue.watch();
  await queue.pushToBase(rulesFile('merge: approved\n'));
});
afterEach(() => queue.closeAll());
afterAll(() => resources.disposeAsync());

const merges = ({ number }: QueuedPull) => on.proxy.count(`POST /repos/${REPO}/pulls/${number}/merge`);

test('an approval that is deleted during the checks removes it, although Gitea gives no hint for this', async () => {
  const run = queue.holdRun();
  const [pull] = await queue.openApproved({});
  await run.untilBegun();
  const path = `/repos/${REPO}/pulls/${pull.number}/reviews`;
  const reviews = await on.dev.list<{ id: number; state: string }>(path);
  await on.dev.send('DELETE', `${path}/${reviews.find(({ state }) => state === 'APPROVED')?.id}`);
  run.release();
  expect((await queue.until(pull, 'removed')).reason).toContain('withdrawn');
  expect(merges(pull)).toBe(0);
});

test('a protection can require the statuses of WHOOSH, and a missing approval holds up nobody', async () => {
  await on.admin.editRepository(REPO, { has_pull_requests: true, default_merge_style: 'squash' });
  const required = { enable_status_check: true, status_check_contexts: ['whoosh/*'], required_approvals: 2 };
  await on.admin.protect(REPO, 'main', { enable_push: true, ...required });
  const [refused, blocked, pull] = [await queue.open(), await queue.open(), await queue.open()];
  const dependency = { owner: 'acme', repo: 'orders', index: refused.number };
  await on.dev.send('POST', `/repos/${REPO}/issues/${blocked.number}/dependencies`, dependency);
  const base = await queue.pushToBase();
  for (const each of [refused, blocked, pull]) await queue.approve(each);
  for (const each of [blocked, pull]) await queue.approve(each, 'kim');
  await queue.untilSaid(refused, 'it has 1 of the 2 approvals');
  await queue.untilSaid(blocked, 'it depends on an open issue');
  await queue.until(pull, 'merged');
  expect(await queue.parents('main')).toEqual([base]);
  await queue.approve(refused, 'kim');
  await queue.until(refused, 'merged');
  await on.dev.send('DELETE', `/repos/${REPO}/issues/${blocked.number}/dependencies`, dependency);
});

test('an approval that the protection dismisses after the merge of the base is asked for again', async () => {
  const text = (first: string, last: string) => ({ 'long.txt': `${first}\n${'same\n'.repeat(20)}${last}\n` });
  await on.admin.protect(REPO, 'main', { required_approvals: 1, dismiss_stale_approvals: true });
  await queue.pushToBase(text('a', 'b'));
  const pull = await queue.open({ files: text('A', 'b') });
  await queue.pushToBase(text('a', 'B'));
  const run = queue.holdRun();
  await queue.approve(pull);
  expect((await queue.until(pull, 'removed')).reason).toContain('the branch protection has dismissed');
  run.release();
  await queue.approve(pull);
  await queue.until(pull, 'merged');
});

test('where signatures are required and Gitea has no key, the branch gets no unsigned merge', async () => {
  const [pull] = [await queue.open()];
  await queue.pushToBase();
  await on.admin.protect(REPO, 'main', { require_signed_commits: true });
  await queue.approve(pull);
  expect((await queue.until(pull, 'removed')).reason).toContain('no signing key');
  expect((await queue.pull(pull)).head.sha).toBe(pull.head);
});

test('a workflow that the base brings runs on the merge commit, and the merge waits for it', async () => {
  await on.admin.protect(REPO, 'main', {
    enable_push: true,
    require_signed_commits: false,
    enable_status_check: false,
  });
  await on.admin.editRepository(REPO, { has_actions: true });
  const runner = await registerRunner({ url: on.gitea.url, owner: on.admin }, REPO);
  const pull = await queue.open();
  const workflow =
    'name: ci\non: pull_request\njobs:\n  test:\n    runs-on: test\n    steps: [{run: make}]\n';
  await queue.pushToBase({ '.gitea/workflows/ci.yaml': workflow });
  await queue.approve(pull);
  const job = await runner.take();
  await queue.untilChecked(job.commit);
  expect([(await queue.until(pull, 'checking')).commit, merges(pull)]).toEqual([job.commit, 0]);
  await job.end('success', ['ok']);
  await queue.until(pull, 'merged');
});
