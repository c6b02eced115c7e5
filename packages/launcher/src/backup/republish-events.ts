/**
 * The events that a restored database has published, but that one of their consumers has not stored. Only the streams had them, and a restore
 * begins with new streams. So the outboxes publish these events again.
 */
import { CONSUMERS } from '@whoosh/contracts';

/** The services keep the ids of handled messages for 24 hours. Older events would count as new. */
const MISSED_HOURS_MAX = 20;

/** The migration that has added the cursors of the inboxes. */
const CURSORS_SCHEMA = 84;

const OUTBOXES = ['monitor', 'council', 'composer', 'orchestrator'] as const;

/** Consumers that know the events ignore them, because their inboxes have the ids. `createdAt` is the time of the backup. */
export function republishEventsSql(createdAt: string, schema: number): string {
  const consumers = Object.values(CONSUMERS).filter(({ stream }) => stream === 'WHOOSH_EVENTS');
  // An inbox has no row for an event that it ignores. Before its cursor, it has missed none.
  const isMissed = (publisher: string) =>
    consumers.map(
      ({ name, service, filters }) =>
        `subject ~ '${patternOf(filters)}' and not exists (
         select from ${service}_inbox where consumer = '${name}' and message_id = event.id::text
       ) ${
         schema < CURSORS_SCHEMA
           ? ''
           : `and not exists (
         select from inbox_horizons where service = '${service}'
           and event.published_at < (checked_until ->> '${name} ${publisher}')::timestamptz
       )`
       }`,
    );
  const since = `timestamptz '${createdAt}' - interval '${MISSED_HOURS_MAX} hours'`;
  // A stopped service deletes no ids: it has all since its oldest one. An event can be handled shortly before it is marked as published.
  const isRemembered = consumers.map(
    ({ service, filters }) =>
      `(subject !~ '${patternOf(filters)}' or
        published_at > least(${since}, (select min(done_at) + interval '1 minute' from ${service}_inbox)))`,
  );
  return [
    ...OUTBOXES.map(
      (service) =>
        `update ${service}_outbox as event set published_at = null
         where ${isRemembered.join(' and ')} and (${isMissed(service)
           .map((condition) => `(${condition})`)
           .join(' or ')});`,
    ),
    // The services delete these ids 24 hours after this time.
    ...OUTBOXES.map((service) => `update ${service}_inbox set done_at = now() where done_at is not null;`),
  ].join('\n');
}

/** The subjects of a consumer as a regular expression. */
function patternOf(filters: readonly string[]): string {
  const patterns = filters.map((filter) =>
    filter.replaceAll('.', '\\.').replaceAll('*', '[^.]+').replace(/>$/, '.+'),
  );
  return `^(${patterns.join('|')})$`;
}
