/** The first `count` UTF-16 units, without half of a surrogate pair. */
export function firstUnits(text: string, count: number): string {
  return text.slice(0, splitsPair(text, count) ? count - 1 : count).toWellFormed();
}

/** The last `count` UTF-16 units, without half of a surrogate pair. */
export function lastUnits(text: string, count: number): string {
  const start = Math.max(0, text.length - count);
  return text.slice(splitsPair(text, start) ? start + 1 : start).toWellFormed();
}

function splitsPair(text: string, at: number): boolean {
  return (text.codePointAt(at - 1) ?? 0) > 0xff_ff;
}

/** The result has at most `max` UTF-16 units, including its ellipsis. */
export function truncate(text: string, max: number): string {
  return text.length <= max ? text : `${firstUnits(text, max - 1)}…`;
}

/** Like {@link truncate}, but `max` counts code points, as the contracts do. */
export function truncateCodePoints(text: string, max: number): string {
  // A code point has one or two units.
  const characters = Array.from(text.slice(0, 2 * max + 1));
  return characters.length <= max ? text : `${characters.slice(0, max - 1).join('')}…`;
}

/** Keeps `count` UTF-16 units. The mark comes in addition. */
export function truncateAfter(text: string, count: number, mark = '…'): string {
  return text.length <= count ? text : firstUnits(text, count) + mark;
}

/** For prompts: a last line tells the agent how much is missing. */
export function excerpt(text: string, count: number): string {
  if (text.length <= count) return text;
  const kept = firstUnits(text, count);
  return `${kept}\n[${text.length - kept.length} more characters are not shown]`;
}
