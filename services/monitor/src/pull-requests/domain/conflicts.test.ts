import { expect, test } from 'vitest';
import { CONFLICT_AFTER_MS, Conflicts, type MergeState } from './conflicts.ts';

const LATER = CONFLICT_AFTER_MS;

test.each<{ name: string; seen: [mergeable: boolean | null, at: number][]; states: MergeState[] }>([
  {
    name: 'Gitea has only looked',
    seen: [
      [false, 0],
      [true, 1],
      [false, LATER],
    ],
    states: ['checking', 'clean', 'checking'],
  },
  {
    name: 'a conflict lasts',
    seen: [
      [false, 0],
      [false, LATER - 1],
      [false, LATER],
    ],
    states: ['checking', 'checking', 'conflict'],
  },
  { name: 'a draft', seen: [[null, 0]], states: ['clean'] },
])('$name: $states', ({ seen, states }) => {
  const conflicts = new Conflicts();
  expect(seen.map(([mergeable, at]) => conflicts.observe('a', mergeable, at))).toEqual(states);
});

test('another commit begins again', () => {
  const conflicts = new Conflicts();
  conflicts.observe('a', false, 0);
  expect(conflicts.observe('b', false, LATER)).toBe('checking');
});
