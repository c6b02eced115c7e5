import { usage } from '@whoosh/contracts';
import { Counter, type Registry } from '@whoosh/lifecycle/telemetry';
import { toUsd } from './domain/budgets.ts';
import { type Spent } from './ledger.ts';

const KINDS = ['input', 'cache_read', 'cache_write', 'output'] as const;

/** The cost of model calls, as the budgets count it. */
export class UsageMetrics {
  readonly #cost: Counter<'provider'>;
  readonly #tokens: Counter<'provider' | 'kind'>;

  constructor(registry: Registry) {
    const registers = [registry];
    this.#cost = new Counter({
      name: 'whoosh_model_cost_usd_total',
      help: 'Cost of model calls in US dollars, as the budgets count it.',
      labelNames: ['provider'],
      registers,
    });
    this.#tokens = new Counter({
      name: 'whoosh_model_tokens_total',
      help: 'Tokens of model calls: input, cache_read, cache_write, output.',
      labelNames: ['provider', 'kind'],
      registers,
    });
    for (const provider of usage.MODEL_PROVIDERS) {
      this.#cost.inc({ provider }, 0);
      for (const kind of KINDS) this.#tokens.inc({ provider, kind }, 0);
    }
  }

  add({ provider, cost, tokens }: Spent): void {
    this.#cost.inc({ provider }, toUsd(cost));
    if (tokens === undefined) return;
    for (const kind of KINDS) this.#tokens.inc({ provider, kind }, tokens[kind]);
  }
}
