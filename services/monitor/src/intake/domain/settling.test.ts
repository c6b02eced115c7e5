import { expect, test } from 'vitest';
import { awaitsWebhook } from './settling.ts';

test.for([
  ['a new change', 'installed', 101_000, true],
  ['a change that has settled', 'installed', 102_000, false],
  ['a new change without a webhook', 'refused', 101_000, false],
  ["a change from before Gitea's clock was set back", 'installed', 50_000, false],
  ['a change without the time of the server', 'installed', undefined, false],
] as const)('the poll and %s', ([, webhook, serverTime, waits]) => {
  expect(awaitsWebhook({ webhook }, 100_000, serverTime)).toBe(waits);
});
