import { expect, test } from 'vitest';
import { doubtRepeats } from './doubt-repeats.ts';

const check = (name: string, status: 'passed' | 'failed') => ({ name, status, exit_code: 0, output: '' });

test('a check that has passed only in its repeat is unknown, and a failure stays one', () => {
  const checks = [check('api', 'passed'), check('unit', 'passed'), check('web', 'failed')];
  const found = doubtRepeats({ checks, proof: undefined }, ['api', 'web']);
  expect(found.checks.map(({ status }) => status)).toEqual(['could_not_run', 'passed', 'failed']);
});

test('the base excuses a linter, and no test', () => {
  const lint = { ...check('lint', 'failed'), status: 'failed_before' } as const;
  const checks = [lint, { ...lint, name: 'api', tests: { passed: 3, failed: 1 } }];
  const found = doubtRepeats({ checks, proof: undefined }, []);
  expect(found.checks.map(({ status }) => status)).toEqual(['failed_before', 'could_not_run']);
});
