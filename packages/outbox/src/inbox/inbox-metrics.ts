import { Counter, Gauge, Histogram, type Registry } from '@whoosh/lifecycle/telemetry';
import { DeprecatedMetrics } from './deprecated-metrics.ts';

// Most handlers change a few rows; some call another service or Gitea first.
const SECONDS_BUCKETS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.5, 1, 5, 30];

export class InboxMetrics {
  readonly handled: Counter<'consumer' | 'outcome'>;
  readonly handleSeconds: Histogram<'consumer'>;
  readonly paused: Gauge<'consumer'>;
  readonly open: Gauge<'consumer'>;
  readonly failing: Gauge;
  readonly deferred: Gauge;
  readonly deprecated: DeprecatedMetrics;

  constructor(registry: Registry) {
    const registers = [registry];
    this.handled = new Counter({
      name: 'inbox_handled_total',
      help: 'Attempts to handle a message: done, retry, dead_letter, paused (dependency unavailable), deferred (newer version) or lease_lost.',
      labelNames: ['consumer', 'outcome'],
      registers,
    });
    this.handleSeconds = new Histogram({
      name: 'inbox_handle_duration_seconds',
      help: 'Time to handle one message.',
      labelNames: ['consumer'],
      buckets: SECONDS_BUCKETS,
      registers,
    });
    this.paused = new Gauge({
      name: 'inbox_consumer_paused',
      help: 'One while the consumer waits for a dependency.',
      labelNames: ['consumer'],
      registers,
    });
    this.open = new Gauge({
      name: 'inbox_open_messages',
      help: 'Stored messages that are not handled yet, as the reader counted them last.',
      labelNames: ['consumer'],
      registers,
    });
    this.failing = new Gauge({
      name: 'inbox_failing_entities',
      help: 'Entities whose present message fails; the health report names them.',
      registers,
    });
    this.deferred = new Gauge({
      name: 'inbox_deferred_messages',
      help: 'Messages that wait for a newer version.',
      registers,
    });
    this.deprecated = new DeprecatedMetrics(registry, this);
  }
  /** An increase from nothing to one is invisible in Prometheus, so each outcome begins at zero. */
  begin(consumer: string): void {
    for (const outcome of ['done', 'retry', 'dead_letter']) this.handled.inc({ consumer, outcome }, 0);
  }
}
