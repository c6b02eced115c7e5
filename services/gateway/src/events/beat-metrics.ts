import { Counter, Gauge, type Registry } from '@whoosh/lifecycle/telemetry';
import { type BeatSubscriber } from './beat-subscriber.ts';

type BeatStatus = Pick<
  ReturnType<BeatSubscriber['status']>,
  'beat_index' | 'target_bpm' | 'tempo_drift_ms' | 'reconnections' | 'active_operations'
>;

/** Exports how WHOOSH itself follows the beat. The metrics of pulse and reverb show the beat itself. */
export function exportBeatStatus(registry: Registry, status: () => BeatStatus): void {
  const gauge = (name: string, help: string, value: (status: BeatStatus) => number | null): void => {
    const exported: Gauge = new Gauge({
      name,
      help,
      registers: [registry],
      // Without a beat there is no value, and 0 would be a wrong one.
      collect: () => exported.set(value(status()) ?? Number.NaN),
    });
  };
  gauge('whoosh_backbeat_beat_index', 'Number of the last beat.', ({ beat_index: index }) => index);
  gauge('whoosh_backbeat_tempo_bpm', 'Tempo of the last beat.', ({ target_bpm: tempo }) => tempo);
  gauge(
    'whoosh_backbeat_tempo_drift_seconds',
    'Measured minus nominal length of a beat. Positive when the beats are too slow.',
    ({ tempo_drift_ms: ms }) => (ms === null ? null : ms / 1_000),
  );
  gauge(
    'whoosh_backbeat_active_operations',
    'Operations of WHOOSH in its own StatusClaims, such as scans and waves.',
    ({ active_operations: operations }) => operations.length,
  );
  const reconnects: Counter = new Counter({
    name: 'whoosh_backbeat_reconnects_total',
    help: 'Lost connections to the beat that were opened again.',
    registers: [registry],
    collect() {
      reconnects.reset();
      reconnects.inc(status().reconnections);
    },
  });
}
