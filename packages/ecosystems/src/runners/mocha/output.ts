import { type Failure, hasLine, type Reader, sumOf } from '../report.ts';

/**
 * The numbered failures follow the summary. The same numbers in the list above it do not count.
 *
 *       2 passing (5ms)
 *       1 failing
 *       1) math
 *            adds:
 */
export const readMocha: Reader = (lines) => {
  const PASSING = /^ {2}(\d+) passing \(/;
  if (!hasLine(lines, PASSING)) return undefined;
  const failures: Failure[] = [];
  let [next, last] = [1, 0];
  for (const [index, line] of lines.entries()) {
    const count = /^ {2}(\d+) failing$/.exec(line)?.[1];
    if (count !== undefined) [next, last] = [1, Number(count)];
    if (next > last || !line.startsWith(`  ${next}) `)) continue;
    next += 1;
    // The title has one line for each suite, and ends with a colon.
    const following = lines.slice(index, index + 20);
    const title = following.slice(0, following.findIndex((part) => part.endsWith(':')) + 1);
    const name = title.map((part) => part.trim()).join(' › ');
    failures.push({ name: name.replace(/^\d+\) /, '').slice(0, -1) });
  }
  return {
    skipped: sumOf(lines, /^ +(\d+) pending$/),
    passed: sumOf(lines, PASSING),
    failures,
    isComplete: failures.length === sumOf(lines, /^ {2}(\d+) failing$/),
    // After a failed hook, Mocha leaves out the tests of its suite without counting them.
    isStopped: failures.some(({ name }) => /"(?:before|after) (?:all|each)" hook/.test(name)),
  };
};
