import { type Instant } from './clock.ts';

/** The instant as RFC 3339 text in UTC, as messages carry it. */
export function isoTime(at: Instant): string {
  // This only formats the given instant. It does not read the clock.
  // oxlint-disable-next-line no-restricted-globals
  return new Date(at).toISOString();
}

/** Reads a time of RFC 3339 or of an HTTP header. Undefined for other texts. */
export function parseTime(text: string): Instant | undefined {
  // This does not read the clock either.
  // oxlint-disable-next-line no-restricted-globals
  const at = /\d:\d\d:\d\d/.test(text) ? Date.parse(text) : Number.NaN;
  return Number.isNaN(at) ? undefined : at;
}

/** Reads the header `Retry-After`, which has seconds or a date. */
export function parseRetryAfterMs(header: string | null | undefined, now: Instant): number | undefined {
  if (/^\d+(?:\.\d+)?$/.test(header ?? '')) return Math.ceil(Number(header) * 1_000);
  const at = parseTime(header ?? '');
  return at === undefined ? undefined : Math.max(0, at - now);
}
