import { findAll, hasLine, type Reader, sumOf } from '../report.ts';

/**
 * The output names only failures, and has one summary per module. The JUnit files name the rest.
 *
 *     [ERROR] MathTest.adds -- Time elapsed: 0.01 s <<< FAILURE!
 *     [ERROR] Tests run: 3, Failures: 1, Errors: 0, Skipped: 0
 */
export const readSurefire: Reader = (lines) => {
  const summaries = findAll(
    lines,
    /^(?:\[\w+\] )?(Tests run: \d+, Failures: \d+, Errors: \d+, Skipped: \d+)(?:, Flakes: \d+)?$/,
  );
  const hasNoTests = hasLine(lines, /^\[INFO\] No tests to run\.$/);
  if (summaries.length === 0 && !hasNoTests) return undefined;
  const names = findAll(
    lines,
    /^(?:\[ERROR\] )?(?!\[ERROR\]|Tests run:)(.+?) (?:-- | )Time elapsed: .*<<< (?:FAILURE|ERROR)!$/,
  );
  const failed = sumOf(summaries, /Failures: (\d+)/) + sumOf(summaries, /Errors: (\d+)/);
  return {
    skipped: sumOf(summaries, /Skipped: (\d+)/),
    passed: sumOf(summaries, /run: (\d+)/) - failed - sumOf(summaries, /Skipped: (\d+)/),
    failures: names.map((name) => ({ name })),
    isComplete: names.length >= failed,
    isStopped: hasLine(lines, /^\[INFO\] .* SKIPPED$|The forked VM terminated/),
  };
};
