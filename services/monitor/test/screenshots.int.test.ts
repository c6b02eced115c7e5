import { proof, tasks, work } from '@whoosh/contracts';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ON_GITEA } from '@whoosh/testkit';
import { REPO, untilInForge } from './running-monitor.ts';
import { openWorkEnvironment, type WorkEnvironment } from './running-work.ts';

const PNG = Buffer.from(
  'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==',
  'base64',
);
let on: WorkEnvironment;

beforeAll(async () => {
  on = await openWorkEnvironment(ON_GITEA);
  await on.as('operator', 'PATCH', '', { private: true });
  await on.newTask();
  await on.team({ round: 1, status: 'working' });
  await untilInForge(async () => (await on.comments(1)).length > 0, { describe: 'the status comment' });
});
afterAll(() => on?.[Symbol.asyncDispose]());

async function attach(name: string, content: Buffer, taskId?: string): Promise<string> {
  const request = { id: taskId ?? (await on.task()).id, name, content: content.toString('base64') };
  const principal = { kind: 'service', id: 'gateway', role: 'service' } as const;
  return (await on.environment.bus.call(proof.attachScreenshot, request, { principal })).id;
}

test('a reader of a private repository sees a screenshot in the pull request, and an outsider does not', async () => {
  const { gitea, admin } = on.environment;
  const id = await attach('cart.png', PNG);
  await on.submit({ head: await on.commit('retry'), screenshots: [{ name: 'cart.png', id }] });
  const { number } = await untilInForge(async () => (await on.pulls())[0]);
  await Promise.all([gitea.createUser('reader'), gitea.createUser('outsider')]);
  await admin.addCollaborator(REPO, 'reader', 'read');
  const [reader, outsider] = await Promise.all([gitea.signIn('reader'), gitea.signIn('outsider')]);
  const page = (await reader(`/${REPO}/pulls/${number}`)).toString();
  const source = new RegExp(`<img[^>]* src="([^"]*${id})"`).exec(page)?.[1] ?? '';
  const { pathname } = new URL(source, gitea.url);
  expect(await reader(pathname)).toEqual(PNG);
  await expect(outsider(pathname)).rejects.toMatchObject({ status: 404 });
});

test('the same image is stored once in the status comment, and is neither a file of the issue nor feedback', async () => {
  const largest = Buffer.concat([PNG], proof.SCREENSHOT_BYTES_MAX);
  const ids = await Promise.all([attach('../größe <1>.txt', largest), attach('again.png', largest)]);
  expect(ids[0]).toBe(ids[1]);
  const comments = await on.as<{ body: string; assets: { name: string }[] }[]>(
    'dev',
    'GET',
    '/issues/1/comments',
  );
  expect(comments).toMatchObject([{ body: expect.stringContaining(':team -->') }]);
  const lists = comments
    .map(({ assets }) => assets.map(({ name }) => name))
    .filter((names) => names.length > 0);
  expect(lists).toHaveLength(1);
  expect(lists[0]?.filter((name) => !name.startsWith('cart'))).toEqual([
    expect.stringMatching(/^(?:-größe-1-|again)-\w{12}\.png$/),
  ]);
  await on.environment.untilPolled(2);
  expect(await on.as('dev', 'GET', '/issues/1')).toMatchObject({ assets: [] });
  const task = await on.environment.bus.call(work.getWork, { id: (await on.task()).id });
  expect(task).toMatchObject({
    attempt: 1,
    labels: ['bzzz-task'],
    attachments: [],
    comments: [],
    feedback: [],
  });
});

test('only the pictures that WHOOSH has stored are listed', async () => {
  const { bus, admin } = on.environment;
  const own = await attach('cart.png', PNG);
  const other = await admin.attach(REPO, { issue: 1 }, { name: 'other.png', content: PNG });
  const { items } = await bus.call(proof.listScreenshots, { id: (await on.task()).id });
  expect(items).toContainEqual(expect.objectContaining({ id: own, bytes: PNG.length }));
  expect(items.map(({ id }) => id)).not.toContain(other);
});

test.each(['<svg xmlns="http://www.w3.org/2000/svg"/>', ''])('%j is no screenshot', async (text) => {
  await expect(attach('a.png', Buffer.from(text))).rejects.toThrow('It is no PNG');
});

test('without a status comment, screenshots get a comment of their own', async () => {
  const { number } = await on.dev.createIssue(REPO, { title: 'Add a cart', labels: ['bzzz-task'] });
  const list = () => on.environment.bus.call(tasks.listTasks, { limit: 5 });
  const task = await untilInForge(async () => (await list()).items.find((each) => each.number === number));
  const id = await attach('cart.png', PNG, task.id);
  expect(await on.as('dev', 'GET', `/issues/${number}/comments`)).toMatchObject([
    { body: expect.stringContaining(':screenshots -->'), assets: [{ uuid: id }] },
  ]);
});
