import { DatabaseSync } from 'node:sqlite';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { Secret } from '@whoosh/lifecycle/config';
import { repositories, tasks } from '@whoosh/contracts';
import { freePort, until } from '@whoosh/testkit';
import { type MonitorTestOptions } from './monitor-options.ts';
import { openGiteaEnvironment, type GiteaEnvironment, REPO, untilInForge } from './running-monitor.ts';

/** Nothing listens there: these tests check only that the webhook exists. */
const HOOK_URL = `http://127.0.0.1:${await freePort()}/webhooks/gitea`;
const webhook = { url: HOOK_URL, secret: new Secret('first-secret') };

let environment: GiteaEnvironment;
let cleanups: AsyncDisposable[];
beforeEach(async () => {
  environment = await openGiteaEnvironment();
  await environment.admin.createLabel(REPO, 'bzzz-task');
  cleanups = [environment];
});
afterEach(async () => {
  for (const cleanup of cleanups.toReversed()) await cleanup[Symbol.asyncDispose]();
});

async function monitor(options: MonitorTestOptions = {}) {
  const started = await environment.startMonitor({ checkIntervalMs: 50, ...options });
  cleanups.push(started);
  return started;
}
const add = () => environment.addRepository();
const get = (id: string) => environment.bus.call(repositories.getRepository, { id });
const allTasks = async () => (await environment.bus.call(tasks.listTasks, { limit: 200 })).items;
const issue = (fullName: string, title: string) =>
  environment.admin.createIssue(fullName, { title, labels: ['bzzz-task'] });
const hookUrls = () => hooks().map(({ url }) => url);

/** Reads Gitea's table, because its API never shows a secret. */
function hooks() {
  using database = new DatabaseSync(environment.gitea.databaseFile, { readOnly: true, timeout: 20_000 });
  return database.prepare('select id, url, secret from webhook').all() as {
    id: number;
    url: string;
    secret: string;
  }[];
}

/** As Gitea with a small `MAX_RESPONSE_ITEMS`. */
const limitPages = (items: number) =>
  environment.proxy.intercept(({ query }, forward) => {
    if (query.has('limit')) query.set('limit', `${Math.min(items, Number(query.get('limit')))}`);
    return forward();
  });

async function renameLabel(from: string, name: string): Promise<void> {
  const [id] = await environment.admin.labelIds(REPO, [from]);
  await environment.admin.send('PATCH', `/repos/${REPO}/labels/${id}`, { name });
}

test('a new repository with the old name of a renamed one changes none of its tasks', async () => {
  await monitor();
  const id = await add();
  await issue(REPO, 'ours');
  await until(async () => (await allTasks()).length === 1, { describe: 'the task' });
  const { admin } = environment;
  await admin.editRepository(REPO, { name: 'renamed' });
  await environment.gitea.createRepository(REPO);
  await admin.createLabel(REPO, 'bzzz-task');
  await issue(REPO, 'theirs');
  await environment.bus.call(repositories.syncRepository, { id, full: true });
  await until(async () => (await get(id)).full_name === 'acme/renamed', { describe: 'the new name' });
  await issue('acme/renamed', 'ours too');
  await until(async () => (await allTasks()).length === 2, { describe: 'the second task' });
  expect((await allTasks()).map(({ title, status }) => `${title}: ${status}`).toSorted()).toEqual([
    'ours too: open',
    'ours: open',
  ]);
});

test('a renamed repository gives its new name to its open tasks, without a change of an issue', async () => {
  await monitor();
  const id = await add();
  await issue(REPO, 'ours');
  await until(async () => (await allTasks()).length === 1, { describe: 'the task' });
  await environment.admin.editRepository(REPO, { name: 'renamed' });
  await until(async () => (await allTasks())[0]?.repository === 'acme/renamed', { describe: 'the new name' });
  await until(async () => (await get(id)).full_name === 'acme/renamed', { describe: 'the repository' });
});

test('new work begins at the default branch that a person has chosen in Gitea', async () => {
  await monitor();
  const id = await add();
  const { admin } = environment;
  await admin.commit(REPO, { branch: 'develop', message: 'Begin', files: { a: 'a' } });
  await admin.editRepository(REPO, { default_branch: 'develop' });
  await until(async () => (await get(id)).default_branch === 'develop', { describe: 'the new branch' });
});

test('a server with small pages: all issues are read, and no label is created twice', async () => {
  limitPages(5);
  for (let index = 1; index <= 23; index++) await issue(REPO, `issue ${index}`);
  await monitor();
  const id = await add();
  await until(async () => (await allTasks()).length === 23, { describe: 'the tasks of all pages' });
  expect((await environment.bus.call(repositories.ensureLabels, { id })).created).toEqual([]);
});

test('a change during the first scan is not lost', async () => {
  limitPages(1);
  const old = await issue(REPO, 'before');
  await issue(REPO, 'newer');
  let isChanged = false;
  environment.proxy.intercept(async ({ path, query }, forward) => {
    const response = await forward();
    // The first page is read already: the change can only come with the next poll.
    if (path !== `/repos/${REPO}/issues` || query.get('page') !== '2' || isChanged) return response;
    isChanged = true;
    await environment.admin.editIssue(REPO, old.number + 1, { title: 'edited' });
    return response;
  });
  await monitor();
  await add();
  await until(async () => (await allTasks()).some(({ title }) => title === 'edited'), {
    describe: 'the change during the scan',
  });
});

