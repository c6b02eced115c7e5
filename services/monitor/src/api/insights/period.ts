import { CallError, insights } from '@whoosh/contracts';
import { type Instant, isoTime } from '@whoosh/stdx';
import { type Period } from './domain/figures.ts';

export const DAY_MS = 24 * 3_600_000;
const DAILY_DAYS_MAX = 31;
const WEEKLY_DAYS_MAX = 370;

interface Wanted {
  readonly days: number;
  readonly to?: string | undefined;
  readonly interval?: insights.Interval | undefined;
}

const dayOf = (at: Instant): string => isoTime(at).slice(0, 10);

export function choosePeriod({ days, to: last, interval: wanted }: Wanted, now: Instant): Period {
  const to = last ?? dayOf(now);
  const interval = wanted ?? (days <= DAILY_DAYS_MAX ? 'day' : days <= WEEKLY_DAYS_MAX ? 'week' : 'month');
  const first = Date.parse(to) - (days - 1) * DAY_MS;
  const parts: { from: string; to: string }[] = [];
  for (let at = first; at <= Date.parse(to); at += DAY_MS) {
    const [part, day] = [parts.at(-1), dayOf(at)];
    if (part === undefined || begins(interval, at)) parts.push({ from: day, to: day });
    else part.to = day;
  }
  if (parts.length > insights.SERIES_POINTS_MAX)
    throw new CallError(
      'invalid_argument',
      `${days} days have more than ${insights.SERIES_POINTS_MAX} ${interval}s. Choose fewer days or a longer interval.`,
    );
  return { from: dayOf(first), to, interval, parts };
}

function begins(interval: insights.Interval, at: Instant): boolean {
  const date = new Date(at);
  return interval === 'day' || (interval === 'week' ? date.getUTCDay() : date.getUTCDate()) === 1;
}
