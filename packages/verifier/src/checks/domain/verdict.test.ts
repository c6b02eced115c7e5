/**
 * The `testdata/checks/` of each runner has its real output. In `base`, the test "reads rows" fails. `same` adds a test that passes, `new` breaks
 * the test "adds", and `broken` adds a crash or an error outside of a test.
 */
import { work } from '@whoosh/contracts';
import { causeOf, isSetupProblem } from '@whoosh/contracts/check-verdicts';
import { runnerRequest } from '@whoosh/ecosystems/runners';
import { describe, expect, test } from 'vitest';
import { readRecordedOutput } from '../../../test/recorded-output.ts';
import { LAST_COMMAND_MARK, prepareLine } from './command-line.ts';
import { type FinishedCheck, outcomeOf } from './outcome.ts';
import { checkResult, ignoredFailureNotices } from './verdict.ts';

type Run = Partial<FinishedCheck> & { readonly output: string; readonly report?: string };

function recorded(runner: string, variant = 'base'): Run {
  return (readRecordedOutput(`checks/${runner}`) as Record<string, Run>)[variant]!;
}

const CHECK = { name: 'test', run: 'sh test.sh', isGuessed: true, reports: [] };
const DEFAULTS = {
  line: 'sh test.sh',
  isChain: false,
  isCut: false,
  checkout: '/checkout',
  home: '/run/home',
};
const outcome = (run: Run) =>
  outcomeOf({ ...DEFAULTS, exitCode: 1, reports: [], wholeOutput: run.output, ...run });
const compare = (head: Run, base: Run, missing: string[] = []) =>
  checkResult(CHECK, outcome(head), missing, { outcome: outcome(base), missing });
const append = (run: Run, text: string): Run => ({ ...run, output: run.output + text });

describe.each([
  ['node20-tap', ['math › reads rows', 'b.test.mjs'], 'math › adds'],
  ['node26-tap', ['math › reads rows', 'b.test.mjs'], 'math › adds'],
  ['node20-spec', ['math › reads rows', 'b.test.mjs'], 'math › adds'],
  ['node26-spec', ['math › reads rows', 'b.test.mjs'], 'math › adds'],
  ['tape', ['reads rows › should be strictly equal'], 'adds › should be strictly equal'],
  ['jest', ['a.test.js › math › reads rows'], 'a.test.js › math › adds'],
  ['vitest', ['a.test.js > math > reads rows'], 'a.test.js > math > adds'],
  ['mocha', ['math › reads rows'], 'math › adds'],
  ['ava', ['a › reads rows'], 'a › adds'],
  ['pytest', ['test_a.py::Math::test_reads_rows'], 'test_a.py::Math::test_adds'],
  ['unittest', ['test_a.Math › test_reads_rows'], 'test_a.Math › test_adds'],
  ['rspec', ['spec/a_spec.rb › math reads rows'], 'spec/a_spec.rb › math adds'],
  [
    'go',
    ['example.com/m/a › TestRows', 'example.com/m/a › TestRows/reads_rows'],
    'example.com/m/a › TestAdds',
  ],
  [
    'go-v',
    ['example.com/m/a › TestRows', 'example.com/m/a › TestRows/reads_rows'],
    'example.com/m/a › TestAdds',
  ],
  ['cargo', ['reads_rows'], 'adds'],
  ['maven', ['MathTest.readsRows'], 'MathTest.adds'],
  ['gradle', ['MathTest > readsRows'], 'MathTest > adds'],
  ['ctest', ['rows'], 'adds'],
  ['gtest', ['Math.ReadsRows'], 'Math.Adds'],
])('the output of %s', (runner, known, added) => {
  const withBase = (variant: string) => compare(recorded(runner, variant), recorded(runner));

  test('with one more passing test fails in the same way', () => {
    expect(withBase('same')).toMatchObject({ status: 'failed_before', known_failures: known });
  });

  test('with a broken test names it as new', () => {
    expect(withBase('new')).toMatchObject({ status: 'failed', new_failures: [added], known_failures: known });
  });

  test('with a crash beside the known failure has failed if that costs a test, and else is not checked', () => {
    const losesNoTest = /^(?:node|ctest|go$)/.test(runner);
    expect(withBase('broken').status).toBe(losesNoTest ? 'could_not_run' : 'failed');
  });
});

