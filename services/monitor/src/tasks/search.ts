/** The conditions of a search, for a query that joins `tasks` with their current attempt as `work`. */
import { type tasks } from '@whoosh/contracts';
import { type RawBuilder, sql } from 'kysely';
import { type SearchTerm, searchTerms } from './domain/search-terms.ts';
import { STAGE_STATES } from './domain/task-state.ts';

const PERSON = sql`coalesce(work.requester->>'name', work.request->>'by')`;
const OUTCOME = sql`work.result->>'outcome'`;
const TEAM = sql`work.team_state->'state'`;

/** The rule of `taskState`. */
const STATE = sql`case
  when tasks.kind = 'brief' and tasks.status = 'waiting' and tasks.stuck is null then 'failed'
  when tasks.brief is not null then ${JSON.stringify(STAGE_STATES)}::jsonb->>(tasks.brief->>'stage')
  when tasks.status = 'completed' and work.branch is null and work.pull_request_state = 'open' then 'in_review'
  when tasks.status = 'completed' then 'done'
  when tasks.status = 'cancelled' then case when ${OUTCOME} = 'failed' then 'failed' else 'stopped' end
  when tasks.stuck is not null then 'needs_you'
  when tasks.kind = 'other' then case when tasks.not_started not like '**Waiting**%' then 'needs_you' else 'waiting' end
  when tasks.status = 'waiting' then case when ${TEAM}->'feedback' = 'null' then 'failed' else 'waiting' end
  when tasks.status = 'in_review' then case
    when work.pull_request_state = 'closed' then 'stopped'
    when ${OUTCOME} = 'failed' then 'failed'
    when ${TEAM}->'isAtRest' = 'true' and coalesce((work.result->>'round')::int, 0) < (${TEAM}->>'round')::int then 'failed'
    when ${OUTCOME} = 'question' or work.pull_request_draft_reason is not null then 'needs_you'
    when ${OUTCOME} = 'no_change' and work.pull_request is null and work.result->'is_answer' is distinct from 'true' then 'needs_you'
    else 'in_review' end
  when tasks.queued is not null or tasks.provider_wait is not null then 'waiting'
  else 'working' end`;

/** The condition of the index `idx_tasks_unfinished`. It holds for each unfinished task, and for few others. */
export const MAY_BE_UNFINISHED = sql<boolean>`(tasks.kind = 'brief' or tasks.brief is not null
  or (tasks.kind <> 'other' and tasks.status not in ('completed', 'cancelled'))
  or ((tasks.not_started is not null or tasks.stuck is not null)
    and (tasks.issue_state = 'open' or tasks.status not in ('completed', 'cancelled'))))`;
/** The condition of the index `idx_tasks_not_completed`. */
const MAY_NOT_BE_DONE = sql<boolean>`(tasks.status <> 'completed' or tasks.kind = 'brief' or tasks.brief is not null)`;

/** Most tasks are done. With these conditions, PostgreSQL finds the others without reading them. */
const CANDIDATES: Readonly<Record<tasks.TaskState, RawBuilder<boolean>>> = {
  working: MAY_BE_UNFINISHED,
  in_review: MAY_BE_UNFINISHED,
  needs_you: MAY_BE_UNFINISHED,
  // The condition of the index `idx_tasks_not_ended`.
  waiting: sql`tasks.status not in ('completed', 'cancelled')`,
  failed: MAY_NOT_BE_DONE,
  stopped: MAY_NOT_BE_DONE,
  done: sql`true`,
};

export function hasState(state: tasks.TaskState): RawBuilder<boolean> {
  // PostgreSQL expects few matches of a bare `=`. It would then sort all tasks instead of stopping after one page.
  return sql<boolean>`(${CANDIDATES[state]} and coalesce(${STATE} = ${state}, false))`;
}

export function matchesSearch(query: string): RawBuilder<boolean> {
  return sql<boolean>`(${sql.join([sql`true`, ...searchTerms(query).map(matches)], sql` and `)})`;
}

function matches(term: SearchTerm): RawBuilder<unknown> {
  const people = sql`${PERSON}, tasks.author, array_to_string(tasks.assignees, ' ')`;
  if (term.kind === 'word')
    return contains(sql`concat_ws(' ', tasks.title, tasks.repository, ${people})`, term.text);
  if (term.kind !== 'number') return contains(sql`concat_ws(' ', '', ${people}, '')`, ` ${term.text} `);
  const { number, repository, text } = term;
  const hasNumber =
    text === undefined
      ? sql`tasks.id in (select id from tasks where number = ${number} union all
          select task_id from task_attempts where pull_request = ${number})
        and (tasks.number = ${number} or work.pull_request = ${number})`
      : sql`tasks.number = ${number} or work.pull_request = ${number} or ${contains(sql`tasks.title`, text)}`;
  const isThere =
    repository === undefined
      ? sql`true`
      : sql`lower(${repository}) in (lower(tasks.repository), lower(split_part(tasks.repository, '/', 2)))`;
  return sql`((${hasNumber}) and ${isThere})`;
}

/**
 * `ilike` and `lower` know only ASCII in a database with the locale C. So the pattern lists both cases of each other letter, and it
 * escapes everything else.
 */
function contains(haystack: RawBuilder<unknown>, text: string): RawBuilder<unknown> {
  const pattern = Array.from(text, (character) => {
    if (/[a-z\d]/i.test(character)) return character;
    if (character < '\u0080') return `\\${character}`;
    return `(?:${[...new Set([character, character.toLowerCase(), character.toUpperCase()])].join('|')})`;
  });
  return sql`${haystack} ~* ${pattern.join('')}`;
}
