import { CallError, type usage } from '@whoosh/contracts';
import { type DB, transaction } from '@whoosh/db';
import { type Instant } from '@whoosh/stdx';
import { type Kysely, sql, type Transaction } from 'kysely';
import { toDate } from '../time/convert.ts';
import { type Budget, type BudgetLimits, budgetsOf, exhaustedText } from './domain/budgets.ts';
import { type CalledModel, type Charge } from './domain/prices.ts';

/** After the last call. An issue can wait for months until somebody asks for a change. */
const BUDGETS_KEPT_MS = 366 * 24 * 3_600_000;

/**
 * A call that the provider did not serve is no call. Its row stays this long, so that its id is recognised when it is repeated.
 * That is longer than any relayed call lasts.
 */
const UNSERVED_KEPT_MS = 2 * 3_600_000;

/** The index `idx_model_calls_unserved` has the same condition. */
export const IS_UNSERVED = sql<boolean>`(status = 'settled' and cost + input_tokens + cache_read_tokens + cache_write_tokens + output_tokens = 0)`;

/** Its cost is estimated from the request. */
export interface NewCall extends CalledModel, Charge {
  readonly id: string;
  readonly agentId: string;
  readonly taskId: string;
  readonly repository: string | null;
  readonly briefId?: string | undefined;
  readonly planNumber?: number | undefined;
  readonly upkeepAttempt?: number | undefined;
}

export interface Settlement {
  readonly tokens: usage.TokenCounts;
  readonly hasEstimatedTokens: boolean;
  readonly charge: (call: CalledModel, reservedAt: Instant) => Omit<Charge, 'isFree'>;
}

/** What one model call has cost, in millionths of a US dollar. Without tokens, nobody reported them. */
export interface Spent {
  readonly provider: string;
  readonly cost: number;
  readonly tokens?: usage.TokenCounts;
}

/**
 * The model calls and the budgets. A reservation changes all budgets of its call or none. So calls that run at once cannot
 * use the same money.
 */
export class UsageLedger {
  readonly #db: Kysely<DB>;
  readonly #limits: () => BudgetLimits;
  readonly #onSpent: (spent: Spent) => void;

  constructor(db: Kysely<DB>, limits: () => BudgetLimits, onSpent: (spent: Spent) => void = () => undefined) {
    this.#db = db;
    this.#limits = limits;
    this.#onSpent = onSpent;
  }

  /** Returns false if the call was reserved before. Throws `budget_exhausted` when a budget has too little left. Only a limit of 0 stops a free call. */
  async reserve(call: NewCall, at: Instant): Promise<boolean> {
    try {
      return await this.#reserve(call, at);
    } catch (error) {
      if (error instanceof CallError && error.details?.['scope'] === 'project') await this.#refuse(call, at);
      throw error;
    }
  }