describe.each([
  ['pytest', 'test_a.Math › test_reads_rows', 'test_a.Math › test_adds'],
  ['vitest', 'a.test.js › math > reads rows', 'a.test.js › math > adds'],
])('the JUnit file of %s', (runner, known, added) => {
  const silent = (variant: string): Run => ({ output: '', reports: [recorded(runner, variant).report] });

  test('decides without any output', () => {
    expect(compare(silent('same'), silent('base'))).toMatchObject({
      status: 'failed_before',
      known_failures: [known],
    });
    expect(compare(silent('new'), silent('base'))).toMatchObject({ status: 'failed', new_failures: [added] });
    expect(compare(silent('broken'), silent('base')).status).toBe('failed');
  });

  test('proves nothing when it is cut off or unreadable', () => {
    const { report = '' } = recorded(runner);
    expect(compare({ output: '', reports: [report.slice(0, -30)] }, silent('base')).status).toBe('failed');
    expect(compare({ output: '', reports: [report, undefined] }, silent('base')).status).toBe(
      'could_not_run',
    );
  });
});

describe('a known failure does not hide', () => {
  const base = recorded('pytest');

  test('a finding of a linter in the same check', () => {
    const result = compare(append(base, 'app.py:3:1: F401 os is unused\n'), base);
    expect(result).toMatchObject({ status: 'failed', note: expect.stringContaining('F401') });
  });

  test('tests that no longer run', () => {
    const result = compare({ output: base.output.replace('2 passed', '1 passed') }, base);
    expect(result).toMatchObject({
      status: 'failed',
      note: expect.stringContaining('2 tests pass there, and 1'),
    });
  });

  test('another test of the same name', () => {
    const [first, second] = ['not ok 1 works\nok 2 works\n1..2\n', 'ok 1 works\nnot ok 2 works\n1..2\n'];
    expect(compare({ output: second }, { output: first }).new_failures).toEqual(['works (2)']);
  });

  test('other values in a file that fails as a whole on both sides', () => {
    const failing = (values: string) => ({
      output: recorded('node26-spec').output.replaceAll('no server', values),
    });
    expect(compare(failing('3 !== 4'), failing('1 !== 2')).status).toBe('could_not_run');
  });

  test('a package that no longer compiles', () => {
    expect(compare(recorded('go-build'), recorded('go')).new_failures).toEqual(['example.com/m/b']);
  });

  test('what a cut output has lost', () => {
    expect(compare({ ...base, isCut: true }, base).status).toBe('could_not_run');
  });

  test('a crash after the last test', () => {
    expect(compare({ ...base, exitCode: 139 }, base).status).toBe('could_not_run');
  });
});

test.each<[string, Run, RegExp]>([
  ['pytest -x', recorded('pytest-x'), /further tests/],
  ['cargo test without --no-fail-fast', recorded('cargo-x'), /further tests/],
  ['an exit in a Go test', recorded('go', 'broken'), /further tests/],
  ['mocha --bail', { ...recorded('mocha'), line: 'mocha --bail' }, /further tests/],
  ['an error during collection', recorded('pytest', 'broken'), /No module named/],
  ['a suite that does not load', recorded('rspec', 'broken'), /before any single test/],
  [
    'a compiler error',
    { line: 'cargo test', output: 'error: could not compile `m`' },
    /before any single test/,
  ],
  ['a missing program', { exitCode: 127, output: 'sh: 1: tox: not found' }, /tox: not found/],
  [
    'a program that make misses',
    { exitCode: 2, output: 'make: *** [Makefile:2: test] Error 127\n' },
    /Error 127/,
  ],
  ['the time limit', { exitCode: null, output: '' }, /time limit/],
  ['the first command of a chain', { isChain: true, output: 'lint: bad' }, /chain/],
  ['a chain in an npm script', append(recorded('mocha'), '> mocha && eslint .\n'), /chain/],
])('%s on both sides means that the check could not run', (_, run, note) => {
  expect(compare(run, run)).toMatchObject({ status: 'could_not_run', note: expect.stringMatching(note) });
});

