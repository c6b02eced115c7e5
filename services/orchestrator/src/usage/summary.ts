import { LIST_ITEMS_MAX, type ReplyOf, type RequestOf, usage } from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { type Instant } from '@whoosh/stdx';
import { type Kysely, type RawBuilder, sql } from 'kysely';
import { type BudgetLimits, budgetsOf, toUsd } from './domain/budgets.ts';
import { priceAdvice } from './domain/price-overrides.ts';
import { IS_UNSERVED } from './ledger.ts';

type Filter = RequestOf<typeof usage.usageSummary>;
type Summary = ReplyOf<typeof usage.usageSummary>;

const DAY = sql<string>`to_char(reserved_at at time zone 'UTC', 'YYYY-MM-DD')`;

const ENDPOINT = sql<string>`coalesce(endpoint, provider)`;
/** An older orchestrator lets reservations expire without a mark. */
const IS_ESTIMATE = sql`has_unknown_price or has_estimated_tokens or status = 'expired'`;

const GROUPS: Readonly<Record<Filter['by'], RawBuilder<string>>> = {
  model: sql`provider || '/' || model`,
  task: sql`task_id::text`,
  repository: sql`coalesce(repository, '')`,
  day: DAY,
};

/** Reads what finished model calls cost, and the present budgets. */
export async function readSummary(
  db: Kysely<DB>,
  limits: BudgetLimits,
  filter: Filter,
  now: Instant,
): Promise<Summary> {
  const { task_id: taskId, repository, day, by } = filter;
  const calls = db
    .selectFrom('model_calls')
    .where('status', '<>', 'reserved')
    .where((call) => call.not(IS_UNSERVED))
    .$if(taskId !== undefined, (query) => query.where('task_id', '=', taskId ?? ''))
    .$if(repository !== undefined, (query) => query.where('repository', '=', repository ?? ''))
    .$if(day !== undefined, (query) => query.where(DAY, '=', day ?? ''))
    .select([
      sql<string>`count(*)`.as('calls'),
      sql<string>`coalesce(sum(cost), 0)`.as('cost'),
      sql<string>`count(*) filter (where ${IS_ESTIMATE})`.as('estimated_calls'),
      sql<string>`coalesce(sum(cost) filter (where ${IS_ESTIMATE}), 0)`.as('estimated_cost'),
      sql<string>`coalesce(sum(input_tokens), 0)`.as('input'),
      sql<string>`coalesce(sum(cache_read_tokens), 0)`.as('cache_read'),
      sql<string>`coalesce(sum(cache_write_tokens), 0)`.as('cache_write'),
      sql<string>`coalesce(sum(output_tokens), 0)`.as('output'),
    ]);
  const [all, groups, unknown, budgets] = await Promise.all([
    calls.executeTakeFirstOrThrow(),
    calls
      .select(GROUPS[by].as('name'))
      .groupBy(GROUPS[by])
      .orderBy('cost', 'desc')
      .orderBy('name')
      .limit(LIST_ITEMS_MAX)
      .execute(),
    calls
      .select([ENDPOINT.as('server'), 'model'])
      .where('has_unknown_price', '=', true)
      .groupBy([ENDPOINT, 'model'])
      .orderBy('cost', 'desc')
      .orderBy('model')
      .limit(usage.UNKNOWN_PRICES_MAX)
      .execute(),
    readBudgets(db, limits, filter, now),
  ]);
  return {
    ...usageView(all),
    items: groups.map((row) => ({ name: row.name, ...usageView(row) })),
    unknown_prices: unknown.map(({ server: endpoint, model, ...row }) => ({
      endpoint,
      model,
      calls: Number(row.calls),
      cost_usd: toUsd(row.cost),
      fix: `${priceAdvice(endpoint, model)}. Calls that are booked already stay estimates`,
    })),
    budgets,
  };
}

type Row = Readonly<
  Record<'calls' | 'cost' | 'estimated_calls' | 'estimated_cost' | keyof usage.TokenCounts, string>
>;

function usageView({ calls, cost, input, cache_read, cache_write, output, ...row }: Row) {
  return {
    calls: Number(calls),
    cost_usd: toUsd(cost),
    estimated_calls: Number(row.estimated_calls),
    estimated_usd: toUsd(row.estimated_cost),
    tokens: {
      input: Number(input),
      cache_read: Number(cache_read),
      cache_write: Number(cache_write),
      output: Number(output),
    },
  };
}

async function readBudgets(
  db: Kysely<DB>,
  limits: BudgetLimits,
  { task_id: taskId, repository }: Filter,
  now: Instant,
): Promise<usage.BudgetView[]> {
  const budgets = budgetsOf({ taskId, repository }, now);
  const rows = await db
    .selectFrom('model_budgets')
    .select(['scope', 'name', 'spent', 'reserved'])
    .where((row) => row.or(budgets.map(({ scope, name }) => row.and({ scope, name }))))
    .execute();
  return budgets.map(({ scope, name, period }) => {
    const row = rows.find((one) => one.scope === scope && one.name === name);
    const limit = limits[scope];
    return {
      scope,
      period,
      spent_usd: toUsd(row?.spent ?? 0),
      reserved_usd: toUsd(row?.reserved ?? 0),
      limit_usd: limit === undefined ? null : toUsd(limit),
    };
  });
}
