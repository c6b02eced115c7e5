import { expect, test } from 'vitest';
import { type KnownTarget, reconcileTargets } from './scrape-targets.ts';

/** Each letter is a replica, and the keys are minutes. Capitals belong to another service. */
test.each([
  ['a lost replica stays', { 0: 'ab', 1: 'a', 60: 'a' }, 'ab'],
  ['it goes after an hour', { 0: 'ab', 61: 'a' }, 'a'],
  ['a restart replaces it', { 0: 'ab', 1: 'a', 9: 'ac' }, 'ac'],
  ['another service does not', { 0: 'ab', 1: 'aC' }, 'abC'],
  ['one new replica replaces only one', { 0: 'ab', 1: 'c', 2: 'c' }, 'bc'],
  ['an update that starts the new ones first leaves none', { 0: 'ab', 1: 'abc', 2: 'bcd', 3: 'cd' }, 'cd'],
  ['a replica that was added long before replaces none', { 0: 'a', 1: 'ab', 9: 'ab', 10: 'b' }, 'ab'],
  ['one that restarts again and again is listed once', { 0: 'a', 1: 'b', 2: '', 3: 'c', 4: '' }, 'c'],
])('%s', (_, answers, expected) => {
  let known: KnownTarget<{ service: string; replica: string }>[] = [];
  for (const [minute, letters] of Object.entries<string>(answers)) {
    const answering = Array.from(letters, (replica) => ({
      service: replica < 'a' ? 'pulse' : 'monitor',
      replica,
    }));
    known = reconcileTargets(known, answering, Number(minute) * 60_000);
  }
  expect(known.map(({ target }) => target.replica).join('')).toBe(expected);
});
