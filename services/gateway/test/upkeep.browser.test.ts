/** The view of upkeep in a real browser with a real gateway. The test plays the monitor. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { upkeep } from '@whoosh/contracts';
import { addAxe, DESKTOP, expectUsable, openView } from '@whoosh/testkit/page-checks';
import { startBrowserWithPage } from './browser-with-page.ts';
import { HOSTILE, playWork } from './played-work.ts';
import { limitedToken, runGateway, token } from './running-gateway.ts';

const ID = '00000000-0000-7000-8000-000000000001';
const AT = '2026-03-30T06:00:00.000Z';
const SOURCE: upkeep.SourceView = {
  repository_id: ID,
  repository: 'acme/shop',
  repository_url: 'https://git.example.com/acme/shop',
  name: 'stale-docs',
  state: 'on',
  reason: null,
  next_run_at: AT,
  last_run: {
    id: ID,
    result: 'failed',
    text: HOSTILE,
    issue: 7,
    pull_request: null,
    task_id: ID,
    cost_usd: 0.42,
    started_at: AT,
    ended_at: AT,
  },
};

test('a source shows its last run and cost, and only a person who may write pauses it', async () => {
  await using built = await startBrowserWithPage();
  await using run = await runGateway({}, built.pageDirectory);
  let source = SOURCE;
  run.other.serve(upkeep.listSources, async () => ({
    is_allowed: true,
    budget: { spent_usd: 3, limit_usd: 20 },
    items: [source, { ...SOURCE, name: 'red-branch', next_run_at: null, last_run: null }],
    left_out: 0,
    problems: [{ repository: 'acme/docs', text: 'Nothing starts, because .whoosh.yaml is invalid.' }],
  }));
  run.other.serve(upkeep.controlSource, async ({ action }) => {
    if (action === 'pause') source = { ...source, state: 'paused', reason: 'dev has paused it.' };
    return source;
  });
  await playWork(run);
  const open = async (bearer: string) => {
    const context = await built.browser.newContext({ viewport: DESKTOP });
    await addAxe(context);
    const page = await context.newPage();
    await page.goto(`${run.url}/#token=${bearer}`);
    await page.locator('.link.live').waitFor();
    await openView(page, 'system/upkeep');
    await page.getByText(`for $0.42: ${HOSTILE}`).waitFor();
    return page;
  };

  const page = await open(await token('admin'));
  await page.getByRole('button', { name: 'Pause: stale-docs' }).click();
  await page.getByRole('button', { name: 'Resume: stale-docs' }).waitFor();
  await expectUsable(page, 'upkeep');
  const pictures = process.env['PLAYED_PICTURES'];
  if (pictures) await page.screenshot({ path: join(pictures, 'upkeep.png') });

  const reader = await open(await limitedToken([ID]));
  expect(await reader.locator('.upkeep button').count()).toBe(0);
});
