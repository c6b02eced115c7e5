import { randomUUID } from 'node:crypto';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { type Principal, repositories, tasks } from '@whoosh/contracts';
import { ON_GITEA, until } from '@whoosh/testkit';
import { openIntakeEnvironment, type IntakeEnvironment, REPO } from './running-monitor.ts';

const ADA: Principal = { kind: 'user', id: 'ada', role: 'admin' };
/** An order makes several requests to Gitea. After 30 s, the monitor would count it as interrupted. */
const ORDER_TIMEOUT_MS = 25_000;

let environment: IntakeEnvironment;
let monitor: AsyncDisposable;
let repositoryId: string;

beforeEach(async ({ task }) => {
  environment = await openIntakeEnvironment(task);
  monitor = await environment.startMonitor();
  // An order would otherwise compete with the creation of the labels and with the first scan.
  repositoryId = await environment.addRepository();
});
afterEach(async () => {
  await monitor[Symbol.asyncDispose]();
  await environment[Symbol.asyncDispose]();
});

const order = async (kind: 'work' | 'brief' = 'work', idempotencyKey: string = randomUUID()) =>
  environment.bus.call(
    repositories.createIssue,
    { id: repositoryId, kind, title: 'Add a greeting', body: 'Please.' },
    { principal: ADA, idempotencyKey, timeoutMs: ORDER_TIMEOUT_MS },
  );
const issues = () => environment.admin.issues(REPO);
const taskOf = async (number: number) =>
  (await environment.bus.call(tasks.listTasks, { limit: 50 })).items.find((task) => task.number === number);
const untilTask = (number: number, kind: string) =>
  until(async () => (await taskOf(number))?.kind === kind, { describe: `#${number} is ${kind}` });

test("the order of an administrator starts work, and another label of WHOOSH's user does not", async () => {
  const { number, url } = await order();
  expect(url).toBe(`${(await environment.ownForge.getRepository(REPO)).url}/issues/${number}`);
  await untilTask(number, 'work');
  const brief = await order('brief');
  await untilTask(brief.number, 'brief');
  expect((await issues())[0]?.body).toContain('Ordered by `ada` in WHOOSH.');

  const body = (await issues())[0]?.body ?? '';
  const copy = await environment.forge
    .as('whoosh')
    .createIssue(REPO, { title: 'Copy', body, labels: ['bzzz-task'] });
  await untilTask(copy.number, 'other');
});

test('a repeated order after an error continues with the same issue', async () => {
  const key = randomUUID();
  environment.calls.setFaults({ call: 'issues.addLabel', kind: 'forbidden' });
  await expect(order('work', key)).rejects.toMatchObject({ code: 'permission_denied' });
  environment.calls.setFaults();
  expect((await order('work', key)).number).toBe(1);
  expect((await order('work', key)).number).toBe(1);
  await untilTask(1, 'work');
  expect(await issues()).toHaveLength(1);
});

test('an order that is sent twice at the same time creates one issue', async () => {
  const key = randomUUID();
  using held = environment.calls.hold('issues.create');
  const orders = [order('work', key), order('work', key)];
  await Promise.race(orders).catch(() => {});
  held[Symbol.dispose]();
  const results = await Promise.allSettled(orders);
  expect(results.map(({ status }) => status).toSorted()).toEqual(['fulfilled', 'rejected']);
  expect(results.find(({ status }) => status === 'rejected')).toMatchObject({
    reason: { code: 'unavailable' },
  });
  expect((await order('work', key)).number).toBe(1);
  expect(await issues()).toHaveLength(1);
});

test('an order that was interrupted is continued, and its issue is found again', async () => {
  const { number } = await order();
  await untilTask(number, 'work');
  await environment.dev.removeLabel(REPO, number, 'bzzz-task');
  await untilTask(number, 'other');
  // As after a crash between the creation of the issue and the storage of its number.
  await environment.sql.query(
    `update requested_issues set number = null, labelled_at = null, due_at = now()`,
  );
  await untilTask(number, 'work');
  expect(await issues()).toHaveLength(1);
});

test('lists the repositories that are shared with WHOOSH, and what it may do there', ON_GITEA, async () => {
  const { admin, forge } = environment;
  // Gitea does not count a public repository as shared with a user who may only read it.
  await forge.createRepository('acme/readable', { private: true });
  await admin.addCollaborator('acme/readable', 'whoosh', 'read');
  await forge.createRepository('acme/foreign');
  const { items } = await environment.bus.call(repositories.listAvailableRepositories, {});
  expect(items).toMatchObject([
    { full_name: REPO, can_write: true, can_administer: true, is_added: true },
    { full_name: 'acme/readable', can_write: false, can_administer: false, is_added: false },
  ]);
});
