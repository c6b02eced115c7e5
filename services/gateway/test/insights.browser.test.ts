/** The insights in a real browser with a real gateway. The test plays the monitor. */
import { join } from 'node:path';
import { type Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { insights, type RequestOf } from '@whoosh/contracts';
import {
  addAxe,
  DESKTOP,
  expectKeyboardReachesAll,
  expectUsable,
  openView,
  PHONE,
} from '@whoosh/testkit/page-checks';
import { startBrowserWithPage } from './browser-with-page.ts';
import { HOSTILE, LONG, playWork } from './played-work.ts';
import { runGateway, token } from './running-gateway.ts';

type Request = RequestOf<typeof insights.getInsights>;

/** A folder for screenshots of the pages. */
const PICTURES = process.env['PLAYED_PICTURES'];
const DAY_MS = 86_400_000;
const NAMES = [
  `acme/${LONG.slice(9, 90)}`,
  HOSTILE,
  ...Array.from({ length: 28 }, (_, at) => `acme/service-${at}`),
];
const idOf = (at: number) => `00000000-0000-7000-8000-${String(at).padStart(12, '0')}`;

const resources = new AsyncDisposableStack();
const complaints: string[] = [];
let page: Page;
let asked: Request | undefined;

/** With one merged pull request, its cost and a person's change are unknown. */
function figures(merged: number, closed = 0): insights.Figures {
  const known = merged > 1 ? merged : 0;
  const [changed, cost] = [Math.floor(known / 3), known && 1.2 * merged + 0.9 * closed];
  return {
    merged,
    closed,
    merged_share: merged + closed === 0 ? null : merged / (merged + closed),
    unchanged: known - changed,
    changed,
    change_unknown: merged - known,
    unchanged_share: known === 0 ? null : 1 - changed / known,
    changes_requested: changed,
    median_seconds_to_merge: merged === 0 ? null : 2_400 * (1 + (merged % 7)),
    time_unknown: 0,
    cost_usd: cost,
    unmerged_usd: known && 0.9 * closed,
    estimated_usd: merged > 100 ? 4 : 0,
    cost_unknown: merged - known,
    cost_per_merged_usd: known === 0 ? null : cost / known,
    unfinished_usd: known && 3,
    other_usd: 0,
  };
}

/** The last day has nothing, the last 7 days have one merge, and longer periods have 30 repositories. */
function answer({ days, by }: Request): insights.Insights {
  const dates = Array.from({ length: days }, (_, at) =>
    new Date(Date.UTC(2026, 2, 31) - (days - 1 - at) * DAY_MS).toISOString().slice(0, 10),
  );
  const group = (name: string, rank: number, hasSeries: boolean) => {
    const series = dates.map((day, at) => ({
      from: day,
      to: day,
      ...(days > 7
        ? figures(at % 7 > 4 ? 0 : 3 + ((at * 5 + rank * 3) % 8), at % 7 > 4 ? 0 : (at + rank) % 3)
        : figures(Number(at === 4))),
    }));
    const sum = (key: 'merged' | 'closed') => series.reduce((all, point) => all + point[key], 0);
    return { name, ...figures(sum('merged'), sum('closed')), ...(hasSeries && { series }) };
  };
  const { name: _name, series = [], ...total } = group('', 0, true);
  const count = days === 1 ? 0 : days > 7 ? NAMES.length : 1;
  return {
    from: dates[0]!,
    to: dates.at(-1)!,
    interval: 'day',
    total,
    series,
    repositories: NAMES.slice(0, count).map((name, at) => ({
      ...group(name, at, by === 'repository' && at < 5),
      repository_id: idOf(at),
    })),
    profiles: ['claude', 'codex'].slice(0, count).map((name, at) => group(name, at, by === 'profile')),
    left_out: { repositories: 0, profiles: 0 },
    undated: days > 7 ? 12 : 0,
    is_current: true,
    definitions: insights.DEFINITIONS,
  };
}

beforeAll(async () => {
  const built = resources.use(await startBrowserWithPage());
  const run = resources.use(await runGateway({}, built.pageDirectory));
  run.other.serve(insights.getInsights, async (request) => answer((asked = request)));
  await playWork(run);
  const context = await built.browser.newContext({ viewport: DESKTOP });
  await addAxe(context);
  context.on('weberror', (error) => complaints.push(error.error().message));
  page = await context.newPage();
  await page.goto(`${run.url}/#token=${await token('user')}`);
  await page.locator('.link.live').waitFor();
});
afterAll(() => resources.disposeAsync());

async function expectGood(name: string): Promise<void> {
  await expectUsable(page, name);
  expect(complaints).toEqual([]);
  if (PICTURES === undefined) return;
  for (const size of [PHONE, DESKTOP]) {
    await page.setViewportSize(size);
    await page.emulateMedia({ colorScheme: size === PHONE ? 'dark' : 'light' });
    if (size === DESKTOP && name !== 'empty') await page.locator('.figure-plot').first().hover();
    await page.screenshot({ path: join(PICTURES, `insights-${name}-${size.width}.png`), fullPage: true });
  }
}

const headlines = () => page.locator('.headline strong').allTextContents();

test('an empty period shows no figure', async () => {
  await openView(page, 'insights?days=1');
  await page.getByText('No pull request has ended in this period').waitFor();
  expect(await page.locator('main').textContent()).not.toContain('%');
  await expectGood('empty');
});

test('the period goes into the address, and what is unknown is called so', async () => {
  await page.getByLabel('Period', { exact: true }).selectOption('7');
  await expect.poll(headlines).toEqual(['100 %', 'unknown', '80 min', 'unknown']);
  expect(new URL(page.url()).hash).toBe('#/insights?days=7');
  // The plots are drawn after the text.
  await expect.poll(() => page.locator('.figure-plot canvas').count()).toBe(2);
  await expectGood('little');
});

test('30 repositories have plots, the same numbers as a table, and marked estimates', async () => {
  await openView(page, 'insights?by=repository');
  await expect.poll(() => page.locator('.lines .swatch').count()).toBe(5);
  expect((await headlines())[3]).toMatch(/^≈ \$1\.\d\d$/);
  await expectGood('many');
  await expectKeyboardReachesAll(page, 'insights');
  await page.getByText('The plots as a table').press('Enter');
  const row = page.getByRole('row', { name: /^acme\/service-0, Mar 2 / });
  expect(await row.getByRole('cell').allTextContents()).toEqual(['9', '2', '82 %', '67 %', '2.0 h', '$1.40']);
  await page.getByRole('button', { name: 'Show all 30' }).click();
  await page.getByRole('link', { name: 'acme/service-27' }).click();
  await expect.poll(() => asked).toMatchObject({ by: 'repository', repository_id: idOf(29) });
});

test('an invalid address says what is wrong, and leads back', async () => {
  await openView(page, 'insights?days=many');
  await page.getByRole('alert').filter({ hasText: 'days' }).getByRole('link').click();
  await expect.poll(headlines).toHaveLength(4);
});
