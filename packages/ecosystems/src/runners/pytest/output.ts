import { type Failure, findAll, hasLine, linesBelow, type Reader, sumOf } from '../report.ts';

/**
 * The short summary names the failures. A run that has collected tests and lacks the last line has ended early.
 *
 *     collected 3 items
 *     === short test summary info ===
 *     FAILED test_a.py::test_adds - assert 3 == 4
 *     !!! stopping after 1 failures !!!
 *     === 1 failed, 1 passed in 0.02s ===
 */
export const readPytest: Reader = (lines) => {
  const summaries = findAll(
    lines,
    /^=* ?((?:\d+ [a-z ]+,? ?){1,12}|no tests ran) in [\d.]+s(?: \([\d:]+\))? ?=*$/,
  );
  if (summaries.length === 0) {
    const hasStarted = hasLine(lines, /^collected \d+ items?/);
    return hasStarted && !hasLine(lines, /^=+ .* in [\d.]+ ?s.* =+$/)
      ? { passed: 0, failures: [], isComplete: false, isStopped: true }
      : undefined;
  }
  const sections = (title: string): string[] =>
    linesBelow(lines, new RegExp(`^=+ ${title} =+$`), /^=+ .* =+$/);
  const errors = sections('ERRORS');
  const detail = [...new Set(findAll(errors, /^E .*/))].join('\n');
  const short = sections('short test summary info');
  // The option `-r` can leave failures out of the short summary.
  const namesOf = (word: string, section: readonly string[]): string[] => {
    const names = findAll(short, new RegExp(`^${word} ([^[]+?(?:\\[.*?\\])?)(?: - |$)`));
    return names.length > 0 ? names : findAll(section, /^_+ (?!_ )(.+) _+$/);
  };
  const failed = namesOf('(?:FAILED|SUBFAIL(?:ED)?(?:\\(.*?\\)|\\[.*?\\])?)', sections('FAILURES'));
  const failures: Failure[] = [
    ...failed.map((name) => ({ name })),
    ...namesOf('ERROR', errors).map((name) => ({ name, detail })),
  ];
  return {
    skipped: sumOf(summaries, /(\d+) skipped/),
    passed: sumOf(summaries, /(\d+) passed/),
    failures,
    isComplete: failures.length === sumOf(summaries, /(\d+) failed/) + sumOf(summaries, /(\d+) error/),
    isStopped: hasLine(lines, /^!+ .* !+$/),
  };
};
