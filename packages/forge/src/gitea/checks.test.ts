import { expect, test } from 'vitest';
import { summarizeChecks } from './checks.ts';

test.each([
  { states: [], combined: 'none' },
  { states: ['success', 'warning', 'skipped'], combined: 'success' },
  { states: ['pending', 'success', 'error'], combined: 'failure' },
  { states: ['failure', 'success'], combined: 'failure' },
  { states: ['success', 'pending'], combined: 'pending' },
  { states: ['success', 'a word that Gitea does not know'], combined: 'pending' },
])('$states are combined to $combined', ({ states, combined }) => {
  expect(
    summarizeChecks(states.map((state) => ({ name: state, state, description: '', url: '' }))).state,
  ).toBe(combined);
});

test('a status of WHOOSH is no check', () => {
  const own = { name: 'whoosh/proof', state: 'failure', description: '', url: '' };
  expect(summarizeChecks([own])).toMatchObject({ state: 'none', failed: [], reported: [] });
});