test.each<[string, Run]>([
  ['pytest without a short summary', recorded('pytest-rn')],
  ['cargo test --quiet', recorded('cargo-q')],
  [
    'a package that does not compile, beside tests that pass',
    append(recorded('go-build'), 'ok  \tm/d\t0.1s\n'),
  ],
  ['the last command of a chain', { ...append(recorded('mocha'), `${LAST_COMMAND_MARK}\n`), isChain: true }],
  ['tests after a linter in an npm script', append(recorded('mocha'), '> eslint . && mocha\n')],
])('%s on both sides fails in the same way', (_, run) => {
  expect(compare(run, run).status).toBe('failed_before');
});

describe('without a report', () => {
  test('paths, ports, times and ids do not count', () => {
    const run = (checkout: string, n: number): Run => ({
      checkout,
      output: `2026-01-0${n}T10:00:0${n}Z ${checkout}/db.sh: pid 1${n} gives up on 127.0.0.1:4000${n} after ${n}.5s, see /tmp/log.x${n}Yz`,
    });
    expect(compare(run('/a', 1), run('/b/c', 2))).toMatchObject({
      status: 'could_not_run',
      base_output: expect.stringContaining('Z db.sh'),
    });
  });

  test.each([
    ['expected 3, got 4', 'expected 3, got 5'],
    ['a.py: bad\nb.py: bad', 'a.py: bad'],
    ['a.py: bad\na.py: bad', 'a.py: bad'],
    ['at test.js:12:15', 'at test.js:14:15'],
    ['Built ant\nerror: Failed to build bee', 'Built cat\nerror: Failed to build dog'],
    ['b.c:9:1: error: old', 'b.c:3:1: error: old'],
    ['warning: unused\n --> src/a.rs:3:5', 'error: no linker'],
  ])('%j instead of %j blames nobody', (head, base) => {
    const result = compare({ output: head }, { output: base });
    expect(result).toMatchObject({ status: 'could_not_run', output: head, base_output: base });
    expect(isSetupProblem(result)).toBe(true);
  });

  test.each([
    'b.c:3:1: error: new',
    'README.md:3 MD013 Line length',
    'notes.txt:3: teh ==> the',
    '[ERROR] /src/Cart.java:[3,5] cannot find symbol',
    'F401 `os` imported but unused\n --> cart.py:1:8',
    'error[E0308]: mismatched types\n  --> src/cart.rs:3:5',
  ])('the new finding %j blames the change', (finding) => {
    const output = 'a.c:1:1: error: old\n';
    expect(compare({ output: output + finding }, { output }).status).toBe('failed');
  });
});

test('a failed test blames the change when the base has no test to run', () => {
  expect(compare(recorded('jest'), { output: 'npm error Missing script: "test"' }).status).toBe('failed');
});

test('a known failure whose message varies still passes, and a further error is not checked', () => {
  const run = (...errors: string[]) => ({
    output: ['TAP version 13', 'ok 1 - adds', 'not ok 2 - asks', ...errors, '1..2'].join('\n'),
  });
  const base = run('# Error: ant has no answer');
  expect(compare(run('# Error: bee has no answer'), base).status).toBe('failed_before');
  const further = compare(run('# Error: ant has no answer', '# TypeError: late'), base);
  expect(further).toMatchObject({ status: 'could_not_run', cause: 'incomplete' });
});

test.each([127, null])('the exit code %s blames the change only where tests pass on the base', (exitCode) => {
  expect(compare({ exitCode, output: '' }, { output: '' }).status).toBe('could_not_run');
  expect(compare({ exitCode, output: '' }, recorded('jest')).status).toBe('failed');
});