  /** A budget refuses calls before its last cent is spent. The monitor must know this, so that it starts no further step. */
  async #refuse({ briefId = '', cost }: NewCall, at: Instant): Promise<void> {
    await this.#db
      .insertInto('model_budgets')
      .values({ scope: 'project', name: briefId, refused: cost, updated_at: toDate(at) })
      .onConflict((conflict) => conflict.columns(['scope', 'name']).doUpdateSet({ refused: cost }))
      .execute();
  }

  async #reserve(call: NewCall, at: Instant): Promise<boolean> {
    return transaction(this.#db, async (trx) => {
      const inserted = await trx
        .insertInto('model_calls')
        .values({
          id: call.id,
          agent_id: call.agentId,
          task_id: call.taskId,
          repository: call.repository,
          repository_id: sql<string | null>`(
            select repository_id from deployments where task_id = ${call.taskId} and repository_id is not null
            union all select repository_id from assignments where task_id = ${call.taskId} and repository_id is not null limit 1
          )`,
          brief_id: call.briefId ?? null,
          plan_number: call.planNumber ?? null,
          upkeep_attempt: call.upkeepAttempt ?? null,
          provider: call.provider,
          model: call.model,
          endpoint: call.endpoint?.name ?? null,
          endpoint_url: call.endpoint?.url ?? null,
          has_unknown_price: call.hasUnknownPrice,
          status: 'reserved',
          reserved_cost: call.cost,
          reserved_at: toDate(at),
        })
        .onConflict((conflict) => conflict.column('id').doNothing())
        .returning('id')
        .executeTakeFirst();
      if (inserted === undefined) return false;
      const budgets = budgetsOf(call, at);
      await trx
        .insertInto('model_budgets')
        .values(budgets.map(({ scope, name }) => ({ scope, name, updated_at: toDate(at) })))
        .onConflict((conflict) => conflict.columns(['scope', 'name']).doNothing())
        .execute();
      for (const budget of budgets) await this.#reserveIn(trx, budget, call, at);
      return true;
    });
  }

  async #reserveIn(
    trx: Transaction<DB>,
    { scope, name }: Budget,
    { cost, isFree }: Charge,
    at: Instant,
  ): Promise<void> {
    const limit = this.#limits()[scope];
    const reserved =
      limit === 0
        ? undefined
        : await trx
            .updateTable('model_budgets')
            .set({ reserved: sql`reserved + ${cost}`, updated_at: toDate(at) })
            .where('scope', '=', scope)
            .where('name', '=', name)
            .$if(limit !== undefined && !isFree, (query) =>
              query.where(sql`spent + reserved + ${cost}`, '<=', limit),
            )
            .returning('name')
            .executeTakeFirst();
    // The error rolls back the reservations in the budgets before this one.
    if (reserved === undefined)
      throw new CallError('budget_exhausted', exhaustedText(scope, limit ?? 0), { details: { scope } });
  }

  /** Replaces the reservation with the cost. Returns the stored cost, because only the first time counts. */
  async settle(id: string, { tokens, hasEstimatedTokens, charge }: Settlement, at: Instant): Promise<number> {
    let provider: string | undefined;
    const stored = await transaction(this.#db, async (trx) => {
      provider = undefined;
      const call = await trx
        .selectFrom('model_calls')
        .selectAll()
        .where('id', '=', id)
        .forUpdate()
        .executeTakeFirst();
      if (call === undefined) throw new CallError('not_found', `No model call has the id ${id}.`);
      if (call.status !== 'reserved') return Number(call.cost);
      const { model, endpoint: name, endpoint_url: url } = call;
      const endpoint = name === null ? undefined : { name, url: url ?? undefined };
      const called = { provider: call.provider as usage.ModelProvider, model, endpoint };
      const { cost, hasUnknownPrice } = charge(called, call.reserved_at.getTime());
      await trx
        .updateTable('model_calls')
        .set({
          status: 'settled',
          cost,
          has_unknown_price: hasUnknownPrice,
          has_estimated_tokens: hasEstimatedTokens,
          input_tokens: tokens.input,
          cache_read_tokens: tokens.cache_read,
          cache_write_tokens: tokens.cache_write,
          output_tokens: tokens.output,
          settled_at: toDate(at),
        })
        .where('id', '=', id)
        .execute();
      await spend(trx, call, cost, at);
      ({ provider } = call);
      return cost;
    });
    if (provider !== undefined) this.#onSpent({ provider, cost: stored, tokens });
    return stored;
  }

  /** Counts reservations in full that are older than `before`, so no call is free when a gateway crashes. Returns their number. */
  async expire(before: Instant, at: Instant): Promise<number> {
    const expired = await transaction(this.#db, async (trx) => {
      const calls = await trx
        .updateTable('model_calls')
        .set({
          status: 'expired',
          cost: sql`reserved_cost`,
          has_estimated_tokens: true,
          settled_at: toDate(at),
        })
        .where('id', 'in', (query) =>
          query
            .selectFrom('model_calls')
            .select('id')
            .where('status', '=', 'reserved')
            .where('reserved_at', '<', toDate(before))
            .limit(1)
            .forUpdate()
            .skipLocked(),
        )
        .returningAll()
        .execute();
      for (const call of calls) await spend(trx, call, Number(call.cost), at);
      return calls;
    });
    for (const { provider, cost } of expired) this.#onSpent({ provider, cost: Number(cost) });
    return expired.length;
  }

  /** Deletes the calls from before this time. Their budgets stay longer: without them, a task or a month would begin at zero again. */
  async deleteBefore(before: Instant, now: Instant): Promise<void> {
    await this.#db
      .deleteFrom('model_calls')
      .where('reserved_at', '<', toDate(before))
      .where('status', '<>', 'reserved')
      .execute();
    await this.#db
      .deleteFrom('model_calls')
      .where(IS_UNSERVED)
      .where('reserved_at', '<', toDate(now - UNSERVED_KEPT_MS))
      .execute();
    await this.#db
      .deleteFrom('model_budgets')
      .where('updated_at', '<', toDate(Math.min(before, now - BUDGETS_KEPT_MS)))
      .execute();
  }
}

interface ReservedCall {
  readonly task_id: string;
  readonly repository: string | null;
  readonly brief_id: string | null;
  readonly plan_number: number | null;
  readonly upkeep_attempt: number | null;
  readonly reserved_cost: string;
  readonly reserved_at: Date;
}

async function spend(trx: Transaction<DB>, call: ReservedCall, cost: number, at: Instant): Promise<void> {
  const subject = {
    taskId: call.task_id,
    repository: call.repository,
    briefId: call.brief_id,
    planNumber: call.plan_number,
    upkeepAttempt: call.upkeep_attempt,
  };
  for (const { scope, name } of budgetsOf(subject, call.reserved_at.getTime())) {
    await trx
      .updateTable('model_budgets')
      .set({
        spent: sql`spent + ${cost}`,
        reserved: sql`reserved - ${call.reserved_cost}`,
        updated_at: toDate(at),
      })
      .where('scope', '=', scope)
      .where('name', '=', name)
      .execute();
  }
}
