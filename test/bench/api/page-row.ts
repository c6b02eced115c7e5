import { browserPath } from '@whoosh/testkit';
import { chromium, type Browser } from 'playwright-core';
import { type RunningWhoosh } from '../../main-workflow/running-whoosh.ts';
import { AGENTS } from '../intake/agents-row.ts';
import { startQuietWhoosh } from '../systems/quiet-whoosh.ts';
import { distribution, percentile, type Row, scaled, withCommas } from '../row.ts';
import { FLEET_SETTINGS, startFleet } from '../systems/start-fleet.ts';
import { untilVisible } from './until-visible.ts';

const SAMPLES = scaled(20);
const TITLE = 'Measure the page';
const P95_MS_MAX = 2_000;

export const pageLoad: Row = {
  name: 'M11',
  subject: 'api',
  method: `Chromium opens the page ${SAMPLES} times without a cache, until a task is visible. The agents are those of M6.`,
  async measure() {
    const executablePath = browserPath();
    if (executablePath === undefined)
      throw new Error('There is no Chromium. Install it, or set CHROMIUM_BIN.');
    await using whoosh = await startQuietWhoosh(FLEET_SETTINGS);
    const service = whoosh.rest.as(whoosh.run.file().tokens.service);
    const task = { source_type: 'bench', external_id: 'page', title: TITLE, labels: ['bzzz-task'] };
    await service.post('/api/v1/tasks/ingest', task);
    await using browser = await chromium.launch({ executablePath });
    await openPages(whoosh, browser, Math.floor(SAMPLES / 5));
    const without = await openPages(whoosh, browser, SAMPLES);
    await using _fleet = await startFleet(whoosh, AGENTS);
    const beside = await openPages(whoosh, browser, SAMPLES);
    return {
      lines: [
        {
          what: `page opened beside ${withCommas(AGENTS)} agents, p95`,
          figure: percentile(beside, 0.95),
          unit: 'ms',
          baseline: { what: 'without agents', figure: percentile(without, 0.95) },
          aim: { max: P95_MS_MAX },
        },
      ],
      figures: distribution(beside),
      baseline: distribution(without),
    };
  },
};

/** Opens the page in a new profile each time. Returns the milliseconds until the task is visible. */
async function openPages(whoosh: RunningWhoosh, browser: Browser, times: number): Promise<number[]> {
  const samples: number[] = [];
  for (let at = 0; at < times; at += 1) {
    await using context = await browser.newContext();
    const page = await context.newPage();
    const failed: string[] = [];
    page.on('response', (response) => {
      if (response.status() >= 500) failed.push(`${new URL(response.url()).pathname}: ${response.status()}`);
    });
    const started = performance.now();
    await page.goto(whoosh.run.file().page_url, { waitUntil: 'commit' });
    const link = page.locator('nav a[href="#/tasks"]');
    await untilVisible(link);
    await link.click();
    await untilVisible(page.getByText(TITLE));
    samples.push(performance.now() - started);
    if (failed.length > 0) throw new Error(`Requests of the page failed: ${failed.join(', ')}`);
  }
  return samples;
}
