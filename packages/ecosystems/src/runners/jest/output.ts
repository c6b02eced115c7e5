import { blockAfter, type Failure, findAll, hasLine, type Reader, sumOf } from '../report.ts';

/**
 * The output names only failures, each below its file. A long run repeats them under "Summary of all failing tests".
 *
 *     FAIL ./a.test.js
 *       ● math › adds
 *     Test Suites: 1 failed, 1 total
 *     Tests:       1 failed, 2 passed, 3 total
 */
export const readJest: Reader = (lines) => {
  const summaries = findAll(lines, /^Tests: +(.*\d+ total)$/);
  if (summaries.length === 0) return undefined;
  const failures: Failure[] = [];
  let file = '';
  let isRepetition = false;
  for (const [index, line] of lines.entries()) {
    if (/^(?:Summary of all failing tests$|Test Suites: )/.test(line))
      isRepetition = line.startsWith('Summary');
    file = /^ ?(?:FAIL|PASS) +(?:\.\/)?(.+?)(?: \([\d.]+ m?s.*\))?$/.exec(line)?.[1] ?? file;
    const title = /^ {2}● (.+)$/.exec(line)?.[1];
    if (isRepetition || title === undefined || title === 'Console') continue;
    if (title !== 'Test suite failed to run') failures.push({ name: `${file} › ${title}` });
    else failures.push({ name: file, detail: blockAfter(lines, index, /^(?:\S| FAIL| PASS| {2}●)/) });
  }
  // A test with several errors is listed several times.
  const named = failures.filter(({ detail }) => detail === undefined).length;
  return {
    skipped: sumOf(summaries, /(\d+) skipped/),
    passed: sumOf(summaries, /(\d+) passed/),
    failures,
    isComplete: named >= sumOf(summaries, /(\d+) failed/),
    isStopped:
      hasLine(lines, /^Test Suites: .*\d+ failed, (?:\d+ passed, )?\d+ of \d+ total/) &&
      !hasLine(lines, /^Test Suites: .*skipped/),
  };
};
