import { expect, test } from 'vitest';
import { showAnswers } from './show-answers.ts';

test('each answer replaces its entry, and an allowed test is no failure', () => {
  const statuses = new Map<unknown, unknown>();
  const paths = ['a.snap'];
  const show = showAnswers({ add: ({ id, status }) => void statuses.set(id, status), newId: () => '1' }, [
    { by: 'ada', paths },
  ]);
  const checks = [{ name: 'test', status: 'failed', exit_code: 1, output: '' }] as const;
  show({ checks });
  expect([...statuses]).toEqual([['row:1:checks', 'failed']]);
  show({ checks, open: ['proof', 'weakened'] });
  expect([...statuses.values()]).toEqual(['failed', 'running', 'running']);
  const found = { verdict: 'unknown', kind: 'fix', is_kind_claimed: false } as const;
  show({ checks, proof: { ...found, tests: [], weakened: ['Changed.'], weakened_files: paths } });
  expect([...statuses.values()]).toEqual(['failed', undefined, 'done']);
});
