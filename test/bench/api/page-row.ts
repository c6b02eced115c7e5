import { browserPath } from '@whoosh/testkit';
import { chromium, type Browser } from 'playwright-core';
import { type RunningWhoosh, startWhoosh } from '../../main-workflow/running-whoosh.ts';
import { AGENTS } from '../intake/agents-row.ts';
import { ALONE } from '../systems/quiet-whoosh.ts';
import { distribution, noteOf, percentile, type OldRow } from '../row.ts';
import { startFleet } from '../systems/start-fleet.ts';

const SAMPLES = 20;
const TITLE = 'Measure the page';
const P95_MS_MAX = 2_000;

export const pageLoad: OldRow = {
  name: 'M11',
  what: `address of the page opened in Chromium, without a cache → the open work is visible, while ${AGENTS} registered agents send a StatusClaim on every beat at 30 BPM`,
  aim: `p95 ≤ ${P95_MS_MAX / 1_000} s`,
  baseline: 'the same without agents, just before',
  async measure() {
    await using whoosh = await startWhoosh({
      env: { ...ALONE, DEV_AGENTS: '0', BACKBEAT_TEMPO_BPM: '30' },
    });
    const service = whoosh.rest.as(whoosh.run.file().tokens.service);
    const task = { source_type: 'bench', external_id: 'page', title: TITLE, labels: ['bzzz-task'] };
    await service.post('/api/v1/tasks/ingest', task);
    await using browser = await chromium.launch({ executablePath: browserPath() ?? '' });
    await openPages(whoosh, browser, SAMPLES / 5);
    const without = await openPages(whoosh, browser, SAMPLES);
    await using _fleet = await startFleet(whoosh, AGENTS);
    const beside = await openPages(whoosh, browser, SAMPLES);
    return {
      figures: distribution(beside),
      baseline: distribution(without),
      met: percentile(beside, 0.95) <= P95_MS_MAX,
      ...noteOf(),
    };
  },
};

/** Opens the page in a new profile each time. Returns the milliseconds until the task is visible. */
async function openPages(whoosh: RunningWhoosh, browser: Browser, count: number): Promise<number[]> {
  const samples: number[] = [];
  for (let at = 0; at < count; at += 1) {
    await using context = await browser.newContext();
    const page = await context.newPage();
    const started = performance.now();
    await page.goto(whoosh.run.file().page_url, { waitUntil: 'commit' });
    await page.locator('nav a[href="#/tasks"]').click();
    await page.getByText(TITLE).first().waitFor();
    samples.push(performance.now() - started);
  }
  return samples;
}
