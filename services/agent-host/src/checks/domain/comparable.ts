/** Removes from an output what differs between two runs of the same code. */
import { sha256Hex } from '@whoosh/stdx';
import { numbering } from './reports/report.ts';

const DIGEST_CHARACTERS = 16;

const VOLATILE: readonly RegExp[] = [
  /(?:~|(?<![\w.])(?:\/private|\/var)?)\/(?:tmp|var\/folders)\/(?:pytest-of-[^\s/]+\/)?[^\s/'":]+/g,
  /\b[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}\b|\b0x[\da-f]{6,}\b|\b(?=[a-f]*\d)(?=\d*[a-f])[\da-f]{7,64}\b/gi,
  /\b\d{4}[-/]\d\d[-/]\d\d(?:[T ]\d\d[:_]\d\d[:_]\d\d(?:[._,]\d+)?(?:Z|[+-]\d\d:?\d\d)?)?/g,
  /\b(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun),? (?:\w{3} +\d+|\d+ \w{3})|(?<![\w:.])\d\d?:\d\d(?::\d\d)?(?:[.,]\d+)?\b|\b1\d{9}(?:\d{3})?\b/g,
  /(?<![\w.])(?:\d+m ?)?\d+(?:\.\d+)? ?(?:[nµum]?s|secs?|(?:milli)?seconds?|min|[kKM]i?B\/s)\b|(?<=duration_ms:? )[\d.]+|\(cached\)/g,
  /(?<=(?:localhost|\d\.\d{1,3}\.\d{1,3}|::1\]?|::):)\d{2,5}\b|(?<=\b(?:port|pid|process|seed|goroutine|node)[ :=]{1,2})\d+/gi,
  /(?<=' \()\d+(?=\) panicked)|(?<=^==)\d+(?===)/g,
];

/** Lines that report an error, whichever program has written them. */
const ERROR_LINE =
  /^(?:[#\s]*|E +)(?:[\w.$:]*(?:Error|Exception)(?: \[\w+\])?(?::|$)|(?:error|fatal|panic)(?:\[\w+\]| TS\d+)?:|ERROR\b|\[ERROR\] (?!Tests run)|g?make(?:\[\d+\])?: \*\*\*|> Task .* FAILED)|Segmentation fault|Sanitizer:|DATA RACE|coverage.*(?:threshold|not reached)|threshold.*not met/;
/** Findings of compilers, linters and formatters. */
const FINDING_LINE =
  /^\S+\.\w+(?::\d+:\d+:? (?!warning|note)|:\d+: error|\(\d+,\d+\): error)|^\s+\d+:\d+ +error |^(?:\[warn\]|[Ww]ould reformat|Diff in) /;

function stable(line: string): string {
  return VOLATILE.reduce((text, pattern) => text.replaceAll(pattern, '_'), line).replaceAll(/\s+/g, ' ');
}

function digest(text: string): string {
  return sha256Hex(text).slice(0, DIGEST_CHARACTERS);
}

/** The order of the lines does not count, because programs that work in parallel mix them. */
export function comparableDigest(text: string): string {
  const lines = text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '');
  return digest(lines.map(stable).toSorted().join('\n'));
}

/** The lines that report an error, by their digests. Numbers do not count, because a change moves the code. */
export function findErrors(lines: readonly string[]): Map<string, string> {
  const numbered = numbering();
  const errors = new Map<string, string>();
  for (const line of lines) {
    const isFinding = FINDING_LINE.test(line);
    if (!isFinding && !ERROR_LINE.test(line)) continue;
    const text = stable(line).replaceAll(/\d+/g, '0');
    errors.set(digest(isFinding ? numbered(text) : text), line.trim());
  }
  return errors;
}
