import { expect, test } from 'vitest';
import { show } from '../../../test/pull-request-case.ts';
import { checkDiff } from './diff-check.ts';

const FILES_MAX = 3;
const SECRET = `${'AKIA'}Q3EGRZ7ABCD2EFGH`;

test.each([
  { name: 'a normal change', files: ['a.ts'], diff: '+x', problems: 0, warnings: 0 },
  { name: 'a workflow', files: ['.gitea/workflows/ci.yaml'], diff: '+x', problems: 0, warnings: 1 },
  { name: 'the owners of code', files: ['docs/CODEOWNERS'], diff: '+x', problems: 0, warnings: 1 },
  {
    name: 'too many files',
    files: Array.from({ length: FILES_MAX + 1 }, String),
    diff: '',
    problems: 1,
    warnings: 0,
  },
  { name: 'a diff that is too large', files: ['a.ts'], diff: undefined, problems: 1, warnings: 0 },
])('$name has $problems problems and $warnings warnings', ({ files, diff, problems, warnings }) => {
  const changed = files.map((path) => ({ path, previousPath: null }));
  expect(checkDiff(changed, diff, [], FILES_MAX)).toMatchObject({
    secrets: [],
    problems: { length: problems },
    warnings: { length: warnings },
  });
});

test.each([
  { diff: `+key = ${SECRET}`, secrets: 1 },
  { diff: `-key = ${SECRET}`, secrets: 0 },
  { diff: `+++ b/${SECRET}\n@@ -1 +1 @@`, secrets: 0 },
  { diff: `@@ -0,0 +1 @@\n+++ ${SECRET}`, secrets: 1 },
  { diff: '+token-of-this-installation', secrets: 1 },
])('finds secrets only in added lines: $diff', ({ diff, secrets }) => {
  expect(checkDiff([], diff, ['token-of-this-installation'], FILES_MAX).secrets).toHaveLength(secrets);
});

test('a change of the rules for agents is said once, in the first line', () => {
  const files = [{ path: 'api/AGENTS.md', previousPath: null }];
  const { rulesWarning, warnings } = checkDiff(files, '+x', [], FILES_MAX);
  expect(warnings).toEqual([]);
  const { body, comment } = show({ rulesWarning });
  for (const text of [body, comment])
    expect(text).toMatch(/^⚠️ Changes the rules for agents: api\/AGENTS\.md\. .*\n\n/);
  expect(checkDiff([{ path: 'a.ts', previousPath: null }], '+x', [], FILES_MAX).rulesWarning).toBeUndefined();
});
