import { windowClose } from '@whoosh/contracts/testing';
import { Registry } from '@whoosh/lifecycle/telemetry';
import { expect, test } from 'vitest';
import { type StreamEntry } from './domain/entry.ts';
import { WindowAggregator } from './domain/window-aggregator.ts';
import { ReverbMetrics } from './metrics.ts';
import { ClaimStatistics } from './claim-statistics.ts';

const claimOf = (beat: number): StreamEntry => ({
  kind: 'claim',
  sequence: 1,
  storedAtMs: 0,
  claim: {
    agent: `a${beat}`,
    beat,
    state: 'idle',
    task: '',
    beatsLeft: undefined,
    isComplete: false,
    hlc: beat,
  },
});

const marker: StreamEntry = {
  kind: 'marker',
  sequence: 9,
  storedAtMs: 4_000,
  marker: windowClose({ epoch: 1, from_beat: 0, to_beat: 3, reason: 'grid', beat_ms: 1_000, elapsed_ms: 0 }),
};

test('logs the number of invalid claims once per reason', () => {
  const lines: object[] = [];
  const statistics = new ClaimStatistics(new ReverbMetrics(new Registry()), {
    warn: (fields: object) => void lines.push(fields),
  });
  for (let i = 0; i < 1_000; i += 1) statistics.record({ kind: 'invalid', reason: 'schema' }, Date.now());
  const aggregator = new WindowAggregator();
  for (const beat of [0, 3, 900]) aggregator.apply(claimOf(beat));
  // Stored at the beginning of its window, so beat 3 is too far ahead.
  statistics.record(aggregator.apply(marker), 0);
  statistics.record({ kind: 'late' }, Date.now());
  statistics.log();
  expect(lines).toEqual([{ reason: 'schema', count: 1_000 }, { reason: 'ahead', count: 2 }, { count: 1 }]);
  statistics.log();
  expect(lines).toHaveLength(3);
});

test('logs the number of other invalid messages once per kind and reason', async () => {
  const lines: object[] = [];
  const registry = new Registry();
  const statistics = new ClaimStatistics(new ReverbMetrics(registry), {
    warn: (fields: object) => void lines.push(fields),
  });
  for (let i = 0; i < 3; i += 1) statistics.record({ kind: 'broken', what: 'rotation', reason: 'schema' }, 0);
  statistics.countInvalid({ what: 'beat', reason: 'malformed' }, 5);
  for (let i = 0; i < 2_000; i += 1) statistics.countInvalid({ what: 'report', reason: 'no_row' }, 1);
  statistics.log();
  statistics.log();
  expect(lines).toEqual([
    { kind: 'rotation', reason: 'schema', count: 3 },
    { kind: 'report', reason: 'no_row', count: 2_000 },
  ]);
  expect(statistics.brokenByKind).toEqual({ rotation_schema: 3, beat_malformed: 5, report_no_row: 2_000 });
  expect(statistics.claimsPerSecond).toBe(0);
  const text = await registry.getSingleMetricAsString('backbeat_reverb_messages_invalid_total');
  expect(text).toContain('{kind="rotation",reason="schema"} 3');
  expect(text).toContain('{kind="marker",reason="foreign_window"} 0');
});
