import { Gauge, MetricGroup, type Registry } from '@whoosh/lifecycle/telemetry';

const SECONDS_BUCKETS = [0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5];
/** Every other outcome of the inbox counts as `failed`. */
const OUTCOMES: Readonly<Record<string, string>> = { done: 'handled', paused: 'away', dead_letter: 'dead' };

/** The metrics of the inbox under the names that dashboards for an earlier release query. */
export class DeprecatedMetrics extends MetricGroup {
  readonly #consumed = this.counter('bus_consumed_total', 'Deprecated. Use inbox_handled_total.', [
    'consumer',
    'outcome',
  ]);
  readonly #seconds = this.histogram(
    'bus_consume_duration_seconds',
    'Deprecated. Use inbox_handle_duration_seconds.',
    SECONDS_BUCKETS,
    ['consumer'],
  );

  constructor(registry: Registry, { open, paused }: Record<'open' | 'paused', Gauge<'consumer'>>) {
    super(registry);
    const registers = [registry];
    const pendingCopy: Gauge<'consumer'> = new Gauge({
      name: 'bus_consumer_pending',
      help: 'Deprecated. Use inbox_open_messages.',
      labelNames: ['consumer'],
      registers,
      collect: () => copy(open, pendingCopy),
    });
    const pausedCopy: Gauge<'consumer'> = new Gauge({
      name: 'bus_consumer_paused',
      help: 'Deprecated. Use inbox_consumer_paused.',
      labelNames: ['consumer'],
      registers,
      collect: () => copy(paused, pausedCopy),
    });
  }

  handled(consumer: string, outcome: string, seconds: number): void {
    this.#consumed.inc({ consumer, outcome: OUTCOMES[outcome] ?? 'failed' });
    this.#seconds.observe({ consumer }, seconds);
  }
}

async function copy(from: Gauge<'consumer'>, to: Gauge<'consumer'>): Promise<void> {
  for (const { labels, value } of (await from.get()).values)
    to.set({ consumer: labels.consumer ?? '' }, value);
}
