import { type Bus } from '@whoosh/bus';
import { CallError, usage } from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { pause, supervise } from '@whoosh/lifecycle';
import { RETENTION_DEFAULT, type Retention } from '@whoosh/outbox';
import { type Clock } from '@whoosh/stdx';
import { type Log, type Registry } from '@whoosh/telemetry';
import { type Kysely } from 'kysely';
import { toUsd } from './domain/budgets.ts';
import { costOf, priceOf } from './domain/prices.ts';
import { UsageLedger } from './ledger.ts';
import { UsageMetrics } from './metrics.ts';
import { type UsageSettings } from './settings.ts';
import { readSummary } from './summary.ts';

/** A reservation that nobody settled counts in full after this time. No relayed call lasts longer than an hour. */
const RESERVATION_VALID_MS = 65 * 60_000;
const EXPIRY_INTERVAL_MS = 60_000;

export interface UsageOptions {
  readonly bus: Bus;
  readonly db: Kysely<DB>;
  readonly clock: Clock;
  readonly log: Log;
  readonly registry: Registry;
  readonly usage: UsageSettings;
  readonly retention?: Retention | undefined;
}

/** Serves the budgets of model calls. */
export function startUsage({
  bus,
  db,
  clock,
  log,
  registry,
  usage: settings,
  retention,
}: UsageOptions): AsyncDisposable {
  const { limits, prices } = settings;
  const metrics = new UsageMetrics(registry);
  const ledger = new UsageLedger(db, limits, (spent) => metrics.add(spent));

  bus.serve(usage.reserveUsage, async ({ task_id: taskId, tokens, ...call }, { principal }) => {
    if (principal?.kind !== 'agent') throw new CallError('permission_denied', 'Only agents call models.');
    const cost = costOf(priceOf(prices, call.provider, call.model), tokens);
    const isNew = await ledger.reserve({ ...call, taskId, agentId: principal.id, cost }, clock.now());
    return { reserved_usd: toUsd(cost), is_repeated: !isNew };
  });
  bus.serve(usage.settleUsage, async ({ id, tokens }) => {
    const price = ({ provider, model }: { provider: usage.ModelProvider; model: string }) =>
      costOf(priceOf(prices, provider, model), tokens);
    return { cost_usd: toUsd(await ledger.settle(id, price, tokens, clock.now())) };
  });
  bus.serve(usage.usageSummary, async (filter) => readSummary(db, limits, filter, clock.now()));

  const { historyMs } = retention ?? RETENTION_DEFAULT;
  return supervise(
    'model budgets',
    async (signal) => {
      while (!signal.aborted) {
        const now = clock.now();
        let count = 0;
        while ((await ledger.expire(now - RESERVATION_VALID_MS, now)) > 0) count += 1;
        if (count > 0) log.warn({ count }, 'model calls never settled, counted as reserved');
        await ledger.deleteBefore(now - historyMs, now);
        await pause(EXPIRY_INTERVAL_MS, signal);
      }
    },
    { log },
  );
}
