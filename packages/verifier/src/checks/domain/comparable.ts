/** Removes from an output what differs between two runs of the same code. */
import { sha256Hex, stableLine } from '@whoosh/stdx';
import { numbering } from './reports/report.ts';

const DIGEST_CHARACTERS = 16;

/** Lines that report an error, whichever program has written them. */
const ERROR_LINE =
  /^(?:[#\s]*|E +)(?:[\w.$:]*(?:Error|Exception)(?: \[\w+\])?(?::|$)|(?:error|fatal|panic)(?:\[\w+\]| TS\d+)?:|ERROR\b|\[ERROR\] (?!Tests run)|g?make(?:\[\d+\])?: \*\*\*|> Task .* FAILED)|Segmentation fault|Sanitizer:|DATA RACE|coverage.*(?:threshold|not reached)|threshold.*not met/;
/** Findings of compilers, linters and formatters. */
const FINDING_LINE =
  /^\S+\.\w+(?::\d+:\d+:? (?!warning|note)|:\d+: error|\(\d+,\d+\): error)|^\s+\d+:\d+ +error |^(?:\[warn\]|[Ww]ould reformat|Diff in) /;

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
    const isFinding = FINDING_LINE.test(line);
    if (!isFinding && !ERROR_LINE.test(line)) continue;
    const text = stableLine(line).replaceAll(/\d+/g, '0');
    errors.set(digest(isFinding ? numbered(text) : text), line.trim());
  }
  return errors;
}
