import { expect, test } from 'vitest';
import { separateTasks } from './workspace-tools.ts';

test('the mixed lines of two tasks are joined, and other lines stay', () => {
  const lines = [
    'a test$ jest',
    'b test:ci$ ava',
    'a test: one: 1',
    'b test:ci:   two',
    'a test:',
    'a test: three',
    'Exit status: 1',
  ];
  expect(separateTasks(lines.join('\n')).split('\n').slice(2)).toEqual([
    '> Task a test',
    'one: 1',
    '',
    'three',
    '> Task b test:ci',
    '  two',
    'Exit status: 1',
  ]);
});
