/** Single acts of people and their settings in Gitea. `people-model.int.test.ts` plays sequences of them. */
import { DatabaseSync } from 'node:sqlite';
import { repositories, work } from '@whoosh/contracts';
import { ON_GITEA, until } from '@whoosh/testkit';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { REPO, untilInForge } from './running-monitor.ts';
import { BRANCH, openWorkEnvironment, type WorkEnvironment } from './running-work.ts';
import { GOOD, reconcile, untilSaid } from './watch-pull-request.ts';

let on: WorkEnvironment;

beforeEach(async ({ task }) => {
  on = await openWorkEnvironment(task);
});

afterEach(() => on[Symbol.asyncDispose]());

const readWork = async () => on.environment.bus.call(work.getWork, { id: (await on.task()).id });
const readWarnings = async () =>
  (await on.environment.bus.call(repositories.listRepositories, { limit: 1 })).items[0]?.warnings;

test('a mark that a person sets during a round stays in its form, until a person removes it', async () => {
  await on.newTask();
  await on.submit({ ...GOOD, head: await on.commit('a') }, { status: 'working', role: 'reviewer', round: 2 });
  await untilSaid(on, 'is a draft while');
  await on.dev.editIssue(REPO, 2, { title: '[WIP] Add retry' });
  await on.submit({ ...GOOD, round: 3, title: 'Theirs', head: await on.commit('b') });
  expect(await untilSaid(on, 'is a draft, because a person has marked it')).toMatchObject({
    title: '[WIP] Add retry',
  });
  await on.dev.editIssue(REPO, 2, { title: 'Mine' });
  expect(await untilSaid(on, 'is ready for review')).toMatchObject({ title: 'Mine' });
});

test('a pull request with commits of its former base is a draft, and its agent learns where its own begin', async () => {
  await on.dev.createBranch(REPO, 'release');
  const unreleased = await on.dev.commit(REPO, { branch: 'main', files: { unreleased: '' } });
  await on.newPullRequest();
  await on.environment.whilePaused(() => on.dev.changeBase(REPO, 2, 'release'));
  const { base_branch: base, former_bases: former } = await readWork();
  expect([base, former?.at(-1)]).toEqual(['release', unreleased]);
  await untilSaid(on, 'is a draft while new feedback waits');
  await on.submit({ round: 2, outcome: 'no_change', feedback: 1 });
  await untilSaid(on, 'is a draft, because it has commits of its former base');
  await untilInForge(async () =>
    (await on.comments(2)).some((body) => body.includes(`git rebase --onto origin/release ${unreleased}`)),
  );
});

test('the round for a conflict with a new base gets this base, also while Gitea does not answer', async () => {
  await on.dev.commit(REPO, { branch: 'release', files: { 'retry.txt': 'theirs' } });
  await on.newPullRequest();
  await readWork();
  // The reconciliation gets no further than the feedback.
  on.environment.calls.setFaults({ call: 'pulls.update' });
  await on.dev.changeBase(REPO, 2, 'release');
  await until(async () => (await on.task()).feedback === 1);
  on.environment.calls.setFaults({ call: 'pulls.update' }, { call: 'pulls.find' });
  const { base_branch: base, base_update: update } = await readWork();
  expect([base, update]).toEqual(['release', undefined]);
});

test('a conflict that the agent has left gets no further round after a push to other files', async () => {
  await on.newPullRequest();
  await on.dev.commit(REPO, { branch: 'main', files: { 'retry.txt': 'theirs' } });
  await until(async () => (await on.task()).feedback === 1);
  await on.submit({ round: 2, outcome: 'no_change', feedback: 1 });
  await on.dev.commit(REPO, { branch: 'main', files: { other: '' } });
  await reconcile(on);
  expect((await on.task()).feedback).toBe(1);
});

test('work begins on the present name of a renamed default branch, and follows a further one', async () => {
  const { admin } = on.environment;
  await admin.renameBranch(REPO, 'main', 'trunk');
  await admin.commit(REPO, { branch: 'trunk', files: { '.whoosh.yaml': 'review: never\n' } });
  const { id } = await on.newTask();
  expect(await on.environment.bus.call(work.getPreferredProfile, { id })).toMatchObject({ review: 'never' });
  await admin.renameBranch(REPO, 'trunk', 'develop');
  expect(await readWork()).toMatchObject({ base_branch: 'develop', git: { default_branch: 'develop' } });
});

