import { expect, test } from 'vitest';
import { type ActionsRunner, registerRunner, until } from '@whoosh/testkit';
import { type ForgeRepository } from '../src/index.ts';
import { type GiteaWorld, isPinnedGitea, openGiteaWorld } from './gitea-world.ts';
import { listsJobsAsForgejo } from './version-profiles.ts';

const REPO = 'dev/shop';
const job = (more: object = {}) => ({ 'runs-on': 'test', steps: [{ run: 'make' }], ...more });
const workflow = (name: string, jobs: object, more: object = {}) => ({
  [`.gitea/workflows/${name}.yaml`]: JSON.stringify({ name, on: ['push'], jobs, ...more }),
});

/** After tests with Actions, a shared server has left later pushes unprocessed for half a minute. */
const OWN_SERVER = { hasOwnServer: true };

/** A private repository in which the bot may only write. */
async function openPrivate({ gitea, as }: GiteaWorld) {
  const { id } = await gitea.createRepository(REPO, { private: true });
  await gitea.admin.addCollaborator(REPO, 'bot');
  const commit = (files: Record<string, string>, branch = 'main') =>
    gitea.admin.commit(REPO, { branch, files });
  return { id, bot: as('bot').repository(id), commit };
}

/** Each log names its workflow, its job and its value of the matrix. */
async function failJobs(runner: ActionsRunner, count: number, note = ''): Promise<void> {
  for (let done = 0; done < count; done++) {
    const taken = await runner.take();
    const name = /name: (\w+ \(\d+\))/.exec(taken.payload)?.[1] ?? taken.id;
    await taken.end('failure', [`${taken.workflow} ${name}${note}`]);
  }
}

async function logsOf(
  { ci }: ForgeRepository,
  commit: string,
): Promise<Record<string, string[] | undefined>> {
  const logs: Record<string, string[] | undefined> = {};
  for (const check of (await ci.listChecks(commit)).checks)
    if (check.state === 'failed') logs[check.name] = await ci.readLog(commit, check, Array.fromAsync<string>);
  return logs;
}

test('a bot finds the log of each failed job although the ids of tasks and jobs have drifted apart', async () => {
  await using world = await openGiteaWorld([], OWN_SERVER);
  const { gitea, proxy } = world;
  const { id, bot, commit } = await openPrivate(world);
  // No runner takes these jobs, and each workflow is a run.
  await gitea.createRepository('dev/other');
  const idle = Array.from({ length: 50 }, (_, index) => workflow(`w${index}`, { a: job() }));
  await gitea.admin.commit('dev/other', { branch: 'main', files: Object.assign({}, ...idle) });
  const runner = await registerRunner({ url: gitea.url, owner: gitea.admin }, REPO);
  const countJobs = async () =>
    (await gitea.admin.send<{ total_count: number }>('GET', '/repos/dev/other/actions/jobs?limit=1&page=1'))
      .total_count;
  let jobs = 0;
  await until(async () => (jobs = await countJobs()) === 50, {
    everyMs: 300,
    timeoutMs: 90_000,
    describe: () => `50 jobs, not ${jobs}`,
  });
  const first = await commit({
    ...workflow('one', { idle: job({ 'runs-on': 'none' }), test: job(), after: job({ needs: 'test' }) }),
    ...workflow('two', {
      test: job(),
      node: job({ strategy: { 'fail-fast': false, matrix: { v: [20, 22] } } }),
    }),
  });
  await failJobs(runner, 4);
  await gitea.admin.setStatus(REPO, first, 'other-ci', 'failure');

  const expected = {
    'one / test (push)': ['one.yaml test'],
    'two / test (push)': ['two.yaml test'],
    'two / node (20) (push)': ['two.yaml node (20)'],
    'two / node (22) (push)': ['two.yaml node (22)'],
  };
  expect(await logsOf(bot, first)).toStrictEqual({ ...expected, 'other-ci': undefined });
  expect(proxy.count('GET /repos/*/actions/*')).toBeLessThan(150);
  // Only the search for the newest job asks for more logs than it needs.
  expect(proxy.count('GET /repos/*/actions/jobs/*/logs') > 4).toBe(await isPinnedGitea(world));
  expect(await bot.ci.listWaiting((await bot.ci.listChecks(first)).checks)).toContain('one / idle (push)');

  // The check of another commit leads to no log.
  const second = await commit({ a: 'a' }, 'topic');
  const failed = (await bot.ci.listChecks(first)).checks.find(({ name }) => name === 'one / test (push)')!;
  expect(await bot.ci.readLog(second, failed, Array.fromAsync)).toBeUndefined();

  // The owner may list runs, as every user with write access from Gitea 1.26 on.
  const probes = proxy.count('GET /repos/*/actions/tasks');
  expect(await logsOf(world.as('dev').repository(id), first)).toEqual(expected);
  expect(proxy.count('GET /repos/*/actions/tasks')).toBe(probes);

  // Only Gitea 1.25 links a job by its position, as Forgejo does.
  if (!(await isPinnedGitea(world))) return;
  proxy.intercept(listsJobsAsForgejo);
  const onForgejo = world.as('dev').repository(id);
  expect(await logsOf(onForgejo, first)).toEqual(expected);
  expect(await onForgejo.ci.readLog(second, failed, Array.fromAsync)).toBeUndefined();
});

