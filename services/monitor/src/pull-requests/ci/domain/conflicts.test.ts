import { expect, test } from 'vitest';
import {
  judgeMerge,
  planConflictRepair,
  ROUNDS_PER_HEAD_MAX,
  SEARCH_MS,
  SLOW_SEARCH_MS,
} from './conflicts.ts';

test.each([
  { name: 'a draft with a conflict', gitea: null, found: ['a'], forMs: 0, state: 'conflict' },
  { name: 'a draft without one', gitea: null, found: [], forMs: 0, state: 'clean' },
  { name: 'both find a conflict', gitea: false, found: ['a'], forMs: 0, state: 'conflict' },
  { name: 'Gitea searches', gitea: false, found: [], forMs: SEARCH_MS, state: 'checking' },
  { name: 'Gitea insists', gitea: false, found: [], forMs: SLOW_SEARCH_MS, state: 'conflict' },
  { name: 'only Gitea can tell, soon', gitea: false, found: undefined, forMs: 0, state: 'checking' },
  { name: 'only Gitea can tell', gitea: false, found: undefined, forMs: SEARCH_MS, state: 'conflict' },
  { name: 'Gitea has not seen the push', gitea: true, found: ['a'], forMs: 0, state: 'checking' },
  { name: 'Gitea can merge it', gitea: true, found: ['a'], forMs: SEARCH_MS, state: 'clean' },
])('$name: $state', ({ gitea, found, forMs, state }) => {
  expect(judgeMerge(gitea, found, forMs).state).toBe(state);
});

/** @param told the bases of the conflicts that the agent was given */
function plan(base: string, told: readonly string[], read: number) {
  const known = told.map((each, index) => ({
    kind: 'conflict' as const,
    sourceId: `h1:${each}`,
    number: index + 1,
  }));
  return planConflictRepair({ headCommit: 'h1', baseBranch: 'main', baseCommit: base }, ['list'], {
    known,
    read,
  });
}

test('while a conflict waits for the agent, a further push to the base gives no second feedback or comment', () => {
  const first = plan('b1', [], 0);
  expect(first).toMatchObject({
    sourceId: 'h1:b1',
    comment: { body: expect.stringContaining('`main`** in `list`') },
  });
  expect(plan('b2', ['b1'], 0)).toEqual({ ...first, sourceId: undefined });
});

test('the same head conflicts again with a newer base', () => {
  const again = plan('b2', ['b1'], 1);
  expect(again.sourceId).toBe('h1:b2');
  expect(again.comment.topic).not.toBe(plan('b1', [], 0).comment.topic);
});

test('a conflict that the agent has left asks for a person', () => {
  const asks = { sourceId: undefined, comment: { body: expect.stringContaining('A person has to look') } };
  expect(plan('b1', ['b1'], 1)).toMatchObject(asks);
  expect(plan('b9', ['b1', 'b2', 'b3'], ROUNDS_PER_HEAD_MAX)).toMatchObject(asks);
});
