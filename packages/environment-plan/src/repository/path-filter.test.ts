import { expect, test } from 'vitest';
import { pathFilter } from './path-filter.ts';

test.each([
  ['web', 'web web/a/.b', 'website/a x/web/a'],
  ['web/', 'web/a/b', 'website/a'],
  ['./web/** /api', 'web/a api/a', 'a'],
  ['. !a', 'b/c', 'a'],
  ['*.js', 'a.js', 'x/a.js a.json'],
  ['**.js', 'a.js x/y/a.js', 'a.ts'],
  ['docs/*', 'docs/a', 'docs/a/b'],
  ['apps/*/src', 'apps/a/src/b', 'apps/a/b/src/c'],
  ['**/api/**/*.go', 'api/a.go x/api/y/a.go', 'xapi/a.go'],
  ['*.tsx?', 'a.ts a.tsx', 'a.tsxx'],
  ['v[0-9]+/**', 'v1/a v12/a', 'v/a vx/a'],
  ['**/*.{ts,vue}', 'a.ts x/a.vue', 'a.js'],
  [String.raw`app/[id] c++/ a\*`, 'app/[id]/a c++/a a*', 'ab'],
  ['web !**.md web/help', 'web/a web/help/a.md', 'web/a.md a'],
  ['!docs', 'a', 'docs/a'],
  [`${'**a'.repeat(40)}b`, `${'a'.repeat(80)}b`, `${'a'.repeat(80)}bc`],
])('the patterns %s match %s, and not %s', (patterns, matching, others) => {
  const paths = `${matching} ${others}`.split(' ');
  expect(paths.filter(pathFilter(patterns.split(' '))).join(' ')).toBe(matching);
});
