/** The `testdata/proofs/` of each runner has small changes with its real output: on the base, with only the tests, and with the change. */
import { expect, test } from 'vitest';
import { readRecordedOutput } from '../../../../test/recorded-output.ts';
import { type FinishedCheck, outcomeOf, textOf, type Run } from '../../../checks/domain/outcome.ts';
import { isStaticCheck } from '../../../checks/domain/static-checks.ts';
import { divideChange } from '../change/change.ts';
import { type ChangedFile } from '../change/changed-file.ts';
import { findMissing } from './compare-reports.ts';
import { judgeCheck } from './judge-check.ts';
import { verdictOf } from './verdict.ts';

type Recorded = Pick<FinishedCheck, 'exitCode' | 'output'> & Partial<FinishedCheck>;
type Example = Record<'base' | 'tested' | 'head', Recorded> & { line: string; files: ChangedFile[] };

function recorded(name: string): Example {
  return readRecordedOutput(`proofs/${name}`) as Example;
}

function runOf(line: string, run: Recorded): Run {
  const defaults = { line, isChain: false, isCut: false, checkout: '/checkout', home: '/home' };
  const finished = { ...defaults, reports: [], wholeOutput: run.output, ...run };
  return { ...outcomeOf(finished), text: textOf(finished) };
}

function judge({ line, files, base, tested, head }: Example) {
  const change = divideChange(files, { commands: line, areNew: false });
  const check = { name: 'test', run: line, isGuessed: false, reports: [] };
  const runs = { check, base: runOf(line, base), tested: runOf(line, tested), head: runOf(line, head) };
  const found = verdictOf([judgeCheck(runs, change)], change);
  return found && { ...found, note: found.notes.join(' ') };
}

const replaced = (run: Recorded, text: string | RegExp, by: string): Recorded => ({
  ...run,
  output: run.output.replace(text, by),
});
const unknown = (text: string) => ({ verdict: 'unknown', note: expect.stringContaining(text) });

test.each([
  ['go-table', 'm › TestAbs'],
  ['cargo-inline', 'tests::negates'],
  ['pytest-parameters', 'test_size › test_two[-2]'],
  ['maven', 'MTest › negates'],
  ['jest', 'test/abs.test.js › abs › drops the sign'],
  ['vitest', 'test/abs.test.js > abs > drops the sign'],
  ['mocha', 'abs › drops the sign'],
  ['minitest', 'MTest#test_negates'],
  ['ctest', 'tests/minus.c'],
])('%s names the test that fails only without the change', (name, failing) => {
  expect(judge(recorded(name))).toMatchObject({ verdict: 'proven', tests: [failing], note: '' });
});

test.each([
  ['go-table', 'abs_test.go:11: wrong for -1'],
  ['pytest-parameters', 'assert -2 == 2'],
  ['maven', 'java.lang.AssertionError: expected:<1> but was:<-1>'],
  ['mocha', 'AssertionError [ERR_ASSERTION]: -1 == 1'],
  ['ctest', undefined],
])('%s quotes the failure without the change as %j', (name, failure) => {
  expect(judge(recorded(name))?.failure).toBe(failure);
});

test.each([
  ['go-build', 'neg_test.go › TestNeg'],
  ['cargo-module', 'src/neg.rs › negates'],
  ['pytest-import', 'test_neg.py › test_negates'],
  ['maven-build', 'src/test/java/NegTest.java › negates'],
])('%s shows only that the code is new', (name, failing) => {
  expect(judge(recorded(name))).toMatchObject({
    finding: 'new_code',
    note: expect.stringContaining(failing),
  });
});

test.each(['cargo-anyway', 'jest-anyway'])('%s passes without the change', (name) => {
  expect(judge(recorded(name))).toMatchObject({ verdict: 'passes_without' });
});

test.each(['go-skipped', 'maven-unmatched'])('%s does not compile on the base, but runs nowhere', (name) => {
  expect(judge(recorded(name))).toMatchObject(unknown('no new or changed test runs'));
});

test.each(['go-tag', 'pytest-deselected'])('the counts of %s do not tell whether the test runs', (name) => {
  expect(judge(recorded(name))).toBeUndefined();
});

test.each(['go-table', 'maven', 'jest', 'ctest', 'go-build'])(
  '%s is no proof when the base fails in the same way',
  (name) => {
    const example = recorded(name);
    expect(judge({ ...example, base: example.tested })).toMatchObject(unknown('already fails on the base'));
  },
);

test.each(['go-table', 'cargo-inline', 'maven', 'minitest'])(
  '%s is no proof when the change does not help',
  (name) => {
    const example = recorded(name);
    expect(judge({ ...example, head: example.tested })).toMatchObject(unknown('also fails with the change'));
  },
);

