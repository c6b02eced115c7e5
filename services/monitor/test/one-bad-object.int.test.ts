import { randomUUID } from 'node:crypto';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { INBOX_PREFIX, repositories, tasks } from '@whoosh/contracts';
import { until } from '@whoosh/testkit';

import { type MonitorTestOptions } from './monitor-options.ts';
import { openGiteaEnvironment, type GiteaEnvironment } from './running-monitor.ts';

const REPOSITORIES = ['acme/orders', 'acme/shop'];

let environment: GiteaEnvironment;

let cleanups: AsyncDisposable[];
beforeEach(async () => {
  environment = await openGiteaEnvironment();
  await environment.gitea.createRepository('acme/shop');
  await environment.admin.addCollaborator('acme/shop', 'whoosh', 'admin');
  for (const fullName of REPOSITORIES) await environment.admin.createLabel(fullName, 'bzzz-task');
  cleanups = [environment];
});
afterEach(async () => {
  for (const cleanup of cleanups.toReversed()) await cleanup[Symbol.asyncDispose]();
});

async function monitor(options: MonitorTestOptions = {}) {
  const started = await environment.startMonitor(options);
  cleanups.push(started);
  return started;
}
const add = (fullName: string) =>
  environment.bus.call(repositories.addRepository, {
    full_name: fullName,
    monitor_issues: true,
    chorus_labels_only: true,
  });
const repository = async (fullName: string) =>
  (await environment.bus.call(repositories.listRepositories, { limit: 9 })).items.find(
    ({ full_name: name }) => name === fullName,
  );
const titles = async () =>
  (await environment.bus.call(tasks.listTasks, { limit: 50 })).items.map(({ title }) => title).toSorted();
const issue = (fullName: string, title: string) =>
  environment.admin.createIssue(fullName, { title, labels: ['bzzz-task'] });

async function addBoth(): Promise<void> {
  for (const fullName of REPOSITORIES) await add(fullName);
  for (const fullName of REPOSITORIES)
    await until(async () => (await repository(fullName))?.sync_status === 'active', {
      describe: `${fullName} is active`,
    });
}

async function deliver(fullName: string, number: number): Promise<void> {
  const { id } = await environment.admin.send<{ id: number }>('GET', `/repos/${fullName}`);
  const delivery = randomUUID();
  const body = {
    action: 'edited',
    number,
    issue: { number, title: 'old' },
    repository: { id, full_name: fullName },
  };
  await environment.bus.publishToStream(`${INBOX_PREFIX}.${delivery}`, body, {
    id: delivery,
    headers: { 'X-Gitea-Event': 'issues', 'X-Gitea-Delivery': delivery },
  });
}

interface IssueBody {
  number: number;
  title: string;
  labels: unknown;
  user: { login: string };
}

/** Changes each issue that Gitea sends. */
const rewriteIssues = (change: (issue: IssueBody) => void) =>
  environment.proxy.intercept(async (_request, forward) => {
    const response = await forward();
    for (const body of [response.body].flat() as (IssueBody | undefined)[])
      if (body?.title !== undefined) change(body);
    return response;
  });

test('an invalid issue in each repository and one that always fails do not stop the others', async () => {
  for (const fullName of REPOSITORIES) await issue(fullName, 'invalid');
  await issue('acme/orders', 'always fails');
  await issue('acme/shop', 'before');
  const invalidLabels = rewriteIssues((body) => {
    if (body.title === 'invalid') body.labels = [{ name: 7 }];
  });
  environment.proxy.setFaults({ path: '/repos/acme/orders/issues/2', status: 500 });
  const running = await monitor();
  await addBoth();
  for (const fullName of REPOSITORIES) {
    await deliver(fullName, 1);
    await deliver(fullName, 2);
  }
  for (const fullName of REPOSITORIES) {
    const { number } = await issue(fullName, `after in ${fullName}`);
    await deliver(fullName, number);
  }
  await until(async () => (await titles()).length >= 4, { describe: 'the tasks of all correct issues' });
  expect(await titles()).toEqual(['after in acme/orders', 'after in acme/shop', 'always fails', 'before']);

  for (const fullName of REPOSITORIES)
    expect(await repository(fullName)).toMatchObject({
      sync_status: 'active',
      sync_error: expect.stringContaining('#1 (') as string,
    });
  await until(async () => JSON.stringify((await running.health()).details).includes('#2'), {
    describe: 'health names the issue that fails',
  });
  const { dependencies, details } = await running.health();
  expect(dependencies).toEqual({ gitea: 'ok', database: 'ok' });
  const skipped = details?.['skipped_issues'] as { issue: string }[];
  expect(skipped.filter(({ issue: name }) => name === '#1')).toHaveLength(2);

  invalidLabels[Symbol.dispose]();
  environment.proxy.setFaults();
  await environment.bus.call(repositories.syncRepository, {
    id: (await repository('acme/shop'))!.id,
    full: true,
  });
  await until(async () => (await repository('acme/shop'))?.sync_error === null, {
    describe: 'a correct issue is no longer reported',
  });
  expect(await titles()).toContain('invalid');
});

