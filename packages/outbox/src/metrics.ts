import { Counter, Gauge, type Registry } from '@whoosh/lifecycle/telemetry';

export class OutboxMetrics {
  readonly published: Counter<'outcome'>;

  constructor(registry: Registry, lagSeconds: () => number) {
    this.published = new Counter({
      name: 'outbox_published_total',
      help: 'Events that left the outbox: stored, duplicate (the stream had it already) or rejected (stored as dead letter).',
      labelNames: ['outcome'],
      registers: [registry],
    });
    // An increase from nothing to one is invisible in Prometheus.
    for (const outcome of ['stored', 'duplicate', 'rejected']) this.published.inc({ outcome }, 0);
    const lag: Gauge = new Gauge({
      name: 'outbox_lag_seconds',
      help: 'Age of the oldest event that is not published yet; 0 when there is none.',
      registers: [registry],
      collect: () => lag.set(lagSeconds()),
    });
  }
}
