import { expect, test } from 'vitest';
import { divideChange } from './change/change.ts';
import { type Claim, kindOf } from './kind.ts';

const FILES = {
  code: { path: 'a.js', before: 'a(1);', after: 'a(2);' },
  comment: { path: 'a.js', before: '// teh\na(1);', after: '// the\na(1);' },
  settings: { path: 'tsconfig.json', before: '1', after: '2' },
  readme: { path: 'README.md', before: 'a', after: 'b' },
  tests: { path: 'a.test.js', before: undefined, after: "test('a', () => {\n  assert.ok(a());\n});" },
  empty: { path: 'a.test.js', before: undefined, after: "test('a', () => {});" },
};

test.each<[keyof typeof FILES, string, string[], Claim[], string]>([
  ['empty', 'Cover the parser', [], [], 'other'],
  ['tests', 'Handle empty input', [], [{ kind: 'fix' }], 'claimed fix'],
  ['readme', 'Fix a typo', ['bug'], [{ kind: 'fix' }], 'documentation'],
  ['comment', 'Fix a typo', [], [], 'documentation'],
  ['comment', 'Fix todo about the old name', [], [], 'documentation'],
  ['comment', 'Fix the todo list', [], [], 'fix'],
  ['comment', 'Totals are wrong', ['bug'], [{ kind: 'documentation' }], 'fix'],
  ['comment', 'Explain the totals', [], [], 'documentation'],
  ['tests', 'Cover the parser', [], [{ kind: 'feature' }], 'tests'],
  ['tests', 'Fix the flaky test', ['bug'], [], 'tests'],
  ['tests', 'Totals are wrong', ['bug'], [], 'fix'],
  ['code', 'Totals are wrong', ['Kind/Bug'], [{ kind: 'refactoring' }], 'fix'],
  ['code', 'Totals are wrong', ['type: bug'], [], 'fix'],
  ['code', '[Bug] Totals', [], [], 'fix'],
  ['code', 'Totals', [], [{ title: 'fix(cart): round' }], 'claimed fix'],
  ['code', 'Totals', [], [{ kind: 'fix' }, { kind: 'refactoring' }], 'claimed fix'],
  ['code', 'Totals', [], [{ kind: 'refactoring' }, {}], 'claimed refactoring'],
  ['code', 'Totals', [], [{ kind: 'documentation' }], 'other'],
  ['code', 'Fixed-width columns', ['not a bug', 'debug', 'wontfix'], [], 'other'],
  ['code', 'fix: all new lint issues, update the linter', [], [], 'other'],
  ['code', 'fix: lint', [], [], 'other'],
  ['code', 'Fix the mypy errors (#12)', [], [], 'other'],
  ['code', 'Fix the build of carts', [], [], 'fix'],
  ['code', 'WIP: fix: totals', [], [], 'fix'],
  ['settings', 'fix(deps): update zod', [], [], 'other'],
  ['settings', 'Fix the permissions of the release', [], [], 'other'],
  ['settings', 'Fix the totals', [], [], 'fix'],
  ['code', 'fix: lint', ['bug'], [], 'fix'],
  ['code', 'refactor(cart): split it', [], [{ kind: 'feature' }], 'refactoring'],
  ['code', 'refactor!: other totals', [], [], 'other'],
  ['code', 'Totals', ['Kind/Feature'], [], 'feature'],
  ['code', 'feat: totals', [], [], 'feature'],
  ['code', 'Add a fixture', [], [], 'other'],
])('%s for %j with %j and the claims %j is %s', (file, title, labels, claims, expected) => {
  const change = divideChange([FILES[file]], { commands: '', areNew: false });
  const { kind, is_kind_claimed: isClaimed } = kindOf(change, { title, labels }, claims);
  expect(isClaimed ? `claimed ${kind}` : kind).toBe(expected);
});
