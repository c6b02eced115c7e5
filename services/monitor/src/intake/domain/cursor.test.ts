import { expect, test } from 'vitest';
import { type Repository } from '../../repositories/domain/repository.ts';
import { cursorAfter, isAheadOfClock, OVERLAP_MS, planPoll, sinceOf } from './cursor.ts';

const NOW = 1_700_000_000_000;
const repository = (id: string, lastIssueSync: number | null): Repository =>
  ({ id, lastIssueSync }) as Repository;

test('reads again a margin before the cursor, in whole seconds', () => {
  expect(sinceOf(NOW + 900)).toBe(NOW - OVERLAP_MS);
});

test('searches from the oldest cursor of the repositories that are up to date', () => {
  const [a, b] = [repository('a', NOW - 5_000), repository('b', NOW - 9_000)];
  expect(planPoll([a, b], new Map([['a', NOW]]), NOW)).toEqual({
    together: [a, b],
    since: sinceOf(NOW - 9_000),
    behind: [],
  });
});

test('reads a repository from the start of its long first scan, apart from the others', () => {
  const [current, scanned] = [repository('a', NOW), repository('b', NOW - 600_000)];
  expect(planPoll([current, scanned], new Map(), NOW)).toEqual({
    together: [current],
    since: sinceOf(NOW),
    behind: [{ repository: scanned, since: sinceOf(NOW - 600_000) }],
  });
});

test('a repository without a cursor does not move the others back', () => {
  const [current, fresh] = [repository('a', NOW), repository('b', null)];
  expect(planPoll([current, fresh], new Map(), NOW)).toMatchObject({
    together: [current, fresh],
    since: sinceOf(NOW),
  });
  expect(planPoll([fresh], new Map(), NOW).since).toBe(sinceOf(NOW));
});

test.each<[string, number | undefined, number, boolean]>([
  ['moves with the clock of Gitea', NOW + 5_000, NOW + 5_000, false],
  ['stays when a response has no time', undefined, NOW, false],
  ['stays when another server answers, whose clock is a little slower', NOW - OVERLAP_MS, NOW, false],
  ['begins anew when the clock was set back', NOW - 60_000, NOW - 60_000, true],
])('the cursor %s', (_name, serverTime, cursor, wasClockSetBack) => {
  expect(cursorAfter(NOW, serverTime)).toEqual({ cursor, wasClockSetBack });
});

test.each([
  ['a change of now', NOW, false],
  ['a change that another server with a faster clock has stored', NOW + OVERLAP_MS, false],
  ['a change from before the clock was set back', NOW + 60_000, true],
])('%s is ahead of the clock: %s', (_name, updatedAt, isAhead) => {
  expect(isAheadOfClock(updatedAt, NOW)).toBe(isAhead);
});
