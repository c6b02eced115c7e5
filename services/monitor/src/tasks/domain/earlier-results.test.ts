import { expect, test } from 'vitest';
import { followingRequest } from './earlier-results.ts';

const request = { goal: 'change', gesture: 'mention', by: 'dev' } as const;
const earlier = [
  { id: 'second', kind: 'plan', at: 30 },
  { id: 'first', kind: 'plan', at: 20 },
  { id: 'test', kind: 'reproduction', at: 10 },
] as const;

test.each([
  [40, 'second'],
  [25, 'first'],
  [15, 'first'],
])('work that is asked for at %i follows the %s plan', (askedAt, plan) => {
  expect(followingRequest(request, earlier, { askedAt, needsPlan: true })).toEqual({
    ...request,
    follows: { plan, reproduction: 'test' },
  });
});

test('a reproduction does not replace a plan that the repository wants', () => {
  expect(followingRequest(request, earlier.slice(2), { askedAt: 40, needsPlan: true })).toMatchObject({
    goal: 'answer',
    asks_for: 'plan',
  });
});
