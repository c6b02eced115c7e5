import { until } from '@whoosh/testkit';
import { type Locator } from 'playwright-core';

const WAIT = { timeoutMs: 30_000, everyMs: 20 };

/** Playwright's own wait soon looks only every 500 ms, which is too coarse for a measurement. */
export async function untilVisible(locator: Locator): Promise<void> {
  await until(() => locator.first().isVisible(), { ...WAIT, describe: 'the page shows the element' });
}