test('the agent gets the side and the text of the line that a comment is about', async () => {
  await on.dev.commit(REPO, { branch: 'main', files: { 'retry.txt': 'once\n' } });
  await on.newPullRequest();
  const place = { path: 'retry.txt', body: 'Why?' };
  await on.dev.review(REPO, 2, {
    event: 'COMMENT',
    comments: [
      { ...place, old_position: 1 },
      { ...place, new_position: 1 },
    ],
  });
  await until(async () => (await on.task()).feedback === 2);
  expect((await readWork()).feedback.map(({ body }) => body)).toEqual([
    expect.stringMatching(/^Why\?\n\n\[This is about line 1 of the base, .*removed lines: "once"\]$/),
    'Why?\n\n[This is about the line: "retry"]',
  ]);
});

test(
  'a second pull request that a request with an unknown outcome opens late is closed',
  ON_GITEA,
  async () => {
    const { gitea, proxy } = on.environment;
    let requests = 0;
    proxy.intercept(async ({ method, path }, forward) => {
      if (method === 'POST' && path.endsWith('/pulls') && ++requests === 1) throw new Error('No response.');
      return forward();
    });
    await on.newPullRequest();
    // Gitea looks for a duplicate when a request begins, so only its database can play one that ends late.
    await on.dev.createBranch(REPO, 'other');
    await proxy.whilePaused(async () => {
      await gitea.as('whoosh').createPull(REPO, { base: 'other', head: BRANCH, title: 'WIP: Add retry' });
      using database = new DatabaseSync(gitea.databaseFile, { timeout: 20_000 });
      database
        .prepare("update pull_request set base_branch = 'main' where base_repo_id = ?")
        .run(on.environment.giteaId);
    });
    await reconcile(on);
    expect((await on.pulls('open')).map(({ number }) => number)).toEqual([2]);
  },
);

test('a comment during the first judgement keeps the pull request a draft', ON_GITEA, async () => {
  const titles: unknown[] = [];
  let statuses = 0;
  on.environment.proxy.intercept(async ({ method, path, body }, forward) => {
    if (path.includes('/statuses/') && method === 'POST' && ++statuses === 1)
      await on.dev.comment(REPO, 2, '@whoosh please retry twice');
    if (method === 'PATCH' && path.endsWith('/pulls/2')) titles.push((body as { title?: string }).title);
    return forward();
  });
  await on.newTask();
  await on.submit({ ...GOOD, head: await on.commit('a') });
  await untilSaid(on, 'is a draft while new feedback waits');
  expect(titles.filter(Boolean)).toEqual([]);
});

test("a protection that requires statuses of WHOOSH gets a warning, and a person's pull request a hint and the status of its review", async () => {
  await on.environment.admin.protect(REPO, 'main', {
    enable_status_check: true,
    status_check_contexts: ['whoosh/*'],
  });
  await on.restart({ checkIntervalMs: 1_000 });
  expect(await until(readWarnings)).toEqual([expect.stringContaining('requires `whoosh/*`')]);
  const head = await on.dev.commit(REPO, { branch: 'mine', files: { mine: '' } });
  await on.dev.createPull(REPO, { head: 'mine', title: 'Mine' });
  await untilInForge(async () => (await on.comments(1))[0]?.includes('write `@whoosh review` there'));
  await on.dev.comment(REPO, 1, '@whoosh review');
  await until(() => on.task());
  await on.review({ head });
  await untilInForge(async () => (await on.dev.statuses(REPO, head, 'whoosh/review')).includes('success'));
  await on.dev.merge(REPO, 1);
  expect((await on.comments(1)).filter((body) => body.includes('whoosh/*'))).toHaveLength(1);
});

test(
  'without a runner, the repository has a warning and a pull request says so at once, until Actions are turned off',
  ON_GITEA,
  async () => {
    const { admin, forge, bus } = on.environment;
    const workflow = {
      '.github/workflows/ci.yml':
        'on: pull_request\njobs:\n  test:\n    runs-on: ubuntu-latest\n    steps: [{run: make}]\n',
    };
    await forge.createRepository('acme/imported');
    await admin.addCollaborator('acme/imported', 'whoosh');
    for (const repository of [REPO, 'acme/imported']) {
      await admin.editRepository(repository, { has_actions: true });
      await admin.commit(repository, { branch: 'main', files: workflow });
    }
    const { warnings } = await bus.call(repositories.getRepository, {
      id: await on.environment.addRepository('acme/imported'),
    });
    expect(warnings).toEqual([expect.stringContaining('no runner has taken one of its jobs')]);
    await on.newTask();
    await on.submit({ ...GOOD, head: await on.commit('a') });
    expect((await untilSaid(on, 'is a draft while its CI waits for a runner')).body).toMatch(
      /Waits for a runner:.*turn off Actions/,
    );
    await admin.editRepository(REPO, { has_actions: false });
    await on.restart({});
    await reconcile(on);
    expect(await untilSaid(on, 'is ready for review')).toMatchObject({ draft: false });
  },
);
