/** Finds the line that tells a reviewer how a test fails without the change. */
import { proof as proofs } from '@whoosh/contracts';
import { hasRunnerMessage } from '@whoosh/ecosystems/runners';
import { beginningOf, stableLine } from '@whoosh/stdx';

/** Each pattern begins at the start of a line, because runners also print the source of a test. */
const MESSAGES = [
  /^(?:[\w.$:]*(?:Error|Exception)(?: \[\w+\])?|error|panic):\s+[^|\s]/,
  /^(?:[\w.$]*Assertion\w*Error\b|E {2,}\S|assertion\b.* failed|Failed asserting )/,
];
/** Examples: `Expected: 6`, `actual  : 5` and `left: 5`. */
const VALUE = /^(?:expected|received|actual|got|left|right) *: +[^|\s]/i;
const VALUE_LINES_MAX = 2;
/** The values follow their message within so many lines. */
const VALUE_DISTANCE_MAX = 4;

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
  const text = [first.replace(/^E +/, ''), ...values].join(' ').replaceAll(/\s+/g, ' ');
  const max = proofs.PROOF_FAILURE_CHARACTERS_MAX;
  return text.length > max ? `${beginningOf(text, max - 1)}…` : text;
}
