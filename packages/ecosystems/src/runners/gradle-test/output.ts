import { findAll, hasLine, type Reader, sumOf } from '../report.ts';

/**
 * Gradle prints its counts only after a failure. Its JUnit files have the rest.
 *
 *     > Task :app:test FAILED
 *     MathTest > adds FAILED
 *     3 tests completed, 1 failed
 */
export const readGradle: Reader = (lines) => {
  const summaries = findAll(lines, /^\d+ tests? completed, .*/);
  const tasks = findAll(lines, /^> Task \S*:test(?: .*|$)/);
  const hasNoTests = tasks.length > 0 && tasks.every((task) => task.endsWith(' NO-SOURCE'));
  const isStopped = hasLine(lines, /Process 'Gradle Test Executor \d+' finished with non-zero/);
  if (summaries.length === 0 && !hasNoTests && !isStopped) return undefined;
  const failures = findAll(lines, /^(?!> Task)(\S.* > .+) FAILED$/).map((name) => ({ name }));
  const failed = sumOf(summaries, /(\d+) failed/);
  return {
    skipped: sumOf(summaries, /(\d+) skipped/),
    passed: sumOf(summaries, /^(\d+)/) - failed - sumOf(summaries, /(\d+) skipped/),
    failures,
    isComplete: failures.length === failed,
    isStopped,
  };
};