test('after a failed recognised step, an equal failure is known, and a new one has failed', () => {
  const missing = ['The step has failed.'];
  expect(compare(recorded('jest'), recorded('jest'), missing).status).toBe('failed_before');
  expect(compare(recorded('jest', 'new'), recorded('jest'), missing).status).toBe('failed');
});

test.each([
  [20, 2, 'failed_before'],
  [6, 4, 'could_not_run'],
])(
  'after a step that fails on both sides, %i passed and %i failed tests are %s',
  (passed, failed, status) => {
    const lines = Array.from(
      { length: passed + failed },
      (_, at) => `${at < passed ? 'ok' : 'not ok'} ${at + 1} - case ${at}`,
    );
    const run = { output: ['TAP version 13', ...lines, `1..${lines.length}`].join('\n') };
    expect(compare(run, run, ['The step has failed.']).status).toBe(status);
  },
);

test.each([
  ['node26-tap', 'no server'],
  ['go-build', 'b_test.go:4:13'],
])('a failure of %s keeps its text when much output follows', (runner, text) => {
  const { output } = outcome(append(recorded(runner), 'a line of a log\n'.repeat(5_000)));
  expect(output).toContain(text);
  expect(output.length).toBeLessThanOrEqual(work.CHECK_OUTPUT_CHARACTERS_MAX);
});

test('a failed test behind the exit code 0 gets a notice', () => {
  const check = { name: 'test', run: 'pytest | tee log', isGuessed: false, reports: [] };
  const notices = (exitCode: number) =>
    ignoredFailureNotices(check, outcome({ ...recorded('pytest'), exitCode }));
  expect([notices(0), notices(1)]).toEqual([[expect.stringContaining('test_reads_rows')], []]);
});

test('a recognised check that passes without a test says so', () => {
  const [none, some] = [recorded('go-none'), { exitCode: 0, output: 'ok  \tm\t0.1s\n' }];
  expect(compare(none, none)).toMatchObject({ has_no_tests: true, cause: 'no_tests' });
  expect(compare(some, none).has_no_tests).toBeUndefined();
  expect(compare(none, some).status).toBe('failed');
});

test.each([
  [
    'a Go package whose tests are all skipped',
    0,
    '=== RUN   TestA\n--- SKIP: TestA (0.00s)\nPASS\nok  \tm\t0.1s\n',
  ],
  ['a helper file of node:test', 1, 'ok 1 - test/helpers.js\nnot ok 2 - reads rows\n1..2\n'],
])('%s is no passed test', (_, exitCode, output) => {
  expect(compare({ exitCode, output }, { exitCode, output })).toMatchObject({
    cause: 'nothing_passes',
    tests: { passed: 0 },
  });
});

test.each([
  ['python3 -m pytest -q', '.'],
  ['npm test', '  ●  process.exit called with "0"\n'],
  ['go test ./...', '=== RUN   TestA\n--- PASS: TestA (0.00s)\n=== RUN   TestB\nok  \tm\t0.1s\n'],
])('%s has not passed when a test ends its process with the exit code 0', (line, output) => {
  expect(compare({ line, output, exitCode: 0 }, { exitCode: 0, output: '' }).status).toBe('failed');
});

test.each([
  ['npm test', 'npm test'],
  ['cd web && npm test', 'cd web && npm test'],
  ['lint "a && b" && test', `lint "a && b" && echo '${LAST_COMMAND_MARK}' && test`],
  ['a && b || c', 'a && b || c'],
  ['A=1 cargo test -- --nocapture', 'A=1 cargo test --no-fail-fast -- --nocapture'],
  ['cargo test --no-fail-fast', 'cargo test --no-fail-fast'],
  ['cargo test-all', 'cargo test-all'],
  ['make && ctest', `make && echo '${LAST_COMMAND_MARK}' && ctest --output-on-failure`],
  ['./gradlew test', './gradlew --continue test'],
  ['a && "', 'a && "'],
])('the line %s runs as %s', (line, prepared) => {
  expect(prepareLine(line, runnerRequest('/reports', {})).line).toBe(prepared);
});

