import { expect, test } from 'vitest';
import { matchesBranch, matchesCheck } from './glob.ts';

test.each([
  // pattern, text, as a branch rule, as a required check
  ['{main,whoosh/*}', 'whoosh/7-retry', true, true],
  ['{main,whoosh/*}', 'mainline', false, false],
  ['{main,{feat,fix}/*}', 'fix/a', true, true],
  ['{main}', 'main', true, true],
  ['main{,line}', 'main', true, true],
  ['*', 'whoosh/7', false, true],
  ['*', '.hidden', true, true],
  ['**', 'whoosh/7/a', true, true],
  ['whoosh**', 'whoosh/7', true, true],
  ['a/**/b', 'a/b', false, false],
  ['a?b', 'a/b', false, true],
  ['whoosh/?-*', 'whoosh/7-größe', true, true],
  ['whoosh/[0-9]*', 'whoosh/7', true, true],
  ['whoosh/[!0-9]*', 'whoosh/7', false, false],
  ['[ab]', '[ab]', false, false],
  ['CI / * (push)', 'CI / test (push)', true, true],
  ['CI / * (push)', 'CI / test push', false, false],
  ['test (node, 20)*', 'test (node, 20)', true, true],
  ['a|b*', 'a', false, false],
  ['!main*', 'other', false, false],
  ['c++*', 'c++20', true, true],
  ['v1.*', 'v10', false, false],
  ['{1..3}', '2', false, false],
  ['a\\*', 'a*', true, true],
  ['a\\*', 'ab', false, false],
  ['a\\\\\\\\', 'a\\\\', true, true],
  ['{{a,b}}', 'b', true, true],
  ['Main', 'main', true, false],
  ['Main*', 'main', false, false],
  ['[a', 'a', false, false],
  ['', 'a', false, false],
])('%s matches %s: %s as a branch rule, %s as a check', (pattern, text, asRule, asCheck) => {
  expect([matchesBranch(pattern, text), matchesCheck(pattern, text)]).toEqual([asRule, asCheck]);
});
