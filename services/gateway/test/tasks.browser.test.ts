/** The list of tasks and the page of a task, with a real gateway. `TASK_PICTURES` names a folder for screenshots. The tests build on each other. */
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { type Browser, type Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import {
  addAxe,
  DESKTOP,
  expectAccessible,
  expectKeyboardReachesAll,
  expectNoSidewaysScroll,
  PHONE,
} from '@whoosh/testkit/page-checks';
import { startBrowserWithPage } from './browser-with-page.ts';
import { EXECUTOR, HOSTILE, idOf, type PlayedTasks, playTasks, REPOSITORY_ID } from './played-tasks.ts';
import {
  limitedToken,
  runGateway,
  type RunningGateway,
  serveRepositoryNames,
  token,
} from './running-gateway.ts';

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

const PICTURES = process.env['TASK_PICTURES'];
const TASK = `#/tasks/${idOf(200)}`;

const running = new AsyncDisposableStack();
const errors: string[] = [];
let run: RunningGateway;
let browser: Browser;
let played: PlayedTasks;
let page: Page;

beforeAll(async () => {
  const built = running.use(await startBrowserWithPage());
  ({ browser } = built);
  run = running.use(await runGateway({ backbeat: false }, built.pageDirectory));
  played = playTasks(run.other);
  await serveRepositoryNames(run.other, { [REPOSITORY_ID]: 'acme/orders' });
  page = await open(await token('admin'), '#/tasks');
});
afterAll(() => running.disposeAsync());

async function open(bearer: string, address: string): Promise<Page> {
  const context = await browser.newContext({ viewport: DESKTOP, reducedMotion: 'reduce' });
  context.setDefaultTimeout(30_000);
  await addAxe(context);
  const opened = await context.newPage();
  opened.on('pageerror', ({ message }) => errors.push(message));
  await opened.goto(`${run.url}/#token=${bearer}`);
  await opened.locator('[role=status].link.live').waitFor({ state: 'attached' });
  await opened.goto(`${run.url}/${address}`);
  return opened;
}

async function expectGoodView(name: string): Promise<void> {
  for (const [size, colorScheme] of [
    [PHONE, 'dark'],
    [DESKTOP, 'light'],
  ] as const) {
    await page.setViewportSize(size);
    await page.emulateMedia({ colorScheme });
    await expectNoSidewaysScroll(page, name);
    await expectAccessible(page, `${name}, ${colorScheme}`);
    if (PICTURES)
      await page.screenshot({
        path: join(PICTURES, `${name}-${colorScheme}.png`),
        fullPage: name !== 'list',
      });
  }
  expect(await page.locator('main img').count()).toBe(0);
  expect(errors).toEqual([]);
}

const rows = () => page.locator('.task-rows a.row');
const untilRows = async (count: number) => {
  await expect.poll(() => rows().count(), { timeout: 30_000 }).toBe(count);
};
const button = (name: string) => page.getByRole('button', { name, exact: true });

async function say(...entries: object[]): Promise<void> {
  const json = {
    id: randomUUID(),
    entries: entries.map((entry) => ({ at: new Date().toISOString(), ...entry })),
  };
  const bearer = await token('agent', { user_id: EXECUTOR });
  expect(
    (await run.fetch(`/api/v1/agents/${EXECUTOR}/transcript`, { method: 'POST', token: bearer, json }))
      .status,
  ).toBe(202);
}

test('the list loads more on demand, follows events, and keeps its search in the address', async () => {
  await untilRows(50);
  expect(await rows().first().textContent()).toContain(HOSTILE);
  await expectGoodView('list');
  for (const count of [100, 150, 200]) {
    await button('Show more').click();
    await untilRows(count);
  }
  await played.change(201, { title: 'A new task' });
  await played.change(1, { title: 'An old task' });
  await untilRows(201);
  await rows().last().getByText('An old task').waitFor();

  await page.keyboard.press('/');
  await page.keyboard.type('Retry failed');
  await untilRows(50);
  await page.getByLabel('State').selectOption('working');
  await untilRows(9);
  await page.reload();
  await untilRows(9);
  expect(page.url()).toContain('q=Retry+failed&state=working');
  expect(await page.getByLabel('Search tasks').inputValue()).toBe('Retry failed');
  await expectKeyboardReachesAll(page, 'list');
  await page.keyboard.press('j');
  await page.keyboard.press('Enter');
  await page.waitForURL(`**/${TASK}`);
});

test('a task shows its timeline, its agent at work, and which commit the evidence is about', async () => {
  await say(
    { kind: 'message', text: 'I read the review first.' },
    { kind: 'tool', title: 'npm test', status: 'running', text: '' },
  );
  await page.getByRole('region', { name: 'Live' }).getByText('I read the review first.').waitFor();
  const elapsed = await page.getByRole('timer').textContent();
  await expect.poll(() => page.getByRole('timer').textContent(), { timeout: 30_000 }).not.toBe(elapsed);
  await page.getByText('$0.42').waitFor();
  expect(await page.getByRole('region', { name: 'Proof' }).textContent()).toContain(
    'About the earlier commit',
  );
  await page
    .getByRole('region', { name: 'Untested changes' })
    .getByRole('link', { name: 'src/cart.ts:2' })
    .waitFor();
  expect(await page.locator('.task-evidence .chip.good').count()).toBe(0);
  const times = page.getByRole('region', { name: 'Time', exact: true }).getByRole('row');
  expect((await times.allTextContents()).join(', ').replaceAll(/\s/g, ' ')).toBe(
    'waiting4 s, set-up21 s, agent3 min 05 s, checks1 min 02 s, proof0 s, review15 s, CI0 s',
  );
  await expectGoodView('task');
  await expectKeyboardReachesAll(page, 'task');

  await button('Transcript').click();
  await say({ kind: 'message', text: `Now I add the key. ${HOSTILE}` });
  await page.getByText('Now I add the key.').waitFor();
  await expectGoodView('transcript');
  await page.getByRole('button', { name: /^Reviewer/ }).click();
  await page.getByText('The transcript has expired').waitFor();
});

test('each row appears when it is known, until the agent gets its next prompt', async () => {
  await button('Activity').click();
  const proof = { id: 'row:1:proof', kind: 'check', title: 'Proof' };
  const region = page.getByRole('region', { name: 'Proof' });
  await say(
    { id: 'row:1:checks', kind: 'check', title: 'Checks', status: 'done', text: 'Passed: npm test' },
    { ...proof, status: 'running', text: 'Not finished' },
  );
  await page.getByRole('region', { name: 'Checks' }).locator('.chip.good').waitFor();
  await region.getByText('Running').waitFor();
  await expectGoodView('verifying');
  await say({ ...proof, status: 'failed', text: 'No proof: no test' });
  await region.locator('.chip.bad').waitFor();
  await say({ kind: 'prompt', text: 'Add a test.' });
  await region.getByText('About the earlier commit').waitFor();
});

test('the diff folds a large file, and names binary, renamed and cut files', async () => {
  await button('Changes').click();
  await page.getByText('src/old.ts → src/new.ts').waitFor();
  const changes = page.getByRole('region', { name: 'Changes', exact: true });
  expect(await changes.textContent()).toMatch(/256 KiB.*Binary file.*Too large/);
  expect(await changes.locator('tr.plus td').allTextContents()).toEqual([
    '',
    '12',
    expect.stringContaining(HOSTILE),
  ]);
  await expectGoodView('changes');
  await changes.getByText('large.txt').click();
  await expect.poll(() => changes.locator('tr.plus').count()).toBe(401);
});

test('a person with write access writes to the agent, stops it and retries, and a reader cannot', async () => {
  const reader = await open(await limitedToken([REPOSITORY_ID]), TASK);
  await reader.getByText('dev wrote to the agent.').waitFor();
  expect(await reader.locator('.page-actions button, .reply-box').count()).toBe(0);
  await reader.goto(`${run.url}/#/tasks/${idOf(999)}`);
  await reader.getByText('No such task').waitFor();
  await reader.context().close();

  page = await open(await limitedToken([REPOSITORY_ID], { mayWrite: true }), TASK);
  await page.getByLabel('Message to the agent').fill('Log each retry.');
  await page.keyboard.press('Control+Enter');
  await page.getByText('Sent. The agent confirms').waitFor();
  await played.change(200, { result: { round: 3, outcome: 'done', reason: null, feedback: 2 } });
  await page.getByText('The agent has read your message.').waitFor();
  await button('Stop').click();
  await button('Stop the work?').click();
  await page.getByText('The work was stopped.').waitFor();
  await page.getByText('No agent gets messages now.').waitFor();
  for (const answer of ['Its issue is closed.', 'An agent works on the feedback.']) {
    await button('Retry').click();
    await button('Close #400 and retry?').click();
    await page.getByText(answer).waitFor();
  }
  expect(played.calls).toMatchObject([
    ['reply', { body: 'Log each retry.' }],
    ['stop', {}],
    ['retry', { attempt: 1 }],
    ['retry', { attempt: 1 }],
  ]);
  expect(errors).toEqual([]);
});