test('a running job does not wait, a re-run has its own log, and a newer push cancels a job', async () => {
  await using world = await openGiteaWorld([], OWN_SERVER);
  const { gitea } = world;
  const { bot, commit } = await openPrivate(world);
  const runner = await registerRunner({ url: gitea.url, owner: gitea.admin }, REPO);
  // From Gitea 1.26, a push cancels a job only when the workflow asks for it.
  const concurrency = { group: 'one', 'cancel-in-progress': true };
  const head = await commit(workflow('one', { test: job() }, { concurrency }));
  const checks = async () => (await bot.ci.listChecks(head)).checks;
  const rerun = () => gitea.submitForm('dev', `/${REPO}/actions/runs/1/rerun`, {});
  const running = await runner.take();
  expect(await bot.ci.listWaiting(await checks())).toEqual([]);
  await running.end('failure', ['first']);

  await rerun();
  expect(await bot.ci.listWaiting(await checks())).toEqual(['one / test (push)']);
  await failJobs(runner, 1, ' again');
  expect(await logsOf(bot, head)).toEqual({ 'one / test (push)': ['one.yaml test again'] });

  await rerun();
  await commit({ a: 'a' });
  await until(async () => (await checks())[0]?.state === 'cancelled');
});

test('the conflicts of two commits are found in folders, and end with a merge of the base', async () => {
  await using world = await openGiteaWorld();
  const { id, bot, commit } = await openPrivate(world);
  const { admin } = world.gitea;
  await commit({ 'src/both': 'a\nb\nc\n', 'src/deep/list': 'start\n' });
  await commit({ 'src/both': 'A\nb\nc\n' }, 'clean');
  const head = await commit(
    { 'src/both': 'A\nb\nc\n', 'src/deep/list': 'start\ntwo\n', 'new/file': '2' },
    'topic',
  );
  const since = world.as('bot').time ?? Date.now() - 1_000;
  const base = await commit({ 'src/both': 'a\nb\nC\n', 'src/deep/list': 'start\none\n', 'new/file': '1' });
  expect(await bot.conflicts.list(base, head)).toEqual(['new/file', 'src/deep/list']);
  await until(async () => (await world.as('bot').listPushedRepositories(since))?.includes(id));
  expect(await world.as('bot').listPushedRepositories(since + 3_600_000)).toEqual([]);

  const { number } = await admin.createPull(REPO, { head: 'clean', title: 'WIP: Clean' });
  await admin.send('POST', `/repos/${REPO}/pulls/${number}/update`);
  const newer = await commit({ 'src/both': 'a\nb\nD\n' });
  const merged = (await bot.branches.findCommit('clean'))!;
  expect(await bot.conflicts.findMergeBase(newer, merged)).toBe(base);
  expect(await bot.conflicts.list(newer, merged)).toEqual([]);
});
