/** The default output of pytest, unittest, RSpec and Minitest. */
import { blockAfter, type Failure, findAll, hasLine, type Reader, sumOf } from './report.ts';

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
    lines.flatMap((line, index) =>
      /^=+ (.*) =+$/.exec(line)?.[1] === title ? blockAfter(lines, index, /^=+ .* =+$/).split('\n') : [],
    );
  const errors = sections('ERRORS');
  const detail = [...new Set(findAll(errors, /^E .*/))].join('\n');
  const short = sections('short test summary info');
  // The option `-r` can leave failures out of the short summary.
  const namesOf = (word: string, section: readonly string[]): string[] => {
    const names = findAll(short, new RegExp(`^${word} ([^[]+?(?:\\[.*?\\])?)(?: - |$)`));
    return names.length > 0 ? names : findAll(section, /^_+ (?!_ )(.+) _+$/);
  };
  const failures: Failure[] = [
    ...namesOf('(?:FAILED|SUBFAIL(?:ED)?(?:\\(.*?\\)|\\[.*?\\])?)', sections('FAILURES')).map((name) => ({
      name,
    })),
    ...namesOf('ERROR', errors).map((name) => ({ name, detail })),
  ];
  return {
    passed: sumOf(summaries, /(\d+) passed/),
    failures,
    isComplete: failures.length === sumOf(summaries, /(\d+) failed/) + sumOf(summaries, /(\d+) error/),
    isStopped: hasLine(lines, /^!+ .* !+$/),
  };
};

const UNITTEST_NAME = /^(test\w*) \(([\w.]+?)(?:\.\1)?\)/;

/** The same in all versions of Python, and for all subtests. */
function unittestName(printed: string): string {
  const [, method, place] = UNITTEST_NAME.exec(printed) ?? [];
  return method === undefined ? printed : `${place} › ${method}`;
}

export const readUnittest: Reader = (lines) => {
  const RAN = /^Ran (\d+) tests? in [\d.]+s$/;
  if (!hasLine(lines, RAN)) return undefined;
  const failures = lines.flatMap((line, index): Failure[] => {
    const name = /^(?:FAIL|ERROR|UNEXPECTED SUCCESS): (.+)$/.exec(line)?.[1];
    if (name === undefined || !lines[index - 1]?.startsWith('======')) return [];
    const isWhole = /_FailedTest|^(?:setUp|tearDown)(?:Class|Module) /.test(name);
    return [
      isWhole
        ? { name, detail: blockAfter(lines, index, /^(?:======|Ran \d)/) }
        : { name: unittestName(name) },
    ];
  });
  // With `-v`. The result follows in the next line when the test has a docstring.
  const names = lines.flatMap((line, index) => {
    if (!UNITTEST_NAME.test(line)) return [];
    const name = unittestName(line);
    const result = line.includes(' ... ') ? line : (lines[index + 1] ?? '');
    const hasFailed = line.includes('_FailedTest') || failures.some((failure) => failure.name === name);
    return hasFailed || / \.\.\. (?:skipped|expected failure|ERROR)/.test(result) ? [] : name;
  });
  const summaries = findAll(lines, /^(?:OK|FAILED) \((.*)\)$/);
  const failed =
    sumOf(summaries, /(?<!expected )failures=(\d+)/) +
    sumOf(summaries, /errors=(\d+)/) +
    sumOf(summaries, /successes=(\d+)/);
  return {
    // Subtests and failed classes count as failures, but not as tests.
    passed: Math.max(0, sumOf(lines, RAN) - failed - sumOf(summaries, /skipped=(\d+)/)),
    ...(names.length > 0 && { names }),
    failures,
    isComplete: failures.length === failed,
    isStopped: false,
  };
};

export const readRspec: Reader = (lines) => {
  const summaries = findAll(lines, /^\d+ examples?, \d+ failures?.*/);
  if (summaries.length === 0) return undefined;
  // The line number is left out, because it changes when a test is added above.
  const failures = findAll(lines, /^rspec (.+ # .*)$/).map((place) => ({
    name: place.replace(/^'?(?:\.\/)?(.+?)(?::\d+|\[[\d:]+\]'?) # /, '$1 › '),
  }));
  const failed = sumOf(summaries, /(\d+) failure/);
  return {
    passed: sumOf(summaries, /(\d+) example/) - failed - sumOf(summaries, /(\d+) pending/),
    failures,
    isComplete: failures.length === failed,
    isStopped: hasLine(summaries, /outside of examples/),
  };
};

export const readMinitest: Reader = (lines) => {
  const summaries = findAll(lines, /^\d+ runs, \d+ assertions, .*/);
  if (summaries.length === 0) return undefined;
  const failures = lines.flatMap((line, index) =>
    /^(?: +\d+\) )?(?:Failure|Error):$/.test(line)
      ? findAll(lines.slice(index + 1, index + 2), /^(.+#.+?)(?: \[.*\])?:$/).map((name) => ({ name }))
      : [],
  );
  const failed = sumOf(summaries, /(\d+) failures/) + sumOf(summaries, /(\d+) errors/);
  return {
    passed: sumOf(summaries, /(\d+) runs/) - failed - sumOf(summaries, /(\d+) skips/),
    failures,
    isComplete: failures.length === failed,
    isStopped: hasLine(lines, /^Interrupted\. Exiting/),
  };
};
