/** The default output of go test, cargo test, Maven Surefire, Gradle, CTest and GoogleTest. */
import { blockAfter, type Failure, findAll, hasLine, type Reader, sumOf } from './report.ts';

const GO_PACKAGE = /^(ok {2}|FAIL|\? {3})\t(\S+)(.*)$/;

/** Without `-v`, Go names no passed test. So a package that passes counts as one. */
export const readGo: Reader = (lines) => {
  if (!hasLine(lines, GO_PACKAGE)) return undefined;
  const compilerErrors = findAll(lines, /^\S+\.go:\d+:\d+: .*/).join('\n');
  const failures: Failure[] = [];
  let passed = findAll(lines, /^\s*--- PASS: /).length;
  const names: string[] = [];
  let isStopped = false;
  let printed: string[] = [];
  for (const line of lines) {
    const [, state, name = '', rest = ''] = GO_PACKAGE.exec(line) ?? [];
    if (state === undefined) {
      printed.push(line);
      continue;
    }
    const isVerbose = hasLine(printed, /^=== RUN /);
    isStopped ||= state.startsWith('ok') && isVerbose && !hasLine(printed, /PASS$/);
    if (state.startsWith('ok') && !isVerbose && !rest.includes('[no tests to run]')) passed += 1;
    for (const test of findAll(printed, /^\s*--- PASS: (\S+)/)) names.push(`${name} › ${test}`);
    const tests = findAll(printed, /^\s*--- FAIL: (\S+)/);
    if (state === 'FAIL' && rest.endsWith('failed]')) failures.push({ name, detail: compilerErrors });
    else if (state === 'FAIL' && tests.length === 0) failures.push({ name, detail: printed.join('\n') });
    else if (state === 'FAIL') {
      failures.push(...tests.map((test) => ({ name: `${name} › ${test}` })));
      // A test program that reaches its end prints this line. After a panic or an exit, its other tests have not run.
      isStopped ||= !printed.includes('FAIL');
    }
    printed = [];
  }
  const isComplete = !hasLine(printed, /^\s*--- FAIL: /);
  return { passed, names, isCoarse: names.length === 0, failures, isComplete, isStopped };
};

/** The output of Go as it would be without `-v`. Any other output stays as it is. */
export function withoutPassedGoTests(output: string): string {
  const lines = output.split('\n');
  const quiet = new Set(findAll(lines, /^\s*--- (?:PASS|SKIP): (\S+)/));
  let isQuiet = false;
  return lines
    .filter((line) => {
      const [, sign, name] = /^\s*(===|---) [A-Z]+:? +(\S+)/.exec(line) ?? [];
      if (name !== undefined) isQuiet = quiet.has(name);
      else if (GO_PACKAGE.test(line) || /^(?:PASS|FAIL|panic: .*)$/.test(line)) isQuiet = false;
      return !isQuiet && sign !== '===';
    })
    .join('\n');
}

export const readCargo: Reader = (lines) => {
  const started = findAll(lines, /^running \d+ tests?$/).length;
  if (started === 0) return undefined;
  const summaries = findAll(lines, /^test result: (.*)$/);
  // The list at the end of each program is also there with `--quiet`.
  const failures = lines.flatMap((line, index) =>
    line === 'failures:'
      ? findAll(blockAfter(lines, index, /^(?! {4})/).split('\n'), /^ {4}(.+?)(?: \(line \d+\))?$/)
      : [],
  );
  return {
    passed: sumOf(summaries, /(\d+) passed/),
    names: findAll(lines, /^test (.+?)(?: \(line \d+\))?(?: - (?:should panic|compile.*))? \.\.\. ok$/),
    failures: failures.map((name) => ({ name })),
    isComplete: summaries.length === started && failures.length === sumOf(summaries, /(\d+) failed/),
    isStopped:
      hasLine(lines, /^error: (?:doc)?test failed/) && !hasLine(lines, /^error: \d+ targets? failed/),
  };
};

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
    passed: sumOf(summaries, /run: (\d+)/) - failed - sumOf(summaries, /Skipped: (\d+)/),
    failures: names.map((name) => ({ name })),
    isComplete: names.length >= failed,
    isStopped: hasLine(lines, /^\[INFO\] .* SKIPPED$|The forked VM terminated/),
  };
};

/** Gradle prints its counts only after a failure. Its JUnit files have the rest. */
export const readGradle: Reader = (lines) => {
  const summaries = findAll(lines, /^\d+ tests? completed, .*/);
  const tasks = findAll(lines, /^> Task \S*:test(?: .*|$)/);
  const hasNoTests = tasks.length > 0 && tasks.every((task) => task.endsWith(' NO-SOURCE'));
  const isStopped = hasLine(lines, /Process 'Gradle Test Executor \d+' finished with non-zero/);
  if (summaries.length === 0 && !hasNoTests && !isStopped) return undefined;
  const failures = findAll(lines, /^(?!> Task)(\S.* > .+) FAILED$/).map((name) => ({ name }));
  const failed = sumOf(summaries, /(\d+) failed/);
  return {
    passed: sumOf(summaries, /^(\d+)/) - failed - sumOf(summaries, /(\d+) skipped/),
    failures,
    isComplete: failures.length === failed,
    isStopped,
  };
};

/** A test of CTest is a whole program, so its output belongs to its failure. */
export const readCtest: Reader = (lines) => {
  if (!hasLine(lines, /^Test project /)) return undefined;
  const RESULT =
    /^ *\d+\/\d+ Test +#\d+: (.+?) \.*(?: +|(?:\w+ aborted)?\*{3})(Passed|Failed|Skipped|Not Run|Exception|Timeout)(.*)/;
  const failures: Failure[] = [];
  const names: string[] = [];
  for (const [index, line] of lines.entries()) {
    const [, name, state = '', rest = ''] = RESULT.exec(line) ?? [];
    if (name === undefined || state === 'Skipped' || rest.includes('(Disabled)')) continue;
    const output = blockAfter(lines, index, /^ *(?:Start +\d+: |\d+\/\d+ Test +#|\d+% tests passed)/);
    // The reader of GoogleTest compares the single tests of such a program.
    const hasOwnReport = /^\[ {2}FAILED {2}\] \d+ tests?, listed below/m.test(output);
    if (state === 'Passed') names.push(name);
    else failures.push(hasOwnReport ? { name } : { name, detail: `${state}\n${output}` });
  }
  const summaries = findAll(lines, /^\d+% tests passed.*|^No tests were found/);
  const isComplete = summaries.length > 0 && failures.length === sumOf(summaries, /(\d+) tests failed/);
  return { passed: names.length, names, isCoarse: true, failures, isComplete, isStopped: false };
};

export const readGoogleTest: Reader = (lines) => {
  const started = findAll(lines, /^\[={10}\] Running \d+ test/).length;
  if (started === 0) return undefined;
  const names = findAll(lines, /^\[ {2}FAILED {2}\] ([^\s,]+).* \(\d+ ms\)$/);
  const hasEnded = findAll(lines, /^\[={10}\] \d+ tests? from .* ran\./).length === started;
  return {
    passed: sumOf(lines, /^\[ {2}PASSED {2}\] (\d+) test/),
    names: findAll(lines, /^\[ {7}OK \] (\S+)/),
    failures: names.map((name) => ({ name })),
    isComplete: hasEnded && names.length === sumOf(lines, /^\[ {2}FAILED {2}\] (\d+) tests?, listed/),
    isStopped: false,
  };
};
