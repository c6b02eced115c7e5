import { expect, test } from 'vitest';
import { environmentDigest } from './environment-digest.ts';

const digest = (source?: string, secrets: Record<string, number> = {}): string =>
  environmentDigest(source, new Map(Object.entries(secrets)));

test('each rule that can change the result of a check changes the digest', () => {
  const sources = [
    '',
    'tools: [jq]',
    'install: npm ci',
    'services: {db: {run: redis-server}}',
    'setup: make',
    'env: {A: 1}',
    'path: [bin]',
    'checks: []',
    'checks: [make test]',
    'image: node:26',
    'limits: {turn_minutes: 5}',
    'limits: {check_minutes: 60}',
    'secrets: [TOKEN]',
    'checks: [invalid',
  ];
  expect(new Set(sources.map((source) => digest(source))).size).toBe(sources.length);
});

test('comments, the order of keys and other rules keep the digest', () => {
  expect(digest('# Ours\nmerge: approved\nlimits: {files: 3}')).toBe(digest(undefined));
  expect(digest('env: {A: 1, B: 2}')).toBe(digest('env:\n  B: 2\n  A: 1'));
});

test('a secret counts only when the file names it', () => {
  const source = 'secrets: [TOKEN]';
  expect(digest(source, { TOKEN: 1, OTHER: 2 })).toBe(digest(source, { TOKEN: 1 }));
  expect(digest(source, { TOKEN: 2 })).not.toBe(digest(source, { TOKEN: 1 }));
  expect(digest(source)).not.toBe(digest(source, { TOKEN: 1 }));
});
