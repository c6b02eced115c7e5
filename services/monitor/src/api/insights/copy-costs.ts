/**
 * Keeps the cost of each attempt in `attempt_costs`. The orchestrator deletes old model calls, and knows neither attempts nor their end.
 * Each page has the whole sums of its tasks on one day, so any number of replicas can copy it any number of times.
 */
import { type ReplyOf, type RequestOf, usage } from '@whoosh/contracts';
import { type Connection } from '@whoosh/db';
import { sql } from 'kysely';
import { type Service } from '../../base/service.ts';

type Page = ReplyOf<typeof usage.listTaskCosts>;

type Deps = Pick<Service, 'db' | 'bus' | 'stopping'>;

/** Returns how many rows have changed. */
export async function copyCosts({ db, bus, stopping }: Deps): Promise<number> {
  const cursor = await db
    .selectFrom('attempt_costs_cursor')
    .select(['complete_since', sql<string>`next_day::text`.as('day')])
    .executeTakeFirst();
  let from: RequestOf<typeof usage.listTaskCosts>['from'] | null = cursor && { day: cursor.day };
  let [first, changed, stored] = [undefined as Page | undefined, 0, cursor?.day];
  while (from !== null) {
    stopping.throwIfAborted();
    const page: Page = await bus.call(usage.listTaskCosts, from ? { from } : {});
    first ??= page;
    const completeSince = cursor?.complete_since ?? new Date(first.kept_since);
    changed += await savePage(db, page, completeSince);
    from = page.next;
    // A call of an open day can be settled after its page was read.
    const day = from !== null && from.day < first.open_day ? from.day : first.open_day;
    if (day !== stored)
      await db
        .insertInto('attempt_costs_cursor')
        .values({ complete_since: completeSince, next_day: day })
        .onConflict((conflict) => conflict.column('only_row').doUpdateSet({ next_day: day }))
        .execute();
    stored = day;
  }
  return changed;
}

/** The calls of an agent belong to the attempt during which it made its first one. */
async function savePage(db: Connection, { day, items }: Page, completeSince: Date): Promise<number> {
  if (items.length === 0) return 0;
  const agents = items.flatMap(({ task_id, agents: all }) => all.map((agent) => ({ task_id, ...agent })));
  const { numAffectedRows = 0n } = await sql`
    insert into attempt_costs as stored (task_id, attempt, day, repository_id, profile, cost, estimated_cost, parts)
    select tasks.id, work.attempt, ${day}::date, tasks.repository_id,
      (array_agg(profile order by first_call_at))[1], sum(cost), sum(estimated_cost),
      jsonb_agg(jsonb_build_object('profile', profile, 'cost', cost, 'estimated_cost', estimated_cost))
    from json_to_recordset(${JSON.stringify(agents)}::json)
      as spent (task_id uuid, first_call_at timestamptz, profile text, cost bigint, estimated_cost bigint)
    join tasks on tasks.id = spent.task_id and tasks.repository_id is not null
    cross join lateral (
      select attempt, created_at from task_attempts where task_id = tasks.id
      order by case when created_at <= first_call_at then -attempt else attempt end limit 1
    ) work
    where work.created_at >= ${completeSince}
    group by tasks.id, work.attempt order by tasks.id, work.attempt
    on conflict (task_id, attempt, day) do update
      set cost = excluded.cost, estimated_cost = excluded.estimated_cost, parts = excluded.parts
      where excluded.cost > stored.cost`.execute(db);
  return Number(numAffectedRows);
}
