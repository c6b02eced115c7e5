import { expect, test } from 'vitest';
import { doubtRepeats } from './doubt-repeats.ts';

const check = (name: string, status: 'passed' | 'failed') => ({ name, status, exit_code: 0, output: '' });

test('a check that has passed only in its repeat is unknown, and a failure stays one', () => {
  const checks = [check('api', 'passed'), check('unit', 'passed'), check('web', 'failed')];
  const found = doubtRepeats({ checks, proof: undefined }, ['api', 'web']);
  expect(found.checks.map(({ status }) => status)).toEqual(['could_not_run', 'passed', 'failed']);
});
