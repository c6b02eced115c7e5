import { LIST_ITEMS_MAX, type ReplyOf, type RequestOf, type upkeep, usage } from '@whoosh/contracts';
import { type DB, isInRepositories } from '@whoosh/db';
import { type Instant, isoTime } from '@whoosh/stdx';
import { type Kysely, type RawBuilder, sql } from 'kysely';
import { type BudgetLimits, toUsd, type Budget } from './domain/budgets.ts';
import { priceAdvice } from './domain/price-overrides.ts';
import { IS_UNSERVED } from './ledger.ts';
import { visibleBudgets, NO_OWNERS, type Owners } from './visible-budgets.ts';

type Filter = RequestOf<typeof usage.usageSummary>;
type Summary = ReplyOf<typeof usage.usageSummary>;

const DAY_MS = 24 * 3_600_000;
const DAY = sql<string>`to_char(reserved_at at time zone 'UTC', 'YYYY-MM-DD')`;

const ENDPOINT = sql<string>`coalesce(endpoint, provider)`;
/** An older orchestrator lets reservations expire without a mark. */
export const IS_ESTIMATE = sql`has_unknown_price or has_estimated_tokens or status = 'expired'`;

const GROUPS: Readonly<Record<Filter['by'], RawBuilder<string>>> = {
  model: sql`provider || '/' || model`,
  task: sql`task_id::text`,
  repository: sql`coalesce(repository, '')`,
  day: DAY,
  // An agent that WHOOSH has not started has no profile.
  profile: sql`coalesce(
    (select regexp_replace(profile_agent_id, '^profile:', '') from deployments where agent_id = model_calls.agent_id), agent_id)`,
};

/** Reads what finished model calls cost, and the present budgets. */
export async function readSummary(
  db: Kysely<DB>,
  limits: BudgetLimits,
  filter: Filter,
  now: Instant,
  owners: Owners = NO_OWNERS,
): Promise<Summary> {
  const { task_id: taskId, brief_id: briefId, repository, day, by } = filter;
  const calls = db
    .selectFrom('model_calls')
    .where('status', '<>', 'reserved')
    .where((call) => call.not(IS_UNSERVED))
    // The filter uses the id and not the stored name, because another repository can get it after a rename.
    .where(isInRepositories('model_calls.repository_id', filter.repository_ids))
    .$if(taskId !== undefined, (query) => query.where('task_id', '=', taskId ?? ''))
    // The calls of a council under an earlier release name no brief.
    .$if(briefId !== undefined, (query) => query.where(sql<boolean>`${briefId} in (brief_id, task_id)`))
    .$if(repository !== undefined, (query) => query.where('repository', '=', repository ?? ''))
    .$if(day !== undefined, (query) => query.where(isOnDay(day ?? '')))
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
      .groupBy(sql`name`)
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
    visibleBudgets(db, owners, filter, now).then((visible) => readBudgets(db, limits, visible)),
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
    ...budgets,
  };
}

/** A range, so that the index serves it. */
function isOnDay(day: string): RawBuilder<boolean> {
  const start = Date.parse(day);
  if (Number.isNaN(start)) return sql`false`;
  return sql`(reserved_at >= ${new Date(start)} and reserved_at < ${new Date(start + DAY_MS)} and ${DAY} = ${day})`;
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
  budgets: readonly Budget[],
): Promise<Pick<Summary, 'budgets' | 'project_budget'>> {
  if (budgets.length === 0) return { budgets: [] };
  const rows = await db
    .selectFrom('model_budgets')
    .select(['scope', 'name', 'spent', 'reserved', 'refused'])
    .where((row) => row.or(budgets.map(({ scope, name }) => row.and({ scope, name }))))
    .execute();
  const views: usage.BudgetView[] = [];
  let project: usage.ProjectBudget | undefined;
  for (const { scope, name, period } of budgets) {
    const {
      spent = 0,
      reserved = 0,
      refused = 0,
    } = rows.find((row) => row.scope === scope && row.name === name) ?? {};
    const limit = limits[scope];
    const amounts = {
      spent_usd: toUsd(spent),
      reserved_usd: toUsd(reserved),
      limit_usd: limit === undefined ? null : toUsd(limit),
    };
    const needed = Number(spent) + Number(reserved) + Math.max(1, Number(refused));
    // Released clients know no scope `project`.
    if (scope === 'project') project = { ...amounts, is_used_up: needed > (limit ?? Infinity) };
    else if (scope !== 'upkeep') views.push({ scope, period, ...amounts });
  }
  return { budgets: views, ...(project && { project_budget: project }) };
}

export async function readUpkeepBudget(
  db: Kysely<DB>,
  { upkeep: limit }: BudgetLimits,
  now: Instant,
): Promise<NonNullable<upkeep.Overview['budget']>> {
  const row = await db
    .selectFrom('model_budgets')
    .select('spent')
    .where('scope', '=', 'upkeep')
    .where('name', '=', isoTime(now).slice(0, 7))
    .executeTakeFirst();
  return { spent_usd: toUsd(row?.spent ?? 0), limit_usd: limit === undefined ? null : toUsd(limit) };
}
