import { findAll, hasLine, linesBelow, type Reader, sumOf } from '../report.ts';

/**
 * Each test program prints its own summary. The report is complete when each program that has started has one.
 *
 *     running 2 tests
 *     test tests::adds ... ok
 *     failures:
 *         tests::reads_rows
 *     test result: FAILED. 1 passed; 1 failed; 0 ignored
 */
export const readCargo: Reader = (lines) => {
  const started = findAll(lines, /^running \d+ tests?$/).length;
  if (started === 0) return undefined;
  const summaries = findAll(lines, /^test result: (.*)$/);
  // The list at the end of each program is also there with `--quiet`.
  const failures = findAll(linesBelow(lines, /^failures:$/, /^(?! {4})/), /^ {4}(.+?)(?: \(line \d+\))?$/);
  return {
    skipped: sumOf(summaries, /(\d+) ignored/),
    passed: sumOf(summaries, /(\d+) passed/),
    names: findAll(lines, /^test (.+?)(?: \(line \d+\))?(?: - (?:should panic|compile.*))? \.\.\. ok$/),
    failures: failures.map((name) => ({ name })),
    isComplete: summaries.length === started && failures.length === sumOf(summaries, /(\d+) failed/),
    isStopped:
      hasLine(lines, /^error: (?:doc)?test failed/) && !hasLine(lines, /^error: \d+ targets? failed/),
  };
};
