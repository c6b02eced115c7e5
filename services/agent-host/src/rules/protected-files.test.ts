import { expect, test } from 'vitest';
import { isHeldBack, isInstruction } from './protected-files.ts';

const none = { paths: { protected: [], allowed: [] } };

test.each([
  ['.gitea/workflows/ci.yaml', true],
  ['.github/workflows/deep/ci.yml', true],
  ['docs/CODEOWNERS', true],
  ['codeowners', true],
  ['.whoosh.yaml', true],
  ['src/.gitea/workflows/ci.yaml', false],
  ['src/workflows/ci.yaml', false],
  ['README.md', false],
])('%s: a person must change it: %s', (path, expected) => {
  expect(isHeldBack(path, none)).toBe(expected);
});

test.each([
  ['legal/terms.md', true],
  ['legal/old/terms.md', true],
  ['app/main.lock', true],
  ['illegal/terms.md', false],
  ['.gitea/workflows/docs.yaml', false],
  ['.gitea/workflows/release.yaml', true],
])('with own paths, %s: %s', (path, expected) => {
  const paths = { protected: ['/legal/', '*.lock'], allowed: ['.gitea/workflows/docs.*'] };
  expect(isHeldBack(path, { paths })).toBe(expected);
});

test.each([
  ['AGENTS.md', true],
  ['services/api/CLAUDE.md', true],
  ['.claude/settings.json', true],
  ['docs/agents.md', true],
  ['docs/architecture.md', false],
  ['src/claude.ts', false],
])('%s is an instruction for coding agents: %s', (path, expected) => {
  expect(isInstruction(path)).toBe(expected);
});
