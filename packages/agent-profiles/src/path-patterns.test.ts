import { expect, test } from 'vitest';
import { matchesAny } from './path-patterns.ts';

test.each([
  ['*.lock', 'a/.b/.c.LOCK', true],
  ['/*.lock', 'a/b.lock', false],
  ['legal/', 'a/legal/b/c', true],
  ['legal/', 'legal', false],
  ['.gitea/*', '.gitea/workflows/ci.yaml', false],
  ['a/**/b', 'a/b', true],
  ['a/**/b', 'a/x/y/b', true],
  ['docs/**.md', 'docs/a.md', true],
  ['docs/**.md', 'docs/a/b.md', true],
  ['**secret**', 'secrets/key', true],
  ['/a**z', 'az', true],
  ['/a**z', 'ab/c/yz', true],
  ['app/[id]/*', 'app/[id]/page.tsx', true],
  ['app/[id]/*', 'app/i/page.tsx', false],
  ['app/*(admin)/', 'app/(admin)/page.tsx', true],
  ['{a,b}', '{a,b}', true],
  ['a?', 'ab', false],
  ['/!a', 'b', false],
  ['/#a', '#a', true],
  ['a\\b', 'a\\b', true],
  ['/.gitea/workflows/', '.gitea/workflows/a\nb.yaml', true],
  ['*.lock', 'a\nb/c\nd.lock', true],
])('the pattern %j matches %j: %s', (pattern, path, expected) => {
  expect(matchesAny(path, [pattern])).toBe(expected);
});

// A matcher that backtracks would not finish any of these.
test.each([
  { name: 'stars', pattern: `${'*a'.repeat(100)}*b*`, path: 'a'.repeat(255) },
  { name: 'double stars', pattern: `${'**/a/'.repeat(100)}b/**/c`, path: `${'a/'.repeat(2_000)}c` },
  { name: 'double stars in a name', pattern: `${'a**'.repeat(100)}b**c`, path: `${'a/'.repeat(2_000)}c` },
  { name: 'brackets', pattern: '[{('.repeat(333), path: '[{('.repeat(80) },
])('a pattern with many $name does not match a similar path', ({ pattern, path }) => {
  expect(matchesAny(path, [pattern])).toBe(false);
});
