import { expect, test } from 'vitest';
import { checkSignatures } from './signatures.ts';

test.each([
  { rule: 'required', states: ['verified'], problem: undefined, warning: undefined },
  { rule: 'hidden', states: ['verified'], problem: undefined, warning: undefined },
  {
    rule: 'required',
    states: ['verified', 'unsigned'],
    problem: 'Some commits are unsigned',
    warning: undefined,
  },
  { rule: 'required', states: ['unverified'], problem: 'verify it there', warning: undefined },
  { rule: 'hidden', states: ['unverified'], problem: undefined, warning: 'a key that Gitea does not verify' },
  { rule: 'unknown', states: ['unsigned'], problem: undefined, warning: 'The commits are unsigned.' },
] as const)('commits that are $states, with the rule $rule', ({ rule, states, problem, warning }) => {
  const commits = states.map((state) => ({ commit: 'a', state }));
  const listOf = (text?: string) => (text === undefined ? [] : [expect.stringContaining(text) as string]);
  expect(checkSignatures('main', rule, commits)).toEqual({
    problems: listOf(problem),
    warnings: listOf(warning),
  });
});
