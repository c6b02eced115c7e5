/** The merge queue against a real Gitea, with two monitors and without webhooks. The tests share one repository, and run in their order. */
import { environments, tasks } from '@whoosh/contracts';
import { registerRunner, until } from '@whoosh/testkit';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { type IntakeEnvironment, openIntakeEnvironment, REPO } from './running-monitor.ts';
import { PASSED, type QueuedPull, RunningQueue } from './running-queue.ts';
import { playTeam } from './running-team.ts';

const resources = new AsyncDisposableStack();
const RULES = (text: string) => ({ '.whoosh.yaml': text });
let on: IntakeEnvironment;
let queue: RunningQueue;

beforeAll(async () => {
  on = resources.use(await openIntakeEnvironment());
  for (const login of ['kim', 'renovate', 'second', 'reader']) await on.gitea.createUser(login);
  for (const login of ['kim', 'renovate', 'second']) await on.admin.addCollaborator(REPO, login);
  const options = { reviewerToken: await on.gitea.createToken('second'), pollIntervalMs: 500 };
  queue = new RunningQueue(on);
  resources.use(await on.startMonitor(options));
  resources.use(await on.startMonitor(options));
  await queue.watch();
});
afterEach(async () => {
  queue.playRun = () => ({});
  for (const { number } of await on.dev.list<{ number: number }>(`/repos/${REPO}/pulls?state=open`))
    await on.dev.editIssue(REPO, number, { state: 'closed' });
});
afterAll(() => resources.disposeAsync());

const merges = ({ number }: QueuedPull) => on.proxy.count(`POST /repos/${REPO}/pulls/${number}/merge`);

/** Opens pull requests that are behind their base, and approves them in their order. */
async function approved<Count extends readonly object[]>(...options: Count) {
  const pulls: QueuedPull[] = [];
  for (const each of options) pulls.push(await queue.open(each));
  await queue.pushToBase();
  for (const pull of pulls) await queue.approve(pull);
  return pulls as { [Index in keyof Count]: QueuedPull };
}

/** Holds the next run. Resolves with its commit when it has begun. */
function holdRun() {
  const [begun, released] = [Promise.withResolvers<string>(), Promise.withResolvers<object>()];
  queue.playRun = (commit) => {
    queue.playRun = () => ({});
    begun.resolve(commit);
    return released.promise;
  };
  return { begun: begun.promise, release: () => released.resolve({}) };
}

test('without the setting on the base branch, an approval merges nothing, and gets no comment', async () => {
  const pull = await queue.open({ files: RULES('merge: approved\n') });
  const reads = () => on.proxy.count(`GET /repos/${REPO}/contents/.whoosh.yaml`);
  const before = reads();
  await queue.approve(pull);
  await until(() => reads() >= before + 2, { describe: 'the setting is read' });
  expect([await queue.entries(), merges(pull), await on.dev.comments(REPO, pull.number)]).toEqual([
    [],
    0,
    [],
  ]);
  await on.dev.editIssue(REPO, pull.number, { state: 'closed' });
  await on.dev.send('POST', `/repos/${REPO}/branches`, { new_branch_name: 'without-queue' });
  await queue.pushToBase(RULES('\ufeffmerge: approved\r\n'));
});

test('only a maintainer’s approval of the head counts, each other one gets a sentence, and an early one waits', async () => {
  const earlier = await queue.pushToBase();
  const pull = await queue.open({ isAtRest: false });
  for (const login of ['reader', 'renovate', 'second']) await queue.approve(pull, login);
  await queue.approve(pull, 'kim', { commit_id: earlier });
  for (const why of ['has no write access', 'is a bot', 'is a user of WHOOSH', 'about an earlier commit'])
    await queue.untilSaid(pull, why);
  expect(await queue.entries()).toEqual([]);

  await queue.approve(pull);
  expect(await queue.until(pull, 'admitted')).toMatchObject({ position: null, admitted_by: 'dev' });
  await queue.untilSaid(pull, 'It gets its position when it is ready');
  expect(merges(pull)).toBe(0);
  await playTeam(on, pull.task, { round: 1 });
  await queue.until(pull, 'merged');
  const said = await queue.untilSaid(pull, '**Merge queue** of `main`: merged.');
  expect([said.length, queue.checked]).toEqual([5, []]);
  await until(async () => (await on.bus.call(tasks.getTask, { id: pull.task.id })).status === 'completed');
});

test('an approval for another base does not count', async () => {
  const pull = await queue.open();
  const retarget = (base: string) => on.dev.send('PATCH', `/repos/${REPO}/pulls/${pull.number}`, { base });
  await retarget('without-queue');
  await queue.approve(pull);
  await retarget('main');
  await queue.untilSaid(pull, 'the base branch was changed since');
  expect(merges(pull)).toBe(0);
});

test('a base that moves during the checks is merged in again, and the next pull request waits', async () => {
  const run = holdRun();
  const [first, second] = await approved({}, {});
  const checked = await run.begun;
  await queue.untilSaid(second, 'position 2');
  const base = await queue.pushToBase();
  run.release();
  const { commit, task_id: taskId } = await queue.until(first, 'merged');
  expect([await queue.parents(commit), queue.checked]).toEqual([
    [checked, base],
    expect.arrayContaining([commit]),
  ]);
  expect(await queue.pull(first)).toMatchObject({ merged: true, head: { sha: commit } });
  await queue.until(second, 'merged');
  const { repository_id: id } = await on.bus.call(tasks.getTask, { id: taskId });
  expect(await on.bus.call(environments.listRuns, { repository_id: id!, limit: 20 })).toEqual({ items: [] });
});

