import { expect, test } from 'vitest';
import { findForeignChange, type MergedCommits } from './foreign-change.ts';

const commit = (id: string, parents: string, author = 'bot', committer = author) => ({
  id,
  parents: parents.split(' '),
  author,
  committer,
});
const [FIRST, AGENT] = [commit('first', 'base'), commit('agent', 'first')];
const MERGE = commit('merge', 'agent newer-base', 'ann');

/** The last commit is the head. */
function judge(later: MergedCommits['commits'], more: Partial<MergedCommits> = {}) {
  const commits = [FIRST, AGENT, ...later];
  const known = { submitted: ['agent'], shown: 'agent', knownMerges: new Map<string, boolean>() };
  return findForeignChange({ head: commits.at(-1)!.id, commits, ...known, ...more });
}

test('several commits of the agent are no change', () => {
  expect(judge([])).toBe(false);
});

test("a commit after the agent's last one is a change, also with the address of the agent", () => {
  expect(judge([commit('fix', 'agent', 'ann')])).toBe(true);
  expect(judge([commit('fix', 'agent')])).toBe(true);
});

test.each([
  ['a commit', commit('fix', 'agent', 'ann')],
  ['an amended commit', commit('fix', 'agent', 'bot', 'ann')],
])('%s of a person between two rounds is a change', (_name, fix) => {
  expect(judge([fix, commit('second', 'fix')], { submitted: ['agent', 'second'] })).toBe(true);
});

test('the commit of a person that the agent has merged is a change', () => {
  const later = [commit('fix', 'agent', 'ann'), commit('second', 'agent fix')];
  expect(judge(later, { submitted: ['agent', 'second'] })).toBe(true);
});

test("dropping the agent's last round is a change", () => {
  expect(judge([], { submitted: ['agent', 'second'], shown: 'second' })).toBe(true);
});

test('a merge of the base by the agent or the merge queue is no change', () => {
  expect(judge([commit('merge', 'agent newer-base')], { submitted: ['agent', 'merge'] })).toBe(false);
  const stillListed = commit('newer-base', 'base', 'ann');
  expect(judge([stillListed, MERGE], { knownMerges: new Map([['merge', true]]) })).toBe(false);
});

test("a person's merge depends on its conflicts, unless a run has found more in it", () => {
  expect(judge([MERGE])).toEqual({ unless: [MERGE] });
  expect(judge([MERGE], { knownMerges: new Map([['merge', false]]) })).toBe(true);
});

test('without the commits, the answer is unknown', () => {
  expect(judge([], { commits: [] })).toBeNull();
});
