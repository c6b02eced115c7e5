/** Only wiring knows which forge WHOOSH uses. All other code gets the interface of `@whoosh/forge`. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT, trackedFiles } from './repository.ts';

/** The first start checks the address and the token before any service runs. */
const WIRING =
  /^services\/([^/]+)\/src\/(main|\1|(.+\/)?wiring)\.ts$|^packages\/launcher\/src\/up\/questions\/gitea\.ts$/;
const TEST = /(^|\/)test\/|\.test\.ts$|^packages\/testkit\//;

function isViolation(file: string, text: string): boolean {
  if (TEST.test(file) || /^packages\/forge\/src\/(gitea|memory)\//.test(file)) return false;
  if (/['"](@whoosh\/forge\/memory|@octokit\/[^'"]+)['"]/.test(text)) return true;
  if (file.startsWith('packages/forge/')) return /['"]\.\/(gitea|memory)\//.test(text);
  return /['"]@whoosh\/forge\/gitea['"]/.test(text) && !WIRING.test(file);
}

test('nothing but wiring imports the adapter, and only tests import the in-memory forge', () => {
  const files = trackedFiles().filter((file) => /\.tsx?$/.test(file) && existsSync(join(ROOT, file)));
  expect(files).toContain('services/gateway/src/gateway.ts');
  expect(files.filter((file) => isViolation(file, readFileSync(join(ROOT, file), 'utf8')))).toEqual([]);
});

test.each([
  ['services/monitor/src/tasks/cancel.ts', '@whoosh/forge/gitea', true],
  ['services/monitor/src/gateway.ts', '@whoosh/forge/gitea', true],
  ['services/monitor/src/main.ts', '@whoosh/forge/memory', true],
  ['services/monitor/src/main.ts', '@octokit/core', true],
  ['packages/forge/src/index.ts', './gitea/index.ts', true],
  ['services/monitor/src/monitor.ts', '@whoosh/forge/gitea', false],
  ['services/monitor/src/repositories/connection/wiring.ts', '@whoosh/forge/gitea', false],
  ['services/monitor/src/tasks/cancel.ts', '@whoosh/forge', false],
])('%s with an import of %s is a violation: %s', (file, name, expected) => {
  expect(isViolation(file, `import { x } from '${name}';`)).toBe(expected);
});
