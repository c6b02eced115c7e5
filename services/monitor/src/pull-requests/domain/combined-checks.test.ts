import { expect, test } from 'vitest';
import { combineChecks } from './combined-checks.ts';

test.each([
  { states: [], combined: 'none' },
  { states: ['success', 'warning', 'skipped'], combined: 'success' },
  { states: ['pending', 'success', 'error'], combined: 'failure' },
  { states: ['failure', 'success'], combined: 'failure' },
  { states: ['success', 'pending'], combined: 'pending' },
  { states: ['success', 'a word that Gitea does not know'], combined: 'pending' },
])('$states are combined to $combined', ({ states, combined }) => {
  expect(combineChecks(states)).toBe(combined);
});
