/**
 * The page in a real browser, with a real WHOOSH and simulated agents: an empty system, the first minutes of a new user, and the
 * questions that people ask while work runs. The tests build on each other.
 */
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type Browser, chromium, type Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { browserPath, until } from '@whoosh/testkit';
import { BRIEF } from '../main-workflow/gitea.ts';
import { councilBecomes, merge, REPOSITORY } from '../main-workflow/main-workflow.ts';
import { startWhoosh, type RunningWhoosh } from '../main-workflow/running-whoosh.ts';
import {
  addAxe,
  beatShare,
  DESKTOP,
  expectAccessible,
  expectKeyboardReachesAll,
  expectNoSidewaysScroll,
  openView,
  PHONE,
  viewsOf,
} from './page-checks.ts';

const STEP_MS_MAX = 120_000;
/** A folder for pictures of the page, such as `docs/images`. */
const PICTURES = process.env['PICTURES'];
const LONG_NAME = `Plan the ${'very-long-name-without-any-space-'.repeat(6)}portal`;

let whoosh: RunningWhoosh;
let browser: Browser;
let page: Page;

beforeAll(async () => {
  whoosh = await startWhoosh({
    env: {
      BACKBEAT_TEMPO_BPM: '120',
      BACKBEAT_WORKLOAD: fileURLToPath(new URL('late-fleet.yaml', import.meta.url)),
      DEV_PULSES: PICTURES === undefined ? '1' : '3',
      DEV_AGENTS: '3',
    },
  });
  browser = await chromium.launch({ executablePath: browserPath() ?? '' });
  const context = await browser.newContext({ viewport: DESKTOP, reducedMotion: 'reduce' });
  context.setDefaultTimeout(STEP_MS_MAX);
  await addAxe(context);
  page = await context.newPage();
}, 180_000);
afterAll(async () => {
  await browser?.close();
  await whoosh?.[Symbol.asyncDispose]();
});

/** Checks every view at the width of a computer in light colours, and at that of a phone in dark ones. */
async function expectGoodViews(state: string): Promise<void> {
  for (const size of [DESKTOP, PHONE]) {
    await page.setViewportSize(size);
    await page.emulateMedia({ colorScheme: size === PHONE ? 'dark' : 'light' });
    for (const view of await viewsOf(page)) {
      const where = `${view}, ${size.width} px wide, ${state}`;
      await openView(page, view);
      await expectNoSidewaysScroll(page, where);
      await expectAccessible(page, where);
    }
  }
  await page.setViewportSize(DESKTOP);
  await page.emulateMedia({ colorScheme: 'light' });
}

async function takePicture(name: string, height: number): Promise<void> {
  if (PICTURES === undefined) return;
  await page.setViewportSize({ ...DESKTOP, height });
  await page.screenshot({ path: join(PICTURES, name) });
  await page.setViewportSize(DESKTOP);
}

/** Uses the user and the password that the start prints. */
async function signInToGitea(tab: Page): Promise<void> {
  const { gitea, gitea_password: password = '' } = whoosh.run.file();
  await tab.goto(`${gitea}/user/login`);
  await tab.locator('#user_name').fill('dev');
  await tab.locator('#password').fill(password);
  await tab.getByRole('button', { name: 'Sign In', exact: true }).click();
  await tab.waitForURL(`${gitea}/`);
}

