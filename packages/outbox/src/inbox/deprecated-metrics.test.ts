import { Registry } from '@whoosh/lifecycle/telemetry';
import { expect, test } from 'vitest';
import { InboxMetrics } from './inbox-metrics.ts';

test('the deprecated metrics report the values of the inbox with their own outcomes', async () => {
  const registry = new Registry();
  const metrics = new InboxMetrics(registry);
  metrics.open.set({ consumer: 'c' }, 7);
  metrics.paused.set({ consumer: 'c' }, 1);
  for (const outcome of ['done', 'done', 'retry', 'paused', 'dead_letter'])
    metrics.deprecated.handled('c', outcome, 0.5);
  expect((await registry.metrics()).split('\n')).toEqual(
    expect.arrayContaining([
      'bus_consumed_total{consumer="c",outcome="handled"} 2',
      'bus_consumed_total{consumer="c",outcome="failed"} 1',
      'bus_consumed_total{consumer="c",outcome="away"} 1',
      'bus_consumed_total{consumer="c",outcome="dead"} 1',
      'bus_consume_duration_seconds_sum{consumer="c"} 2.5',
      'bus_consumer_pending{consumer="c"} 7',
      'bus_consumer_paused{consumer="c"} 1',
    ]),
  );
});