test('text with NUL and half a surrogate pair is stored without them', async () => {
  rewriteIssues((body) => {
    if (body.title !== 'text') return;
    body.labels = [
      { id: 1, name: 'bzzz-task' },
      { id: 2, name: 'odd\0 \ud83d' },
    ];
    body.user.login = 'a\0nn';
  });
  await monitor();
  await addBoth();
  await issue('acme/orders', 'text');
  await issue('acme/shop', 'next');
  await until(async () => (await titles()).length === 2, { describe: 'both tasks' });
  const stored = (await environment.bus.call(tasks.listTasks, { limit: 9 })).items;
  expect(stored.find(({ title }) => title === 'text')).toMatchObject({
    labels: ['bzzz-task', 'odd \ufffd'],
    author: 'ann',
  });
});

test('labels that Gitea cannot list concern only their repository, which keeps the reason', async () => {
  environment.proxy.setFaults({ path: '/repos/acme/orders/labels', status: 500 });
  await monitor();
  await add('acme/orders');
  await add('acme/shop');
  await issue('acme/shop', 'other repository');
  await issue('acme/orders', 'same repository');
  await until(async () => (await titles()).length === 2, { describe: 'the tasks of both repositories' });
  expect(await repository('acme/orders')).toMatchObject({
    sync_status: 'active',
    sync_error: expect.stringContaining('labels cannot be created') as string,
  });
  expect((await repository('acme/shop'))?.sync_error).toBeNull();
});

test('a rejected token shows in health, and everything works at once when it is valid again', async () => {
  const running = await monitor();
  await addBoth();
  environment.proxy.setFaults({ status: 401 });
  await until(async () => (await running.health()).dependencies['gitea'] !== 'ok', {
    describe: 'health names the token',
  });
  expect(await running.health()).toMatchObject({
    status: 'degraded',
    dependencies: { gitea: expect.stringContaining('WHOOSH_GITEA_TOKEN') as string },
  });
  const { id } = (await repository('acme/orders'))!;
  await environment.bus.call(repositories.syncRepository, { id, full: true });
  await until(async () => (await repository('acme/orders'))?.sync_status === 'error', {
    describe: 'the requested scan has failed',
  });
  await environment.sql.query("update repositories set retry_at = now() + interval '1 h' where id = $1", [
    id,
  ]);
  environment.proxy.setFaults();
  await until(async () => (await repository('acme/orders'))?.sync_status === 'active', {
    describe: 'the repository does not wait for its back-off',
  });
});

test('a rejected search is replaced by single lists', async () => {
  await monitor();
  await addBoth();
  environment.proxy.setFaults({ path: '/repos/issues/search', status: 403 });
  await issue('acme/orders', 'one');
  await issue('acme/shop', 'two');
  await until(async () => (await titles()).length === 2, { describe: 'both tasks' });
  expect((await repository('acme/shop'))?.sync_error).toBeNull();
});

test('stops while a long scan is running', async () => {
  const held = Promise.withResolvers<void>();
  const reading = Promise.withResolvers<void>();
  environment.proxy.intercept(async ({ path, query }, forward) => {
    if (path === '/repos/acme/orders/issues' && query.has('labels')) {
      reading.resolve();
      await held.promise;
    }
    return forward();
  });
  const running = await environment.startMonitor();
  await add('acme/orders');
  await reading.promise;
  await add('acme/shop');
  await issue('acme/shop', 'meanwhile');
  await until(async () => (await titles()).includes('meanwhile'), {
    describe: 'another repository does not wait for the scan',
  });
  await running[Symbol.asyncDispose]();
  held.resolve();
  const { rows } = await environment.sql.query(
    'select sync_status, sync_error from repositories order by id',
  );
  expect(rows[0]).toEqual({ sync_status: 'initial_scan', sync_error: null });
});