test.each(['cargo-inline', 'maven', 'jest', 'mocha', 'minitest'])(
  '%s is no proof when the test is missing in the run with the change',
  (name) => {
    const example = recorded(name);
    expect(judge({ ...example, head: example.base })).toMatchObject(unknown('may be skipped'));
  },
);

test('tests that cannot be loaded with the change have not run', () => {
  const example = recorded('pytest-import');
  expect(judge({ ...example, head: example.tested })).toMatchObject({ finding: 'not_run' });
});

test('a failure of a test that the change does not touch is no proof', () => {
  const example = recorded('jest');
  const tested = replaced(replaced(example.tested, /abs\.test/g, 'net.test'), /drops the sign/g, 'connects');
  expect(judge({ ...example, tested })).toMatchObject(unknown('may fail at random'));
});

test('a test that only times out is no proof', () => {
  const example = recorded('mocha');
  const tested = replaced(example.tested, /AssertionError[^]*/, 'Error: Timeout of 2000ms exceeded.');
  expect(judge({ ...example, tested })).toMatchObject(unknown('times out'));
});

test('a missing package is a dependency only when the change lists other dependencies', () => {
  const example = recorded('pytest-import');
  const tested = replaced(
    example.tested,
    /ImportError: cannot import.*/g,
    "ModuleNotFoundError: No module named 'yaml'",
  );
  const listed = { path: 'requirements-dev.txt', before: '', after: 'PyYAML\n' };
  expect(judge({ ...example, tested, files: [...example.files, listed] })).toMatchObject(
    unknown('"yaml" is missing'),
  );
  expect(judge({ ...example, files: [...example.files, listed] })).toMatchObject({ finding: 'new_code' });
});

test('a runner that names no passed test shows lost tests by its count', () => {
  const { line, base, head } = recorded('jest');
  const change = divideChange([], { commands: line, areNew: false });
  const compare = (now: Recorded) =>
    findMissing({ name: 'jest', base: runOf(line, head), head: runOf(line, now) }, [], change);
  expect(compare(base)).toEqual(['The check "jest" runs 2 tests on the base, and 1 with the change.']);
  expect(compare(head)).toEqual([]);
});

test.each([
  ['npm run lint', true],
  ['npx tsc --noEmit', true],
  ['npm run test:types', true],
  ['mypy src tests', true],
  ['ruff check tests', true],
  ['cargo clippy --tests', true],
  ['go vet ./...', true],
  ['shellcheck tests/*.sh', true],
  ['make lint', true],
  ['npm run build', true],
  ['cmake -S . -B b && cmake --build b', true],
  ['cmake --build b && ctest --test-dir b', false],
  ['npm run lint && npm test', false],
  ['npm test && npm run lint', false],
  ['./gradlew build', false],
  ['./build/run_tests', false],
  ['sh tests/format.sh', false],
  ['cd build && make check', false],
  ['./ci.sh', false],
])('%j runs no test: %s', (run, isStatic) => {
  expect(isStaticCheck({ name: run, run })).toBe(isStatic);
});

test.each([
  ["has no exported member 'sign'", { finding: 'new_code' }],
  ["Type 'string' is not assignable to type 'number'", unknown('type check')],
])('a type check before the tests that says %j', (error, expected) => {
  const example = recorded('vitest');
  const files = [
    ...example.files,
    { path: 'more.ts', before: '', after: 'export const sign = 1;' },
    { path: 'more.test.ts', before: undefined, after: "test('signs', () => {\n  assert(sign);\n});" },
  ];
  const tested = { exitCode: 2, output: `more.test.ts(1,10): error TS2305: ${error}.\n` };
  expect(judge({ ...example, files, tested })).toMatchObject(expected);
});

test('the example of a new function needs the new code, although the base passes without it', () => {
  const run = (...names: string[]) => ({
    exitCode: 0,
    output: `running ${names.length} tests\n${names.map((name) => `test ${name} ... ok\n`).join('')}\ntest result: ok. ${names.length} passed; 0 failed; 0 ignored; 0 measured; 0 filtered out; finished in 0.00s\n`,
  });
  const item = (name: string) =>
    `/// \`\`\`\n/// assert_eq!(m::${name}(), 2);\n/// \`\`\`\npub fn ${name}() -> u8 { 2 }\n`;
  const files = [{ path: 'src/lib.rs', before: item('fee'), after: item('tax') + item('fee') }];
  const base = run('src/lib.rs - fee (line 1)');
  const head = run('src/lib.rs - tax (line 1)', 'src/lib.rs - fee (line 5)');
  expect(judge({ line: 'cargo test', files, base, tested: base, head })).toMatchObject({
    finding: 'new_code',
    note: expect.stringContaining('They pass now: src/lib.rs - tax.'),
  });
});