test.each([
  {
    name: 'deleted in Gitea',
    act: () => environment.admin.send('DELETE', `/repos/${REPO}`),
    reason: 'Gitea cannot find this repository',
  },
  {
    name: 'removed from WHOOSH',
    act: (id: string) => environment.bus.call(repositories.removeRepository, { id }),
    reason: 'the repository was removed from WHOOSH',
  },
])('a repository that is $name ends its tasks with the reason', async ({ act, reason }) => {
  await monitor({ webhook });
  const id = await add();
  await issue(REPO, 'work');
  await until(async () => (await allTasks()).length === 1, { describe: 'the task' });
  await act(id);
  await until(
    async () => {
      // As an hour after the first failure.
      await environment.sql.query(
        "update repositories set retry_at = now(), missing_since = missing_since - interval '1 hour' where sync_status = 'error'",
      );
      return (await allTasks())[0]?.status === 'cancelled';
    },
    { describe: 'the task is cancelled' },
  );
  const closed = () => environment.events.findLast(({ type }) => type === 'whoosh.task.closed.v1');
  await until(() => closed() !== undefined, { describe: 'the event' });
  expect(closed()?.data).toMatchObject({ change: { reason: expect.stringContaining(reason) as string } });
  await untilInForge(() => hookUrls().length === 0, { describe: 'the webhook is gone' });
});

test.each([
  { name: 'that Gitea hides for a while', path: '/repositories/*', hours: 0 },
  { name: 'behind a proxy that answers 404 while Gitea is down', path: '/*', hours: 1 },
])('a repository $name keeps its tasks', async ({ path, hours }) => {
  await monitor();
  const id = await add();
  await issue(REPO, 'work');
  await until(async () => (await allTasks()).length === 1, { describe: 'the task' });
  environment.proxy.setFaults({ path, status: 404 });
  await environment.bus.call(repositories.syncRepository, { id, full: true });
  const failures = async () => {
    await environment.sql.query(
      "update repositories set retry_at = now(), missing_since = missing_since - interval '1 hour' * $1 where sync_status = 'error'",
      [hours],
    );
    const { rows } = await environment.sql.query<{ sync_failures: number }>('select * from repositories');
    return rows[0]?.sync_failures ?? 0;
  };
  // The work would end after the scan that has failed, so the next one shows that it did not.
  await until(async () => (await failures()) >= 3, { describe: 'three failed scans' });
  environment.proxy.setFaults();
  await until(async () => (await failures()) === 0, { describe: 'the repository is found again' });
  expect(await allTasks()).toMatchObject([{ status: 'open', attempt: 1 }]);
});

test('the webhook is repaired when it was deleted, and replaced when the secret changes', async () => {
  const first = await monitor({ webhook });
  const id = await add();
  await untilInForge(() => hookUrls().length === 1, { describe: 'the webhook' });
  const [hook] = hooks();
  await environment.admin.send('DELETE', `/repos/${REPO}/hooks/${hook!.id}`);
  await untilInForge(() => hooks().some(({ id: other }) => other !== hook!.id), {
    describe: 'a new webhook',
  });
  await first[Symbol.asyncDispose]();
  cleanups.pop();
  await monitor({ webhook: { url: HOOK_URL, secret: new Secret('second-secret') } });
  await untilInForge(() => hooks().every(({ secret }) => secret === 'second-secret'), {
    describe: 'the webhook has the new secret',
  });
  expect(hookUrls()).toEqual([HOOK_URL]);
  expect(await get(id)).toMatchObject({ webhook: 'installed', webhook_error: null });
});

test('a bot that may not create the webhook polls without an error, and creates it once Gitea allows it', async () => {
  await environment.admin.addCollaborator(REPO, 'whoosh', 'write');
  await monitor({ webhook });
  const id = await add();
  expect(await get(id)).toMatchObject({
    webhook: 'refused',
    webhook_error: null,
    sync_error: null,
  });
  await environment.admin.addCollaborator(REPO, 'whoosh', 'admin');
  await until(async () => (await get(id)).webhook === 'installed', { describe: 'the webhook' });
});

test('a label that is renamed to a CHORUS label makes its issues tasks', async () => {
  const { admin } = environment;
  await renameLabel('bzzz-task', 'later');
  await admin.createIssue(REPO, { title: 'waiting', labels: ['later'] });
  await monitor();
  const id = await add();
  expect(await allTasks()).toEqual([]);
  // A check finds a renamed label by comparing with the check before it.
  const checks = () => environment.proxy.count('GET /orgs/acme/labels');
  const wanted = checks() + 2;
  await until(() => checks() >= wanted, { describe: 'a complete check of the labels' });
  // The monitor has created the standard label meanwhile; the renamed one has the same name.
  await renameLabel('later', 'bzzz-task');
  await until(async () => (await allTasks()).length === 1, { describe: 'the task' });
  expect((await get(id)).sync_status).toBe('active');
});
