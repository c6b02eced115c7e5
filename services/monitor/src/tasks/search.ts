/** The conditions of a search, for a query that joins `tasks` with their current attempt as `work`. */
import { type RawBuilder, sql } from 'kysely';
import { type SearchTerm, searchTerms } from './domain/search-terms.ts';

const PERSON = sql`coalesce(work.requester->>'name', work.request->>'by')`;

/** The condition of the index `idx_tasks_unfinished`. It holds for each unfinished task, and for few others. */
export const MAY_BE_UNFINISHED = sql<boolean>`(tasks.kind = 'brief' or tasks.brief is not null or tasks.state_reason = 'reproduction'
  or (tasks.kind <> 'other' and tasks.status not in ('completed', 'cancelled'))
  or ((tasks.not_started is not null or tasks.stuck is not null)
    and (tasks.issue_state = 'open' or tasks.status not in ('completed', 'cancelled'))))`;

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
