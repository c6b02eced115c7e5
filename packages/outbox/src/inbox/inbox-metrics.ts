import { MetricGroup, type Registry } from '@whoosh/lifecycle/telemetry';
import { DeprecatedMetrics } from './deprecated-metrics.ts';

// Most handlers change a few rows; some call another service or Gitea first.
const SECONDS_BUCKETS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.5, 1, 5, 30];

export class InboxMetrics extends MetricGroup {
  readonly handled = this.counter(
    'inbox_handled_total',
    'Attempts to handle a message: done, retry, dead_letter, paused (dependency unavailable), deferred (newer version) or lease_lost.',
    ['consumer', 'outcome'],
  );
  readonly handleSeconds = this.histogram(
    'inbox_handle_duration_seconds',
    'Time to handle one message.',
    SECONDS_BUCKETS,
    ['consumer'],
  );
  readonly paused = this.gauge('inbox_consumer_paused', 'One while the consumer waits for a dependency.', [
    'consumer',
  ]);
  readonly open = this.gauge(
    'inbox_open_messages',
    'Stored messages that are not handled yet, as the reader counted them last.',
    ['consumer'],
  );
  readonly failing = this.gauge(
    'inbox_failing_entities',
    'Entities whose present message fails; the health report names them.',
  );
  readonly deferred = this.gauge('inbox_deferred_messages', 'Messages that wait for a newer version.');
  readonly deprecated: DeprecatedMetrics;

  constructor(registry: Registry) {
    super(registry);
    this.deprecated = new DeprecatedMetrics(registry, this);
  }
  /** An increase from nothing to one is invisible in Prometheus, so each outcome begins at zero. */
  begin(consumer: string): void {
    for (const outcome of ['done', 'retry', 'dead_letter']) this.handled.inc({ consumer, outcome }, 0);
  }
}