describe('a new user', () => {
  test('signs in with the printed address, and sees an empty system that says how to begin', async () => {
    await page.goto(whoosh.run.file().page_url);
    await page.getByRole('heading', { name: 'No active work' }).waitFor();
    await openView(page, 'teams');
    await page.getByRole('heading', { name: 'No teams yet' }).waitFor();
    await expectGoodViews('empty');
  });

  test('sees the beat in a tenth of the screen, or a sixth of a phone', async () => {
    await page.locator('.beat', { hasText: '120 BPM' }).waitFor();
    expect(await beatShare(page)).toBeLessThanOrEqual(1 / 10);
    await page.setViewportSize(PHONE);
    expect(await beatShare(page)).toBeLessThanOrEqual(1 / 6);
    await page.setViewportSize(DESKTOP);
  });

  test('adds a repository', async () => {
    await page.getByRole('link', { name: 'New work' }).click();
    await page.getByRole('link', { name: 'Add a repository' }).click();
    await page.getByRole('button', { name: 'Add acme/orders' }).click();
    await page.getByRole('heading', { name: 'acme/orders' }).waitFor();
  });

  test('orders work, requests a change of the pull request, and merges it', async () => {
    await page.getByRole('link', { name: 'New work' }).click();
    await page.getByLabel('Title').fill('Greet the visitors');
    await page.getByRole('button', { name: 'Start agents' }).click();
    const link = page.getByRole('link', { name: /review pull request/ });
    const [gitea] = await Promise.all([page.context().waitForEvent('page'), link.click()]);
    const pull = gitea.url();
    await signInToGitea(gitea);
    await gitea.goto(`${pull}/files`);
    await gitea.locator('.add-code', { hasText: 'Hello!' }).waitFor();
    await gitea.locator('.js-btn-review').click();
    await gitea.getByPlaceholder('Review comment').fill('Please be friendlier:\n```\nHello, world!\n```');
    await gitea.getByRole('button', { name: 'Request changes' }).click();
    await gitea
      .locator('.timeline-item', { hasText: /dev\s+requested changes/ })
      .first()
      .waitFor();

    await page.getByText('Waits for').waitFor();
    await link.waitFor();
    await gitea.goto(`${pull}/files`);
    await gitea.locator('.add-code', { hasText: 'Hello, world!' }).waitFor();
    await gitea.goto(pull);
    // The first click opens the form, and the second one submits it.
    await gitea.getByRole('button', { name: 'Create merge commit' }).click();
    await gitea.locator('form').getByRole('button', { name: 'Create merge commit' }).click();
    await gitea
      .locator('.timeline-item', { hasText: /dev\s+merged commit/ })
      .first()
      .waitFor();
    await page.getByText('Done.').waitFor();
    expect(await page.locator('.follow-work .steps .now').count()).toBe(0);
    await gitea.close();
  });
});

