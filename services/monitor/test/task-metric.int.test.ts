import { newRegistry } from '@whoosh/lifecycle/telemetry';
import { until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { openWorkEnvironment } from './running-work.ts';

const NONE = { waiting: 0, working: 0, needs_you: 0, in_review: 0, failed: 0 };

test('the gauge has every unfinished state, and follows a task that fails', async () => {
  await using on = await openWorkEnvironment();
  await on.newTask();
  const registry = newRegistry('monitor');
  await on.restart({ registry });
  const counts = async () => {
    const { values } = await registry.getSingleMetric('whoosh_monitor_tasks')!.get();
    return Object.fromEntries(values.map(({ labels, value }) => [String(labels['state']), value]));
  };
  await expect.poll(counts).toEqual({ ...NONE, working: 1 });
  await on.submit({ outcome: 'failed', summary: 'The agent has crashed.' });
  await until(async () => (await counts())['failed'] === 1);
  expect(await counts()).toEqual({ ...NONE, failed: 1 });
});
