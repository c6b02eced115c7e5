/** When a schedule runs. */
import { type Instant, isoTime } from '@whoosh/stdx';
import { Cron } from 'croner';

export interface Timing {
  readonly cron: string;
  readonly time_zone: string;
}

/** Undefined when it never runs again. Throws for an invalid expression or time zone. */
export function nextRun({ cron, time_zone: timezone }: Timing, after: Instant): Instant | undefined {
  const pattern = new Cron(cron, { timezone, mode: '5-part' });
  // In the hour that the end of summer time repeats, the next time on the clock can lie in the past.
  for (let from = after; from <= after + REPEATED_MS_MAX; from += MINUTE_MS) {
    const next = pattern.nextRun(isoTime(from))?.getTime();
    if (next === undefined || next > after) return next;
  }
  return undefined;
}

const MINUTE_MS = 60_000;
const REPEATED_MS_MAX = 120 * MINUTE_MS;

/** Such as `2026-10-25 02:30`. It names a run, so that a time which the clocks show twice has one. */
export function localTime({ time_zone: timeZone }: Timing, at: Instant): string {
  return new Intl.DateTimeFormat('sv-SE', { timeZone, dateStyle: 'short', timeStyle: 'short' }).format(at);
}

export function isTimeZone(name: string): boolean {
  try {
    return localTime({ cron: '', time_zone: name }, 0) !== '';
  } catch {
    return false;
  }
}

const FIELDS = [
  ['minute', '0 to 59'],
  ['hour', '0 to 23'],
  ['day', '1 to 31'],
  ['month', '1 to 12, or JAN to DEC'],
  ['weekday', '0 to 7, or SUN to SAT'],
] as const;

/** Says which field is wrong. Returns undefined for a valid expression. */
export function cronProblem(cron: string): string | undefined {
  if (isCron(cron)) return undefined;
  const fields = cron.trim().split(/\s+/);
  if (fields.length !== FIELDS.length)
    return `write minute, hour, day, month and weekday in quotes, such as \`"0 6 * * MON"\`. It needs exactly these 5 fields`;
  const wrong = FIELDS.findIndex(
    (_, index) => !isCron(fields.map((field, at) => (at === index ? field : '*')).join(' ')),
  );
  const [name, values] = FIELDS[wrong] ?? [];
  return name === undefined
    ? 'it never runs, because this month has no such day'
    : `the ${name} (field ${wrong + 1}) is invalid. Write ${values}, \`*\`, a list such as \`1,3\`, a rising range such as \`1-5\`, or a step such as \`*/2\``;
}

function isCron(cron: string): boolean {
  try {
    // The library would take a text with a colon for a single date.
    return !cron.includes(':') && nextRun({ cron, time_zone: 'UTC' }, 0) !== undefined;
  } catch {
    return false;
  }
}
