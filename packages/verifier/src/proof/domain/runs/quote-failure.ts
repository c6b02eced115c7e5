/** Finds the line that tells a reviewer how a test fails without the change. */
import { proof as proofs } from '@whoosh/contracts';
import { hasRunnerMessage } from '@whoosh/ecosystems/runners';
import { beginningOf, stableLine } from '@whoosh/stdx';

/** Each pattern begins at the start of a line, because runners also print the source of a test. */
const MESSAGES = [
  /^(?:[\w.$:]*(?:Error|Exception)(?: \[\w+\])?|error|panic):\s+[^|\s]/,
  /^(?:[\w.$]*Assertion\w*Error\b|E {2,}\S|assertion\b.* failed|Failed asserting )/,
];
/** Examples: `Expected: 6`, `actual  : 5`, `left: 5` and `5 !== 6`. */
const VALUE =
  /^(?:expected|received|actual|got|left|right)(?: (?:sub)?string| pattern)? *: +[^|\s]|^\S+ !== \S+$/i;
const VALUE_LINES_MAX = 2;
/** The values follow their message within so many lines. */
const VALUE_DISTANCE_MAX = 4;
/** A quoted value, which the runner can have cut, or a page without quotes. */
const QUOTED = /(?<!\w)b?(["'`])((?:\\.|(?!\1).)*)(?:\1|$)|(<(?:!doctype|html)\b.*)/gi;
const TAG = /<(?:!doctype|\/?[a-z])[^<>]*(?:>|$)/gi;
/** With more tags, a value is a page, and no expected fragment. */
const TAGS_MAX = 6;
const NO_TEXT = /<(script|style)\b.*?(?:<\/\1>|$)|\\[nrt]/gi;
/** A longer value is cut, so that it cannot push out what was expected. */
const VALUE_CHARACTERS_MAX = 60;
/** Runners print whole pages in one line. */
const LINE_CHARACTERS_MAX = 100_000;

/**
 * Returns undefined when no line is clearly an error.
 *
 * @param error what the run without the change says about the test
 * @param withChange the output with the change. A line that it has too is a log or another failure, so it explains nothing.
 */
export function quoteFailure(error: string, withChange: string): string | undefined {
  const known = new Set(withChange.split('\n').map((line) => stableLine(line.trim())));
  const lines = error.split('\n').filter((line) => line.trim() !== '' && !known.has(stableLine(line.trim())));
  const start = [
    (line: string) => MESSAGES.some((pattern) => pattern.test(line.trim())),
    (line: string) => hasRunnerMessage('testError', line) && !line.trimEnd().endsWith(':'),
    (line: string) => VALUE.test(line.trim()),
  ]
    .map((isStart) => lines.findIndex(isStart))
    .find((index) => index >= 0);
  if (start === undefined) return undefined;
  const [first = '', ...next] = lines.slice(start, start + 1 + VALUE_DISTANCE_MAX).map((line) => line.trim());
  const values = next.filter((line) => VALUE.test(line)).slice(0, VALUE_LINES_MAX);
  const parts = [first.replace(/^E +/, ''), ...values].map((line) =>
    beginningOf(line, LINE_CHARACTERS_MAX).replaceAll(/\s+/g, ' '),
  );
  const isLong = parts.join(' ').length > proofs.PROOF_FAILURE_CHARACTERS_MAX;
  return cut(parts.map((part) => shortenValues(part, isLong)).join(' '), proofs.PROOF_FAILURE_CHARACTERS_MAX);
}

/** Of a web page, only the beginning of its text is left. */
function shortenValues(line: string, isLong: boolean): string {
  return line.replaceAll(QUOTED, (whole, quote: string = '', inside?: string, page?: string) => {
    const value = inside ?? page ?? '';
    const isPage = /<(?:!doctype|html)\b/i.test(value);
    if (!isPage && value.length <= VALUE_CHARACTERS_MAX) return whole;
    const text = value.replaceAll(NO_TEXT, ' ').replaceAll(TAG, ' ').replaceAll(/ +/g, ' ').trim();
    if (isPage || (value.match(TAG)?.length ?? 0) > TAGS_MAX)
      return text ? `[HTML: ${cut(text, VALUE_CHARACTERS_MAX)}]` : '[HTML]';
    return isLong ? `${quote}${cut(value, VALUE_CHARACTERS_MAX)}${quote}` : whole;
  });
}

function cut(text: string, max: number): string {
  return text.length > max ? `${beginningOf(text, max - 1)}…` : text;
}
