import type { environments } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { verdictText } from './run-text.ts';

test.each([
  ['passed', 'All steps and checks have passed.'],
  ['could_not_run', 'No step or check has failed, but these could not run: make docs.'],
])('a passed run whose second check has the status %s says: %s', (status, text) => {
  const checks = [
    { name: 'npm test', status: 'passed' },
    { name: 'make docs', status },
  ];
  expect(verdictText({ status: 'passed', reason: null, report: { checks } } as environments.RunView)).toBe(
    text,
  );
});
