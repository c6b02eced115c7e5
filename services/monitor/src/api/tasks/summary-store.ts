import { taskSummary as contract } from '@whoosh/contracts';
import { type Connection } from '@whoosh/db';
import { sql } from 'kysely';

/** Counts by the stored state, as the filter of the list of tasks does. One statement reads all, so the names agree with the counts. */
export async function readSummary(db: Connection): Promise<contract.TaskSummary> {
  const newest = (state: contract.CountedState, limit: number) => sql`(
    select coalesce(json_agg(named order by id desc), '[]') from (
      select id, coalesce(left(repository || '#' || number, ${contract.NAME_CHARACTERS_MAX}), id::text) as name
      from tasks where state = ${state} order by id desc limit ${limit}
    ) as named
  ) as ${sql.ref(state)}`;
  const { rows } = await sql`select
    (
      select coalesce(json_object_agg(state, total), '{}') from (
        select state, count(*) as total from tasks where state in (${sql.join(contract.COUNTED_STATES)}) group by state
      ) as counted
    ) as counts,
    ${newest('working', contract.WORKING_NAMED_MAX)},
    ${newest('needs_you', contract.PROBLEMS_NAMED_MAX)},
    ${newest('failed', contract.PROBLEMS_NAMED_MAX)}`.execute(db);
  return contract.TaskSummary.parse(rows[0]);
}

export async function countByState(
  db: Connection,
  states: readonly string[],
): Promise<Map<string | null, number>> {
  const rows = await db
    .selectFrom('tasks')
    .select(({ fn }) => ['state', fn.countAll().as('total')])
    .where('state', 'in', states)
    .groupBy('state')
    .execute();
  return new Map(rows.map(({ state, total }) => [state, Number(total)]));
}
