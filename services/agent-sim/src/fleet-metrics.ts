import { type Counter, MetricGroup, type Registry } from '@whoosh/lifecycle/telemetry';
import { type FleetFigures } from './fleet-figures.ts';
import { type SimMetrics } from './metrics.ts';

const STORE_SECONDS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 15];

type Counted = { readonly counter: Pick<Counter, 'inc'>; readonly of: (figures: FleetFigures) => number };

/**
 * Copies the counts of a fleet into metrics now and then. Counting 20,000 claims a second one by one would cost more than sending
 * them.
 */
export class FleetMetrics extends MetricGroup {
  readonly #common: SimMetrics;
  readonly #counted: readonly Counted[];
  readonly #reported: number[];
  readonly #waiting = this.gauge(
    'agent_sim_claims_waiting',
    'StatusClaims that are neither stored nor lost yet.',
  );
  readonly #storeSeconds = this.histogram(
    'agent_sim_claim_store_seconds',
    'From sending a StatusClaim until it is stored, for one claim in 64.',
    STORE_SECONDS,
  );

  constructor(common: SimMetrics, registry: Registry) {
    super(registry);
    this.#common = common;
    const sent = this.counter('agent_sim_claims_sent_total', 'StatusClaims sent to the stream.');
    const stored = this.counter(
      'agent_sim_claims_stored_total',
      'StatusClaims that the stream acknowledged.',
    );
    const held = this.counter('agent_sim_claims_held_total', 'StatusClaims skipped because of overload.');
    const silent = this.counter(
      'agent_sim_beats_silent_total',
      'Beats on which the workload sends no StatusClaim, summed over agents.',
    );
    const ways = ['honest', 'duplicate', 'late', 'lie'] as const;
    const results = ['completed', 'failed'] as const;
    this.#counted = [
      { counter: sent, of: (figures) => figures.sent },
      { counter: stored, of: (figures) => figures.stored },
      { counter: held, of: (figures) => figures.held },
      { counter: silent, of: (figures) => figures.silent },
      { counter: common.beats, of: (figures) => figures.beats },
      { counter: common.lost, of: (figures) => figures.lost },
      ...ways.map((way) => ({
        counter: { inc: (count: number) => common.claims.inc({ way }, count) } as Pick<Counter, 'inc'>,
        of: ({ claims }: FleetFigures) => claims[way],
      })),
      ...results.map((result) => ({
        counter: { inc: (count: number) => common.tasks.inc({ result }, count) } as Pick<Counter, 'inc'>,
        of: (figures: FleetFigures) => figures[result],
      })),
    ];
    this.#reported = this.#counted.map(() => 0);
  }

  stored(delayMs: number): void {
    this.#storeSeconds.observe(delayMs / 1_000);
  }

  update(figures: FleetFigures): void {
    this.#common.agents.set(figures.agents);
    this.#waiting.set(figures.waiting);
    for (const [at, { counter, of }] of this.#counted.entries()) {
      const count = of(figures);
      counter.inc(count - (this.#reported[at] ?? 0));
      this.#reported[at] = count;
    }
  }
}
