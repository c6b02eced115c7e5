/** The one query behind the REST API and the metrics. */
import { insights, type RequestOf } from '@whoosh/contracts';
import { GOALS } from '@whoosh/contracts/work-kinds';
import { type Connection, isInRepositories, readSnapshot } from '@whoosh/db';
import { type RawBuilder, sql } from 'kysely';
import { opensNoPullRequest } from '../../tasks/domain/request.ts';
import { arrangeInsights, type Period, rankGroups, type SumRow } from './domain/figures.ts';
import { DAY_MS } from './period.ts';

type Filter = Pick<
  RequestOf<typeof insights.getInsights>,
  'by' | 'repository_id' | 'repository_ids' | 'profile' | 'work'
>;
export type StoredInsights = Omit<insights.Insights, 'is_current'>;

/** The median is a subquery: as an aggregate, it would make PostgreSQL sort all rows for each kind of group. */
const SUMS = sql`
  count(*) filter (where state = 'merged')::int as merged,
  count(*) filter (where state = 'closed')::int as closed,
  count(*) filter (where state = 'merged' and not is_changed)::int as unchanged,
  count(*) filter (where state = 'merged' and is_changed)::int as changed,
  count(*) filter (where state = 'merged' and has_requested_changes)::int as requested,
  count(seconds)::int as timed,
  (select percentile_cont(0.5) within group (order by one) from unnest(array_agg(seconds)) one) as seconds,
  count(cost) filter (where state = 'merged')::int as priced,
  coalesce(sum(cost) filter (where state in ('merged', 'closed', 'failed', 'part')), 0) as cost,
  coalesce(sum(cost) filter (where state in ('closed', 'failed')), 0) as unmerged,
  coalesce(sum(estimated_cost) filter (where state in ('merged', 'closed', 'failed', 'part')), 0) as estimated,
  coalesce(sum(cost) filter (where state = 'unfinished'), 0) as unfinished,
  coalesce(sum(cost) filter (where state = 'other'), 0) as other,
  count(*) filter (where state = 'takeover')::int as takeovers`;

/** What `opensNoPullRequest` reads of an attempt, as a text such as "change answered" or "fix pushed". */
const DELIVERY = sql`concat_ws(' ', work.request ->> 'goal', case when work.result ->> 'is_answer' = 'true' then 'answered' end,
  case when work.head is not null then 'pushed' end, case when work.pull_request is not null then 'opened' end)`;

/** Asks `opensNoPullRequest` about every value of `DELIVERY`, so that the query needs no copy of the rule. */
function deliveriesWithoutPullRequest(): string[] {
  const found = [];
  for (const goal of [undefined, ...GOALS])
    for (const result of [null, { is_answer: true }])
      for (const head of [null, 'pushed'])
        for (const pullRequest of [null, {}])
          if (opensNoPullRequest({ goal, result, head, pullRequest }))
            found.push([goal, result && 'answered', head, pullRequest && 'opened'].filter(Boolean).join(' '));
  return found;
}

/** What an attempt is whose pull request has no outcome. */
const STATE_WITHOUT_OUTCOME = sql`case
  when work.branch is null or ${DELIVERY} = any(${deliveriesWithoutPullRequest()}::text[]) then 'other'
  when work.pull_request is not null or (work.attempt = tasks.attempt and (
    tasks.state in ('waiting', 'working') or tasks.state_reason in ('question', 'stuck')
  )) then 'unfinished'
  else 'failed' end`;

/** What the planning of a project is, and a step whose project has no ended result. */
const STATE_IN_PROJECT = sql`case
  when step.task_id = step.brief_id or briefs.project_branch ->> 'state' = 'merged' then 'other'
  when briefs.ended_at is null then 'unfinished'
  else 'failed' end`;

const PULL_FACTS = sql`pull.task_id, pull.attempt, pull.repository_id, pull.profile, (pull.ended_at at time zone 'UTC')::date as day,
  pull.state, pull.is_changed, pull.has_requested_changes,
  case when pull.state = 'merged' and pull.opened_at is not null
    then greatest(0, date_part('epoch', pull.ended_at - pull.opened_at)) end as seconds,
  sum(cost::float8) as cost, sum(estimated_cost::float8) as estimated_cost`;

export function readInsights(db: Connection, period: Period, filter: Filter): Promise<StoredInsights> {
  return readSnapshot(db, async (trx) => {
    // Compiling takes longer than these queries, and a sort on disk too.
    await sql`select set_config('jit', 'off', true), set_config('work_mem', '32MB', true)`.execute(trx);
    const { rows: sums } = await sql<SumRow>`
      select sums.*, coalesce(repositories.full_name, key) as name from (
        select case when grouping(repository_id) = 0 then 'repository' when grouping(profile) = 0 then 'profile' end as by,
          coalesce(repository_id::text, profile) as key, repository_id, part, ${SUMS}
        from ${facts(period, filter)} group by grouping sets ((), (part), (repository_id), (profile))
      ) sums left join repositories on repositories.id = sums.repository_id`.execute(trx);
    const { by } = filter;
    const series = by === undefined ? [] : await readSeries(trx, period, { ...filter, by }, sums);
    const { undated } = await trx
      .selectFrom('pull_outcomes')
      .select(sql<number>`count(*)::int`.as('undated'))
      .where('ended_at', 'is', null)
      .where(matches(filter))
      .executeTakeFirstOrThrow();
    return { ...arrangeInsights(period, [...sums, ...series], by), undated };
  });
}

