import { type ReplyOf, type RequestOf, usage } from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { type Instant, isoTime } from '@whoosh/stdx';
import { type Kysely, sql } from 'kysely';
import { IS_UNSERVED } from './ledger.ts';
import { IS_ESTIMATE } from './summary.ts';

const DAY_MS = 24 * 3_600_000;
/** A call is stored a moment after its time, and the clocks of replicas differ. */
const LATE_CALLS_MS = 10 * 60_000;
const NO_TASK = '00000000-0000-0000-0000-000000000000';

const dayOf = (at: Instant): string => isoTime(at).slice(0, 10);

/** One page of the costs of tasks on one day. Days without calls are skipped. */
export async function listTaskCosts(
  db: Kysely<DB>,
  { from }: RequestOf<typeof usage.listTaskCosts>,
  { now, historyMs }: { readonly now: Instant; readonly historyMs: number },
): Promise<ReplyOf<typeof usage.listTaskCosts>> {
  const firstCall = async (since: Instant, status?: string): Promise<Instant | undefined> => {
    const { at } = await db
      .selectFrom('model_calls')
      .select(({ fn }) => fn.min<Date | null>('reserved_at').as('at'))
      .where('reserved_at', '>=', new Date(since))
      .$if(status !== undefined, (query) => query.where('status', '=', status ?? ''))
      .executeTakeFirstOrThrow();
    return at?.getTime();
  };
  // This comes first: a call that is settled meanwhile is then in the items, or its day stays open.
  const openDay = dayOf(Math.min(now - LATE_CALLS_MS, (await firstCall(0, 'reserved')) ?? now));
  const day = from?.day ?? dayOf((await firstCall(0)) ?? now);
  const items = await readDay(db, Date.parse(day), from?.after_task ?? NO_TASK);
  const last = items.at(usage.TASK_COSTS_MAX - 1);
  const later = last === undefined ? await firstCall(Date.parse(day) + DAY_MS) : undefined;
  const nextDay = later === undefined ? null : { day: dayOf(later) };
  return {
    day,
    items,
    next: last === undefined ? nextDay : { day, after_task: last.task_id },
    open_day: openDay,
    kept_since: isoTime(Math.max(0, now - historyMs)),
  };
}

async function readDay(db: Kysely<DB>, start: Instant, afterTask: string) {
  const { rows } = await sql<{ task_id: string; agents: usage.AgentCost[] }>`
    select task_id, json_agg(json_build_object(
      'first_call_at', to_char(first_call_at at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"'),
      'profile', (select regexp_replace(profile_agent_id, '^profile:', '') from deployments where agent_id = spent.agent_id),
      'cost', cost, 'estimated_cost', estimated_cost) order by first_call_at) as agents
    from (
      select task_id, agent_id, min(reserved_at) as first_call_at, sum(cost) as cost,
        coalesce(sum(cost) filter (where ${IS_ESTIMATE}), 0) as estimated_cost
      from model_calls
      where reserved_at >= ${new Date(start)} and reserved_at < ${new Date(start + DAY_MS)}
        and task_id > ${afterTask} and status <> 'reserved' and not ${IS_UNSERVED}
      group by task_id, agent_id
    ) spent
    group by task_id order by task_id limit ${usage.TASK_COSTS_MAX}`.execute(db);
  return rows;
}
