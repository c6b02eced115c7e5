import { causeOf, isBlocking, lacksCheck } from '@whoosh/contracts/check-verdicts';
import { type LeftOut } from '@whoosh/environment-plan';
import { expect, test } from 'vitest';
import { repairNotices, withLeftOut, waitForAddedStep, waitForOtherSystem } from './left-out.ts';

const PASSED = { name: 'unit', status: 'passed', exit_code: 0, output: '' } as const;
const CHECK = { name: 'unit', run: 'make test', isGuessed: true, reports: [] };
const add = (leftOut: readonly Omit<LeftOut, 'file'>[], checks = [CHECK]) =>
  withLeftOut(
    [PASSED],
    { checks, repairs: [], leftOut: leftOut.map((each) => ({ ...each, file: 'ci.yml' })) },
    false,
  );

test('left-out tests wait for CI, other checks of CI are named, and a deployment is neither', () => {
  const results = add([
    { text: 'job e2e', reason: 'browser', role: 'tests' },
    { text: 'unit', reason: 'docker', role: 'tests' },
    { text: 'node 20', reason: 'matrix', role: 'variant' },
    { text: 'docker build .', reason: 'docker', role: 'build' },
    { text: 'job deploy', reason: 'publishes' },
  ]);
  expect(results[0]).toEqual({ ...PASSED, left_out: ['docker build .', 'node 20'] });
  expect(results.filter(lacksCheck).map((each) => [each.name, causeOf(each)])).toEqual([
    ['job e2e', 'left_out'],
    ['unit (in CI)', 'docker'],
  ]);
  expect(results.some(isBlocking)).toBe(false);
});

test('known failures beside a dropped line get a warning', () => {
  const plan = { repairs: [{ id: 'a', kind: 'without_line', from: 'make po', to: '', file: '' }] } as const;
  expect(repairNotices([PASSED], plan)).toEqual([]);
  expect(repairNotices([{ ...PASSED, known_failures: ['translates'] }], plan)[0]).toContain(
    'without `make po`',
  );
});

test('of the checks without a result, further tests wait for CI, and a linter is named', () => {
  const [api, lint] = [
    { ...CHECK, name: 'api', isExtra: true },
    { ...CHECK, name: 'lint', isLinter: true },
  ];
  expect(add([], [CHECK, api, lint])).toMatchObject([
    { left_out: ['lint'] },
    { name: 'api', is_left_out: true },
  ]);
});

const ON_WINDOWS = { text: 'job test', file: 'ci.yml', reason: 'machine', isOtherSystem: true } as const;

test.each([
  ['a.test.ts', "describe.runIf(isWindows)('paths', () => {", 1],
  ['test_a.py', '@pytest.mark.skipif(sys.platform != "darwin", reason="")', 1],
  ['tests/a.rs', '#[cfg(windows)]', 1],
  ['path_windows_test.go', 'package path', 1],
  ['a.test.ts', "// As on Windows.\ntest.skip('paths', () => {", 0],
])('the unrun tests of %s with %j give %d results that wait for CI', (path, after, count) => {
  expect(waitForOtherSystem([{ path, after }], { leftOut: [ON_WINDOWS] })).toHaveLength(count);
  expect(
    waitForOtherSystem([{ path, after }], { leftOut: [{ ...ON_WINDOWS, isOtherSystem: false }] }),
  ).toEqual([]);
});

test('tests that have not run wait for a step with tests that the change adds to CI, but not for a linter', () => {
  const planOf = (lines: string[], leftOut: LeftOut[] = []) => ({
    checks: lines.map((run) => ({
      name: run,
      run,
      reports: [],
      isGuessed: true,
      isLinter: /lint/.test(run),
    })),
    leftOut,
  });
  const base = planOf(['pytest'], [{ ...ON_WINDOWS, role: 'tests' }]);
  const noteOf = (...plan: Parameters<typeof planOf>) => waitForAddedStep(base, planOf(...plan))[0]?.note;
  expect(noteOf(['pytest', 'bats test'])).toContain('adds `bats test` to CI');
  expect(noteOf(['pytest'], [{ ...ON_WINDOWS, text: 'cypress run', role: 'tests' }])).toContain(
    'cypress run',
  );
  expect(noteOf(['pytest', 'npm run lint'], base.leftOut)).toBeUndefined();
});