async function readSeries(
  db: Connection,
  period: Period,
  { by, ...filter }: Filter & { readonly by: insights.Grouping },
  sums: readonly SumRow[],
): Promise<SumRow[]> {
  const largest = rankGroups(sums, by).slice(0, insights.GROUPS_WITH_SERIES_MAX);
  const keys = largest.map(({ key }) => key ?? '');
  const column = sql.ref(by === 'repository' ? 'repository_id' : 'profile');
  const isWanted =
    by === 'repository' ? isInRepositories('repository_id', keys) : sql`coalesce(profile, '') = any(${keys})`;
  const { rows } = await sql<SumRow>`
    select ${by}::text as by, ${column}::text as key, null as name, part, ${SUMS}
    from ${facts(period, filter)} where ${isWanted} group by ${column}, part`.execute(db);
  return rows;
}

function matches({ repository_id: id, repository_ids: ids, profile, work }: Filter): RawBuilder<boolean> {
  const isProfile = profile === undefined ? sql`true` : sql`profile = ${profile}`;
  const isRepository = isInRepositories('repository_id', id === undefined ? undefined : [id]);
  const isUpkeep = sql`(task_id, attempt) in (select task_id, attempt from task_attempts where request -> 'upkeep' is not null)`;
  const isWork = { all: sql`true`, upkeep: isUpkeep, requested: sql`not ${isUpkeep}` }[work ?? 'all'];
  return sql`${isInRepositories('repository_id', ids)} and ${isRepository} and ${isProfile} and ${isWork}`;
}

/**
 * The work of the period, and its takeovers. After a takeover, two further rows move the cost of each agent from the author to its own
 * profile. Their states count as cost, and as no pull request.
 */
function facts(period: Period, filter: Filter): RawBuilder<unknown> {
  const { from, to, parts } = period;
  const starts = parts.map((part) => part.from);
  return sql`(
    select repository_id, profile collate "C" as profile, width_bucket(day, ${starts}::date[]) - 1 as part, state, is_changed,
      has_requested_changes, seconds, cost, estimated_cost
    from (
      ${workRows(period, false)}
      union all
      select task_id, attempt, repository_id, moved.profile, day,
        case state when 'merged' then 'part' when 'closed' then 'failed' else state end,
        null, null, null, moved.sign * own.cost, moved.sign * own.estimated_cost
      from (${workRows(period, true)}) whole, unnest(whole.parts) as of_day,
        jsonb_to_recordset(of_day) as own (profile text, cost float8, estimated_cost float8),
        lateral (values (own.profile, 1), (whole.profile, -1)) as moved (profile, sign)
      where own.profile is not null
      union all
      select task_id, stopped.attempt, repository_id, agent, (submitted_at at time zone 'UTC')::date, 'takeover', null, null, null, null, null
      from task_results stopped join tasks on tasks.id = task_id
      where takeover is not null and submitted_at >= ${new Date(from)} and submitted_at < ${new Date(Date.parse(to) + DAY_MS)}
    ) work where ${matches(filter)}
  ) facts`;
}

const COSTS_WITH_TAKEOVER = sql`(
  select * from attempt_costs where (task_id, attempt) in (select task_id, attempt from task_results where takeover is not null))`;

/**
 * One row for each pull request that has ended in the period, and one for each day of other work. The result of a project branch has the cost of its steps.
 *
 * @param withParts only work with a takeover, and the costs of its agents in a further column
 */
function workRows({ from, to }: Period, withParts: boolean): RawBuilder<unknown> {
  const hasEnded = sql`pull.ended_at >= ${new Date(from)} and pull.ended_at < ${new Date(Date.parse(to) + DAY_MS)}`;
  const [join, costs, allParts, dayParts] = withParts
    ? [sql`join`, COSTS_WITH_TAKEOVER, sql`, array_agg(spent.parts) as parts`, sql`, array[spent.parts]`]
    : [sql`left join`, sql`attempt_costs`, sql``, sql``];
  return sql`
    select ${PULL_FACTS} ${allParts} from pull_outcomes pull ${join} ${costs} spent using (task_id, attempt)
    where pull.brief_id is null and ${hasEnded}
    group by pull.task_id, pull.attempt
    union all
    select ${PULL_FACTS} ${allParts} from pull_outcomes pull
    left join pull_outcomes step on (step.brief_id, step.brief_attempt) = (pull.task_id, pull.attempt) and step.task_id <> step.brief_id
    ${join} ${costs} spent on (spent.task_id, spent.attempt) = (step.task_id, step.attempt)
    where pull.brief_id = pull.task_id and ${hasEnded}
    group by pull.task_id, pull.attempt
    union all
    select step.task_id, step.attempt, step.repository_id, coalesce(spent.profile, step.profile),
      day, ${STATE_IN_PROJECT}, null, null, null, cost::float8, estimated_cost::float8 ${dayParts}
    from pull_outcomes step
    join ${costs} spent using (task_id, attempt)
    join briefs on (briefs.task_id, briefs.attempt) = (step.brief_id, step.brief_attempt)
    where step.brief_id is not null and day between ${from}::date and ${to}::date and (step.task_id = step.brief_id
      or not exists (select from pull_outcomes where (task_id, attempt) = (step.brief_id, step.brief_attempt)))
    union all
    select spent.task_id, spent.attempt, spent.repository_id,
      coalesce(spent.profile, (
        select agent from task_results where (task_id, attempt) = (spent.task_id, spent.attempt) order by round limit 1)),
      day, ${STATE_WITHOUT_OUTCOME}, null, null, null, cost::float8, estimated_cost::float8 ${dayParts}
    from ${costs} spent
    join task_attempts work using (task_id, attempt)
    join tasks on tasks.id = spent.task_id
    where day between ${from}::date and ${to}::date
      and not exists (select from pull_outcomes where (task_id, attempt) = (spent.task_id, spent.attempt))`;
}
