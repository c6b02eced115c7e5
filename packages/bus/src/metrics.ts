import { MetricGroup, type Registry } from '@whoosh/lifecycle/telemetry';

// Most calls read memory or one indexed row. More than a second is a problem.
const SECONDS_BUCKETS = [0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5];

/** The metrics of the bus. Several connections of one process share them. */
export class BusMetrics extends MetricGroup {
  readonly connected = this.gauge('bus_connected', 'Open connections to NATS.');
  readonly reconnects = this.counter(
    'bus_reconnects_total',
    'Connections to NATS that were lost and opened again.',
  );
  readonly answerSeconds = this.histogram(
    'bus_call_duration_seconds',
    'Time to serve a call, by call and outcome.',
    SECONDS_BUCKETS,
    ['call', 'outcome'],
  );
  readonly requests = this.counter('bus_requests_total', 'Calls made, by call and outcome.', [
    'call',
    'outcome',
  ]);
  readonly stored = this.counter('bus_stored_total', 'Messages published to a stream, by outcome.', [
    'outcome',
  ]);
  // Without labels, it begins at zero. Prometheus does not see an increase from nothing to one.
  readonly deadLetters = this.counter(
    'bus_dead_letters_total',
    'Messages that this process gave up and stored as dead letters.',
  );

  static #of = new WeakMap<Registry, BusMetrics>();

  static of(registry: Registry): BusMetrics {
    const known = BusMetrics.#of.get(registry);
    if (known !== undefined) return known;
    const metrics = new BusMetrics(registry);
    BusMetrics.#of.set(registry, metrics);
    return metrics;
  }
}
