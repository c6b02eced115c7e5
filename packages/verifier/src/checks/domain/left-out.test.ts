import { causeOf, isBlocking, lacksCheck } from '@whoosh/contracts/check-verdicts';
import { type LeftOut } from '@whoosh/environment-plan';
import { expect, test } from 'vitest';
import { repairNotices, withLeftOut } from './left-out.ts';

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
