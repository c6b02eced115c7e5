/** An administrator stores a secret, tries the setup of a repository, adds an organisation, changes a budget and revokes a token. */
import { type Browser, chromium, type Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { browserOptions } from '@whoosh/testkit';
import { addRepository, REPOSITORY } from '../main-workflow/main-workflow.ts';
import { startWhoosh, type RunningWhoosh } from '../main-workflow/running-whoosh.ts';
import {
  addAxe,
  DESKTOP,
  expectAccessible,
  expectNoSidewaysScroll,
  openView,
  PHONE,
} from '@whoosh/testkit/page-checks';

const STEP_MS_MAX = 60_000;
const MAKEFILE = 'test:\n\t@echo "<b>total is 1, not 0</b>"; exit 3\n';
const WORKFLOW = `on: push
jobs:
  test:
    runs-on: ubuntu-latest
    services: {cache: {image: 'redis:7', ports: ['6379:6379']}}
    env: {STAGE: test}
    steps: [{run: mkdir data}, {run: make test}, {uses: acme/notify@v1}]
`;

let whoosh: RunningWhoosh;
let browser: Browser;
let page: Page;

beforeAll(async () => {
  whoosh = await startWhoosh({
    inOneProcess: true,
    env: { BACKBEAT_TEMPO_BPM: '60', DEV_AGENTS: '0', DEV_PULSES: '1' },
  });
  await addRepository(whoosh);
  browser = await chromium.launch(browserOptions());
  const context = await browser.newContext({ viewport: DESKTOP });
  context.setDefaultTimeout(STEP_MS_MAX);
  await addAxe(context);
  page = await context.newPage();
  await page.goto(whoosh.run.file().page_url);
  await openView(page, 'system/settings');
});
afterAll(async () => {
  await browser?.close();
  await whoosh?.[Symbol.asyncDispose]();
});

const click = (name: string) => page.getByRole('button', { name, exact: true }).click();

async function expectUsable(name: string): Promise<void> {
  for (const [screen, size] of Object.entries({ phone: PHONE, desktop: DESKTOP })) {
    await page.setViewportSize(size);
    await expectAccessible(page, `${name} on a ${screen}`);
    await expectNoSidewaysScroll(page, `${name} on a ${screen}`);
    const overflow =
      '((one) => one.scrollWidth - one.clientWidth)(document.querySelector("dialog") ?? document.body)';
    expect(await page.evaluate(overflow)).toBe(0);
  }
}

test('a secret is stored, listed without its value, and deleted', async () => {
  await click(`Secrets of ${REPOSITORY}`);
  const store = async (value: string) => {
    await page.getByLabel('Name', { exact: true }).fill('NPM_TOKEN');
    await page.getByLabel('Value').fill(value);
    await click('Store secret');
  };
  await store(' ');
  await page.getByRole('alert').getByText('must not be empty').waitFor();
  await store('npm_0123456789');
  await page.getByText('NPM_TOKEN is stored.').waitFor();
  expect([await page.getByLabel('Value').inputValue(), await page.content()]).toEqual([
    '',
    expect.not.stringContaining('npm_0123'),
  ]);
  await expectUsable('secrets');
  await click('Delete');
  await click('Delete NPM_TOKEN?');
  await page.getByText('This repository has no secrets.').waitFor();
  await page.keyboard.press('Escape');
});

test('a setup shows the output of its failed check as text, and offers the file as a pull request', async () => {
  await whoosh.gitea.send('POST', `/repos/${REPOSITORY}/contents/Makefile`, { content: btoa(MAKEFILE) });
  await whoosh.gitea.send('POST', `/repos/${REPOSITORY}/contents/.github/workflows/ci.yml`, {
    content: btoa(WORKFLOW),
  });
  await click(`Setup of ${REPOSITORY}`);
  await click('Run setup');
  await page.getByRole('status').getByText('failed', { exact: true }).waitFor();
  await page.locator('details[open]').getByText('<b>total is 1, not 0</b>').waitFor();
  for (const step of ['mkdir data', 'acme/notify'])
    await page.locator('.plan-source', { hasText: step }).getByText('.github/workflows/ci.yml').waitFor();
  await page.getByText('This file has the steps of the workflow').waitFor();

  // The result is still there after the window was closed.
  await page.keyboard.press('Escape');
  await click(`Setup of ${REPOSITORY}`);
  await click('Open a pull request with this file');
  await page.getByRole('link', { name: /^Pull request #/ }).waitFor();
  await click('Let an agent set it up');
  await page.getByRole('alert').getByText('only in a sandbox or a container').waitFor();
  await expectUsable('setup');
  const pulls = await whoosh.gitea.send<{ body: string }[]>('GET', `/repos/${REPOSITORY}/pulls`);
  expect(pulls.map(({ body }) => body)).toEqual([expect.stringContaining('total is 1, not 0')]);
});

test('an organisation is added after its preview', async () => {
  await page.keyboard.press('Escape');
  await page.getByLabel('Add a repository by its name').fill('acme/*');
  await click('Preview');
  await page.getByText('1 of 2 in acme/* can be added').waitFor();
  await expectUsable('preview');
  await click('Add 1');
  await page.getByRole('button', { name: 'Setup of acme/storefront' }).waitFor();
});

test('a budget is changed with its author, a wrong one is refused, and a token is revoked', async () => {
  await openView(page, 'system/settings/values');
  const save = async (value: string) => {
    await page.getByLabel('A task', { exact: true }).fill(value);
    await click('Save: A task');
  };
  await save('much');
  await page.getByRole('alert').getByText('WHOOSH_BUDGET_TASK').waitFor();
  await save('7');
  await page.getByText('dev-admin has set WHOOSH_BUDGET_TASK to 7').waitFor();
  await expectUsable('values');

  await whoosh.rest.send('POST', '/api/v1/tokens', { user: 'release-bot', repositories: [REPOSITORY] });
  await openView(page, 'system/settings/tokens');
  await click('Revoke');
  await click('Revoke the token of release-bot?');
  await page.getByText('revoked by dev-admin').waitFor();
  await expectUsable('tokens');
});
