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

export function isCron(cron: string): boolean {
  try {
    // The library would take a text with a colon for a single date.
    return !cron.includes(':') && nextRun({ cron, time_zone: 'UTC' }, 0) !== undefined;
  } catch {
    return false;
  }
}