test('pending and red CI are not merged, although no protection would stop Gitea', async () => {
  const run = holdRun();
  const [red, next] = await approved({}, {});
  const commit = await run.begun;
  await on.dev.setStatus(REPO, commit, 'ci', 'pending');
  run.release();
  await queue.untilChecked(commit);
  await on.dev.setStatus(REPO, commit, 'ci', 'failure');
  await queue.until(red, 'removed');
  await queue.until(next, 'merged');
  expect([merges(red), await queue.feedback(red)]).toMatchObject([0, [{ kind: 'checks' }]]);
});

test('a failed check and a conflict each go to the agent once', async () => {
  const failure = { ...PASSED, status: 'failed', exit_code: 1, output: 'total is not a function' } as const;
  queue.playRun = () => ({ checks: [failure] });
  const conflicting = await queue.open({ files: { 'same.txt': 'ours\n' } });
  const run = holdRun();
  const [first] = await approved({ files: { 'same.txt': 'theirs\n' } });
  await run.begun;
  await queue.approve(conflicting);
  await queue.until(conflicting, 'waiting');
  run.release();
  await queue.until(first, 'merged');
  expect((await queue.until(conflicting, 'removed')).reason).toContain('conflicts');

  queue.playRun = () => ({ checks: [failure] });
  const [failing] = await approved({});
  await queue.until(failing, 'removed');
  await queue.untilSaid(failing, 'A new approval of the newest commit adds it again');
  expect(await queue.feedback(failing)).toEqual([
    { kind: 'checks', body: expect.stringContaining(failure.output) },
  ]);
  expect(await queue.feedback(conflicting)).toMatchObject([{ kind: 'conflict' }]);
});

test('a merge commit with other changes, and a run that breaks twice, are not merged', async () => {
  queue.playRun = () => ({ merged_into: [] });
  const [forged] = await approved({});
  expect((await queue.until(forged, 'removed')).reason).toContain('was not approved');

  queue.playRun = () => null;
  const [broken] = await approved({});
  const { commit, reason } = await queue.until(broken, 'removed');
  expect([reason, queue.checked.filter((each) => each === commit).length]).toEqual([
    expect.stringContaining('could not run'),
    2,
  ]);
  expect(merges(forged) + merges(broken)).toBe(0);

  queue.playRun = () => ({});
  await queue.approve(broken);
  await queue.until(broken, 'merged');
});

test.each<[string, (pull: QueuedPull) => Promise<unknown>]>([
  ['was not approved', ({ branch }) => on.dev.commit(REPO, { branch, files: { 'more.txt': 'more' } })],
  ['new feedback', ({ number }) => on.dev.comment(REPO, number, '@whoosh also add a test')],
  ['was closed', ({ number }) => on.dev.editIssue(REPO, number, { state: 'closed' })],
  ['cancelled', ({ task }) => on.dev.removeLabel(REPO, task.number!, 'bzzz-task')],
  [
    // Gitea gives no hint for this.
    'withdrawn',
    async ({ number }) => {
      const path = `/repos/${REPO}/pulls/${number}/reviews`;
      const reviews = await on.dev.list<{ id: number; state: string }>(path);
      await on.dev.send('DELETE', `${path}/${reviews.find(({ state }) => state === 'APPROVED')?.id}`);
    },
  ],
  [
    'base branch was changed',
    async ({ number }) => {
      await on.dev.send('POST', `/repos/${REPO}/branches`, { new_branch_name: 'release' });
      await on.dev.send('PATCH', `/repos/${REPO}/pulls/${number}`, { base: 'release' });
    },
  ],
  ['does not have `merge: approved`', () => queue.pushToBase(RULES('merge: never\n'))],
])('a change during the checks removes it: %s', async (reason, change) => {
  const run = holdRun();
  const [pull] = await approved({});
  await run.begun;
  await change(pull);
  run.release();
  expect([(await queue.until(pull, 'removed')).reason, merges(pull)]).toEqual([
    expect.stringContaining(reason),
    0,
  ]);
});

test('a protection can require the statuses of WHOOSH, and its refusal holds up nobody', async () => {
  await queue.pushToBase(RULES('merge: approved\n'));
  await on.admin.editRepository(REPO, { has_pull_requests: true, default_merge_style: 'squash' });
  const required = { enable_status_check: true, status_check_contexts: ['whoosh/*'], required_approvals: 2 };
  await on.admin.protect(REPO, 'main', { enable_push: true, ...required });
  const [refused, blocked, pull] = [await queue.open(), await queue.open(), await queue.open()];
  const dependency = { owner: 'acme', repo: 'orders', index: refused.number };
  await on.dev.send('POST', `/repos/${REPO}/issues/${blocked.number}/dependencies`, dependency);
  const base = await queue.pushToBase();
  for (const each of [refused, blocked, pull]) await queue.approve(each);
  await queue.approve(pull, 'kim');
  await queue.untilSaid(refused, 'Gitea refuses the merge: Does not have enough approvals');
  await queue.untilSaid(blocked, 'It depends on an open issue');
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
  const run = holdRun();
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
