import { scaling } from '@whoosh/contracts';
import { type EntityType } from '@whoosh/outbox/entities';
import { Counter, Histogram, type Registry } from '@whoosh/lifecycle/telemetry';
import { type ScalingInput, type ScalingOperation, stepScaling } from './domain/operation.ts';
import { type ScalingStore } from './store.ts';
import { scalingView } from './view.ts';

/** For a part that may change this entity. */
export interface ScalingEntity {
  readonly scaling: EntityType<ScalingOperation, ScalingInput>;
}

export function scalingEntity(
  store: ScalingStore,
  registry: Registry,
): EntityType<ScalingOperation, ScalingInput> {
  const results = new Counter({
    name: 'whoosh_waves_total',
    help: 'Waves of scaling operations by result: passed, rolled_back.',
    labelNames: ['result'],
    registers: [registry],
  });
  const seconds = new Histogram({
    name: 'whoosh_wave_seconds',
    help: 'From the start of a wave to the verdict of its health gates.',
    // At the default tempo, its agents must be healthy for a minute.
    buckets: [1, 5, 10, 30, 60, 120, 300, 600, 1_800],
    registers: [registry],
  });
  // An increase from nothing to one is invisible in Prometheus.
  for (const result of ['passed', 'rolled_back']) results.inc({ result }, 0);
  return {
    step: stepScaling,
    lock: (trx, id) => store.lock(trx, id),
    insert: (trx, operation) => store.insert(trx, operation),
    update: (trx, _before, after) => store.update(trx, after),
    events: {
      started: scaling.scalingStarted,
      wave_started: scaling.scalingWaveStarted,
      wave_passed: scaling.scalingWavePassed,
      held: scaling.scalingHeld,
      resumed: scaling.scalingResumed,
      completed: scaling.scalingCompleted,
      failed: scaling.scalingFailed,
      cancelled: scaling.scalingCancelled,
    },
    toView: scalingView,
    onTransition: ({ state: { waves, updatedAt } }) => {
      const last = waves.at(-1);
      if (last === undefined || last.status === 'open' || last.endedAt !== updatedAt) return;
      results.inc({ result: last.status });
      seconds.observe((last.endedAt - last.startedAt) / 1_000);
    },
  };
}
