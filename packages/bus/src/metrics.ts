import { Counter, Gauge, Histogram, type Registry } from '@whoosh/lifecycle/telemetry';

// Most calls read memory or one indexed row. More than a second is a problem.
const SECONDS_BUCKETS = [0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5];

/** The metrics of the bus. Several connections of one process share them. */
export class BusMetrics {
  readonly connected: Gauge;
  readonly reconnects: Counter;
  readonly answerSeconds: Histogram<'call' | 'outcome'>;
  readonly requests: Counter<'call' | 'outcome'>;
  readonly stored: Counter<'outcome'>;
  readonly deadLetters: Counter;

  private constructor(registry: Registry) {
    const registers = [registry];
    const buckets = SECONDS_BUCKETS;
    this.connected = new Gauge({
      name: 'bus_connected',
      help: 'Open connections to NATS.',
      registers,
    });
    this.reconnects = new Counter({
      name: 'bus_reconnects_total',
      help: 'Connections to NATS that were lost and opened again.',
      registers,
    });
    this.answerSeconds = new Histogram({
      name: 'bus_call_duration_seconds',
      help: 'Time to serve a call, by call and outcome.',
      labelNames: ['call', 'outcome'],
      buckets,
      registers,
    });
    this.requests = new Counter({
      name: 'bus_requests_total',
      help: 'Calls made, by call and outcome.',
      labelNames: ['call', 'outcome'],
      registers,
    });
    this.stored = new Counter({
      name: 'bus_stored_total',
      help: 'Messages published to a stream, by outcome.',
      labelNames: ['outcome'],
      registers,
    });
    // Without labels, it begins at zero. Prometheus does not see an increase from nothing to one.
    this.deadLetters = new Counter({
      name: 'bus_dead_letters_total',
      help: 'Messages that this process gave up and stored as dead letters.',
      registers,
    });
  }

  static #of = new WeakMap<Registry, BusMetrics>();

  static of(registry: Registry): BusMetrics {
    const known = BusMetrics.#of.get(registry);
    if (known !== undefined) return known;
    const metrics = new BusMetrics(registry);
    BusMetrics.#of.set(registry, metrics);
    return metrics;
  }
}