describe('the page answers', () => {
  let brief: number;
  let notStarted: number;

  beforeAll(async () => {
    brief = (await whoosh.gitea.open(REPOSITORY, BRIEF)).number;
    notStarted = (await whoosh.gitea.open(REPOSITORY, { ...BRIEF, title: 'Returns portal' })).number;
    const body = 'Add the file `bye.md`:\n```\nBye!\n```';
    await whoosh.gitea.open(REPOSITORY, { title: 'Fix the farewell', body, labels: ['bzzz-task'] });
  });

  test('why nothing happens with an issue, and a comment on the issue says the same', async () => {
    const reason = 'needs "Design Brief" in the title';
    await openView(page, 'tasks');
    await page
      .locator('tr', { hasText: `#${notStarted}` })
      .getByText(reason)
      .waitFor();
    const bodies = async () =>
      (await whoosh.gitea.comments(REPOSITORY, notStarted)).map(({ body }) => body).join('\n');
    await until(async () => (await bodies()).includes(reason), { describe: 'the comment on the issue' });
  });

  test('which agent is late, by how much, and against which promise', async () => {
    await openView(page, 'agents');
    await page.getByText('3 agents late').waitFor();
    const promise = await page.locator('tr', { hasText: 'sim-0001' }).locator('.promise').textContent();
    expect(promise).toMatch(/^\d+ beats? late \(.+\) promised a result by beat [\d,]+$/);
  });

  test('why this team has these roles and this agent', async () => {
    await openView(page, 'teams');
    const team = page.locator('.team', { hasText: 'Fix the farewell' });
    await team.getByText('Why this team?').click();
    const explanation = await team.locator('dl').textContent();
    expect(explanation).toContain('bug fix, because of title: "fix"');
    expect(explanation).toContain('An executor does the work, and a reviewer checks it.');
    expect(explanation).toMatch(/builtin as executor: \d+ %, chosen/);
  });

  test('what needs attention, the worst first, each with what to do', async () => {
    await openView(page, 'attention');
    const items = page.locator('.attention li');
    await items.filter({ hasText: 'Review pull request' }).waitFor();
    await items.filter({ hasText: 'agent late' }).first().waitFor();
    const urgencies = await page.evaluate<string[]>(
      '[...document.querySelectorAll(".attention li")].map((one) => one.className)',
    );
    const order = ['broken', 'stopped', 'decision', 'late'];
    expect(urgencies).toEqual(urgencies.toSorted((a, b) => order.indexOf(a) - order.indexOf(b)));
    // On a busy machine, a service can be unavailable for a moment.
    expect(urgencies).toEqual(expect.arrayContaining(['stopped', 'decision', 'late']));
    for (const advice of await items.locator('.advice').allTextContents()) expect(advice).toMatch(/\w+\./);
    await openView(page, 'now');
    await page.locator('.attention li', { hasText: 'issue not started' }).waitFor();
    await takePicture('page.png', DESKTOP.height);
    await openView(page, 'backbeat');
    await takePicture('backbeat.png', 1_500);
  });

  test('that a council has finished', async () => {
    await councilBecomes(whoosh, brief, 'completed', 120_000);
    await openView(page, 'councils');
    const council = page.locator('.council.ended', { hasText: 'returns portal' });
    await council.getByText('completed', { exact: true }).waitFor();
    expect(await council.locator('.steps').count()).toBe(0);
    expect(await council.getByText('ratified', { exact: true }).count()).toBe(4);
  });

  test('how much there is, with the same number on the tab and in the view', async () => {
    for (const view of ['councils', 'teams', 'tasks', 'agents', 'deployments']) {
      await openView(page, view);
      const number = page.locator(`.tabs a[href="#/${view}"] b`);
      const heading = page.locator('.view-count');
      // Both change while work runs.
      await until(async () => (await heading.textContent())?.startsWith(`${await number.textContent()} `), {
        describe: `the same number of ${view}`,
      });
    }
  });

  test('on each screen, without scrolling sideways, also for long names, and with enough contrast', async () => {
    await whoosh.gitea.open(REPOSITORY, { ...BRIEF, title: LONG_NAME });
    await openView(page, 'tasks');
    await page.getByText(LONG_NAME).waitFor();
    await expectGoodViews('busy');
  });

  test('without a mouse', async () => {
    // Otherwise Tab begins at the place of the last click.
    await page.reload();
    for (const view of await viewsOf(page)) {
      await openView(page, view);
      await expectKeyboardReachesAll(page, view);
    }
  });

  test('how far a brief is, with its steps and criteria', async () => {
    await openView(page, 'tasks');
    const row = page.locator('tr', { has: page.locator('.number', { hasText: new RegExp(`^#${brief}$`) }) });
    await row.locator('.chip', { hasText: 'plan in review' }).waitFor();
    await row.getByRole('link', { name: 'steps and criteria' }).click();
    const card = page.locator('.follow-work');
    const plan = await card.getByRole('link', { name: /^pull request #/ }).textContent();
    await merge(whoosh, Number(plan?.split('#')[1]));
    await card.locator('tbody tr').first().waitFor();
    await card.getByRole('list', { name: 'Criteria' }).waitFor();
    await card.locator('header .chip', { hasText: 'building' }).waitFor();
    for (const size of [PHONE, DESKTOP]) {
      await page.setViewportSize(size);
      await expectNoSidewaysScroll(page, 'a brief');
      await expectAccessible(page, 'a brief');
    }
  });

  test('when the connection is lost, with the last known state, and connects again', async () => {
    await openView(page, 'teams');
    whoosh.kill('gateway');
    await page.locator('.trouble', { hasText: 'No connection to WHOOSH since' }).waitFor();
    expect(await page.locator('.team').count()).toBeGreaterThan(0);
    await page.locator('.link.live').waitFor();
    await until(async () => (await page.locator('.trouble').textContent()) === '', {
      describe: 'the page has no trouble',
    });
  });
});
