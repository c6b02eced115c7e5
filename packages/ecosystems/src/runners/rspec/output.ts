import { findAll, hasLine, type Reader, sumOf } from '../report.ts';
import { EXITED } from './hook.ts';

/**
 * The output names only failures, as commands that run them again.
 *
 *     3 examples, 1 failure, 1 pending
 *     rspec ./spec/a_spec.rb:4 # math adds
 */
export const readRspec: Reader = (lines) => {
  const summaries = findAll(lines, /^\d+ examples?, \d+ failures?.*/);
  if (summaries.length === 0) return undefined;
  // The line number is left out, because it changes when a test is added above.
  const failures = findAll(lines, /^rspec (.+ # .*)$/).map((line) => ({
    name: line.replace(/^'?(?:\.\/)?(.+?)(?::\d+|\[[\d:]+\]'?) # /, '$1 › '),
  }));
  const failed = sumOf(summaries, /(\d+) failure/);
  return {
    skipped: sumOf(summaries, /(\d+) pending/),
    passed: sumOf(summaries, /(\d+) example/) - failed - sumOf(summaries, /(\d+) pending/),
    failures,
    isComplete: failures.length === failed,
    isStopped: hasLine(summaries, /outside of examples/) || lines.includes(EXITED),
  };
};
