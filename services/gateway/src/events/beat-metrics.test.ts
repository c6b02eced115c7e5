import { Registry } from '@whoosh/lifecycle/telemetry';
import { expect, test } from 'vitest';
import { exportBeatStatus } from './beat-metrics.ts';

const OPERATION = { id: 'scan', phase: 'querying', beat_index: 7, beats_left: null, notes: '' };

test('exports how WHOOSH follows the beat', async () => {
  const registry = new Registry();
  exportBeatStatus(registry, () => ({
    beat_index: 7,
    target_bpm: 120,
    tempo_drift_ms: 2,
    reconnections: 3,
    active_operations: [OPERATION],
  }));
  // The second reading must not count the reconnects again.
  await registry.metrics();
  const text = await registry.metrics();
  expect(text.match(/^whoosh_backbeat_.*$/gm)).toEqual([
    'whoosh_backbeat_beat_index 7',
    'whoosh_backbeat_tempo_bpm 120',
    'whoosh_backbeat_tempo_drift_seconds 0.002',
    'whoosh_backbeat_active_operations 1',
    'whoosh_backbeat_reconnects_total 3',
  ]);
});

test('has no number for a beat that never came', async () => {
  const registry = new Registry();
  const none = { beat_index: null, target_bpm: null, tempo_drift_ms: null };
  exportBeatStatus(registry, () => ({ ...none, reconnections: 0, active_operations: [] }));
  expect(await registry.metrics()).toContain('whoosh_backbeat_beat_index Nan');
});
