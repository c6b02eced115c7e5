import { Counter, Histogram, type Registry } from '@whoosh/lifecycle/telemetry';

export class ReconcilerMetrics {
  readonly passes: Counter<'result'>;
  readonly passSeconds: Histogram;
  readonly steps: Counter<'step'>;

  constructor(registry: Registry) {
    this.passes = new Counter({
      name: 'whoosh_reconciler_passes_total',
      help: 'Passes of the reconciler, by result: ok, failed.',
      labelNames: ['result'],
      registers: [registry],
    });
    this.passSeconds = new Histogram({
      name: 'whoosh_reconciler_pass_seconds',
      help: 'Duration of a pass of the reconciler, without the steps that follow.',
      buckets: [0.01, 0.05, 0.1, 0.5, 1, 5, 15, 60],
      registers: [registry],
    });
    this.steps = new Counter({
      name: 'whoosh_reconciler_steps_total',
      help: 'Steps of the reconciler: begin, hold, remove, see_running, end, gone, grant_slot, queue_turn.',
      labelNames: ['step'],
      registers: [registry],
    });
  }
}
