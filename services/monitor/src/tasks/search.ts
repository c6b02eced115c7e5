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

export function hasState(state: tasks.TaskState): RawBuilder<boolean> {
  // Most tasks are completed. This condition needs no join, so PostgreSQL skips them early.
  const narrowed =
    state === 'done'
      ? sql`true`
      : sql`(tasks.status <> 'completed' or tasks.kind = 'brief' or tasks.brief is not null)`;
  return sql<boolean>`(${narrowed} and ${STATE} = ${state})`;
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
  const inTitle = text === undefined ? sql`false` : contains(sql`tasks.title`, text);
  const isThere =
    repository === undefined
      ? sql`true`
      : sql`lower(${repository}) in (lower(tasks.repository), lower(split_part(tasks.repository, '/', 2)))`;
  return sql`((tasks.number = ${number} or work.pull_request = ${number} or ${inTitle}) and ${isThere})`;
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
