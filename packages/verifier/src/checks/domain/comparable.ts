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
export function findErrors(lines: readonly string[]): Map<string, string> {
  const numbered = numbering();
  const errors = new Map<string, string>();
  for (const line of lines) {
    const isFinding = FINDING_LINE.test(line) || messagePattern('findingLine').test(line);
    if (!isFinding && !ERRORS.some((pattern) => pattern.test(line))) continue;
    const text = stableLine(line).replaceAll(/\d+/g, '0');
    errors.set(digest(isFinding ? numbered(text) : text), line.trim());
  }
  return errors;
}
