/** Removes from an output what differs between two runs of the same code. */
import { messagePattern } from '@whoosh/ecosystems/languages';
import { numbering, runnerMessages } from '@whoosh/ecosystems/runners';
import { sha256Hex, stableLine } from '@whoosh/stdx';

const DIGEST_CHARACTERS = 16;

/** Any program can write `TypeError: x`, `error[E1]: x` or `ERROR x`. A runner may put `#` or `E` before it. */
const ERROR_LINE =
  /^(?:[#\s]*|E +)(?:[\w.$:]*(?:Error|Exception)(?: \[\w+\])?(?::|$)|(?:error|fatal|panic)(?:\[\w+\])?:|ERROR\b)/;
/** Example: `coverage threshold for lines (90%) not met`. */
export const LOW_COVERAGE = /coverage.*(?:threshold|not reached)|threshold.*not met/;
/** Compilers and linters write a finding as `file.ext:3:1: text` or `file.ext:3: error`. */
const FINDING_LINE = /^\S+\.\w+(?::\d+:\d+:? (?!warning|note)|:\d+: error)/;
/** Examples: `README.md:3 MD013` and `[ERROR] A.java:[3,5] text`. Beside a report of tests, such lines are their logs and stack frames. */
const LOOSE_FINDING_LINE = /^(?:\[ERROR\] )?\S+\.[a-z]\w*:(?:\d+:?|\[\d+,\d+\]) (?!warning|note|in )\S/;
/** rustc and Ruff write the place below the text. */
const PLACE_BELOW = /^\s*--> \S+:\d+/;
/** The key of an error begins so when it has a place in a file. */
export const FINDING_KEY = 'finding ';
const ERRORS = [ERROR_LINE, LOW_COVERAGE, messagePattern('errorLine'), ...runnerMessages('errorLine')];

function digest(text: string): string {
  return sha256Hex(text).slice(0, DIGEST_CHARACTERS);
}

/** The order of the lines does not count, because programs that work in parallel mix them. */
export function comparableDigest(text: string): string {
  const lines = text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '');
  return digest(lines.map(stableLine).toSorted().join('\n'));
}

/** The lines that report an error, by their digests. Numbers do not count, because a change moves the code. */
export function findErrors(lines: readonly string[], hasTests: boolean): Map<string, string> {
  const numbered = numbering();
  const errors = new Map<string, string>();
  const findings = [FINDING_LINE, messagePattern('findingLine'), ...(hasTests ? [] : [LOOSE_FINDING_LINE])];
  for (const [index, first] of lines.entries()) {
    const place = first.startsWith('warning') ? undefined : PLACE_BELOW.exec(lines[index + 1] ?? '')?.[0];
    const isFinding = place !== undefined || findings.some((pattern) => pattern.test(first));
    if (!isFinding && !ERRORS.some((pattern) => pattern.test(first))) continue;
    const line = first + (place ?? '');
    const text = stableLine(line).replaceAll(/\d+/g, '0');
    errors.set(isFinding ? FINDING_KEY + digest(numbered(text)) : digest(text), line.trim());
  }
  return errors;
}