describe('tests that need Docker', () => {
  const NO_RUNTIME = '\nError: Could not find a working container runtime strategy\n';
  const LEFT_TO_CI = { status: 'could_not_run', cause: 'docker' };

  test.each([
    NO_RUNTIME,
    'sh: 1: docker: not found',
    'test.sh: line 3: docker-compose: command not found',
    'make: docker: No such file or directory',
    'exec: "docker": executable file not found in $PATH',
    "FileNotFoundError: [Errno 2] No such file or directory: 'docker'",
    'Cannot connect to the Docker daemon at unix:///var/run/docker.sock. Is the docker daemon running?',
    'Error: connect ECONNREFUSED /var/run/docker.sock',
    'E   docker.errors.DockerException: Error while fetching server API version',
    'java.lang.IllegalStateException: Could not find a valid Docker environment.',
    'panic: rootless Docker not found',
  ])('are left to CI when both sides print %j', (output) => {
    expect(compare({ output }, { output })).toMatchObject(LEFT_TO_CI);
  });

  test('are no known failures beside tests that pass, and hide no test that the change breaks', () => {
    const run = (variant: string) => append(recorded('jest', variant), NO_RUNTIME);
    expect(compare(run('same'), run('base'))).toMatchObject(LEFT_TO_CI);
    expect(compare(run('new'), run('base')).status).toBe('failed');
  });

  test('fail when only the change needs it', () => {
    expect(compare({ output: NO_RUNTIME }, { output: '', exitCode: 0 }).status).toBe('failed');
  });
});

test('a download that the proxy refuses on both sides is no fault of the base branch', () => {
  const run = { output: 'error: Request failed after 3 retries\n  cause: tunnel error: unsuccessful\n' };
  expect(compare(run, run)).toMatchObject({
    status: 'could_not_run',
    cause: 'machine',
    note: 'It cannot reach a host through the proxy. It prints “cause: tunnel error: unsuccessful”.',
  });
  expect(compare(run, { exitCode: 0, output: 'ok' }).status).toBe('failed');
});

test('a part of a check that lacks the network on both sides is the cause, although the tests pass and the outputs differ', () => {
  const tox = (digest: string, more = '') => ({
    output: `=== 5 passed in 0.1s ===\nWARNING: no inventory: Tunnel connection failed: 403\nshop @ ${digest}\n${more}`,
  });
  expect(compare(tox('abc'), tox('xyz'))).toMatchObject({ status: 'could_not_run', cause: 'machine' });
  expect(compare(tox('abc', 'TypeError: no name'), tox('xyz')).cause).not.toBe('machine');
});

test.each([
  ['go test -json ./... | tparse -follow || true', 'bash: line 1: tparse: command not found', 'program'],
  ['pytest || true', 'sh: 1: pytest: not found', 'program'],
  ['npm test || true', '> jest\nsh: 1: jest: not found', 'program'],
  ['python -m pytest | tee log', '/usr/bin/python: No module named pytest', 'program'],
  ['make test', 'sh: 1: pytest: not found\nmake: [test] Error 127 (ignored)', 'program'],
  ['cd web && { sh test.sh || echo "It fails"; }', 'wrong', 'ignored'],
  ['npm test', '> sh test.sh || exit 0\nwrong', 'ignored'],
  ['sh test.sh || exit 1', 'fine', undefined],
  ['make test', 'sh test.sh\nwrong\nmake: [Makefile:2: test] Error 1 (ignored)', 'ignored'],
  ['pytest > log', 'sh: 1: uname: not found', undefined],
  ['notify || true; sh test.sh', 'sh: 1: notify: not found', undefined],
])('%s with the exit code 0 and only %j has the cause %s', (line, output, cause) => {
  const run = { line, output, exitCode: 0 };
  const result = compare(run, run);
  expect([result.status, causeOf(result)]).toEqual([cause ? 'could_not_run' : 'passed', cause]);
});
