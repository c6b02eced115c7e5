import { parseJson } from '@whoosh/stdx';

interface Line {
  readonly level?: unknown;
  readonly msg?: unknown;
  readonly reason?: unknown;
  readonly err?: { readonly message?: unknown } | undefined;
}

const FAILURES = new Set<unknown>(['error', 'fatal']);

/** How many lines to read: the reason is seldom in the last one, because an agent reports its end step by step. */
export const REASON_LINES = 20;

/** Why an agent ended, from the last lines of its log: the reason that it gave, otherwise its last error, otherwise the last line without a level. */
export function reasonInLog(lines: readonly string[]): string | undefined {
  const entries = lines.map(parse);
  const given = entries.findLast(({ msg, reason }) => msg === 'agent stops' && typeof reason === 'string');
  if (given !== undefined) return String(given.reason);
  const failure = entries.findLast(({ level }) => FAILURES.has(level));
  // Errors of the configuration are plain text. Other entries only tell what the agent did last.
  if (failure === undefined) return lines.findLast((_, index) => entries[index]?.level === undefined);
  const { msg, err } = failure;
  const cause = err?.message;
  return typeof cause === 'string' ? `${String(msg)}: ${cause}` : String(msg);
}

function parse(line: string): Line {
  const value = parseJson(line);
  return typeof value === 'object' && value !== null ? value : {};
}
