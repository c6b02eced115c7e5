import { expect, test } from 'vitest';
import { FileGraph } from './file-graph.ts';
import { Selection } from './select.ts';

const TEST = 'packages/a/test/a.test.ts';
const OTHER = 'packages/c/test/c.test.ts';
const FILES = {
  'packages/a/package.json': '{ "name": "@x/a" }',
  'test/data/one.json': '{}',
  'test/agent/agent.sh': 'node helper.mjs',
  'test/agent/helper.mjs': '1',
  'packages/b/package.json':
    '{ "name": "@x/b", "exports": { ".": "./src/index.ts", "./main": "./src/main.ts" } }',
  'packages/b/src/index.ts': "export * from './rule.ts';",
  'packages/b/src/main.ts': "await import('./late.ts');",
  'packages/b/src/late.ts': '1',
  'packages/b/src/rule.ts': '1',
  'migrations/001.sql': 'select',
  'deploy/stack.yml': 'file: ./nats.conf',
  'deploy/nats.conf': 'port',
  'docs/CI.md': '# CI',
};

/** Another test uses every file, so that none of them is a reason to run all tests. */
function select(code: string, changed: string, used: readonly string[] = Object.keys(FILES)): string[] {
  const files: Record<string, string> = { ...FILES, [TEST]: code, [OTHER]: '1' };
  const graph = new FileGraph([...Object.keys(files), changed], (file) => files[file] ?? '');
  const selection = new Selection(graph, [TEST, OTHER, ...used], [changed]);
  return [TEST, OTHER].filter((file) => selection.causes([file]).length > 0);
}

test.each([
  ['1', TEST],
  ['1', 'packages/a/package.json'],
  ['1', 'packages/a/snapshots/prompt.txt'],
  ["import '@x/b';", 'packages/b/src/rule.ts'],
  ["import '@x/b';", 'packages/b/package.json'],
  ["import.meta.resolve('@x/b/main');", 'packages/b/src/late.ts'],
  ["import './deleted.ts';", 'packages/a/test/deleted.ts'],
  ["spawn(new URL('../../b/src/main.ts', import.meta.url));", 'packages/b/src/late.ts'],
  ["spawn(join(repositoryRoot, 'packages', name, 'src', 'main.ts'));", 'packages/b/src/late.ts'],
  ["start('packages/b/src/main.ts');", 'packages/b/src/late.ts'],
  ["spawn(inCheckout('packages/b/src/main.ts'));", 'packages/b/src/late.ts'],
  ['sh(`sh "${import.meta.dirname}/../../../test/agent/agent.sh" now`);', 'test/agent/helper.mjs'],
  ["const here = import.meta.dirname; sh(here + '/../../../test/agent/agent.sh');", 'test/agent/agent.sh'],
  ['read(new URL(`../../../test/data/${name}.json`, import.meta.url));', 'test/data/one.json'],
  ["list(join(repositoryRoot, 'test', 'data'));", 'test/data/deleted.json'],
  ["list(join(import.meta.dirname, '../../../migrations'));", 'migrations/001.sql'],
  ['const at = (path) => new URL(path, import.meta.url); at(`../../../docs/${name}.md`);', 'docs/CI.md'],
  ["deploy(join(repositoryRoot, isSmall ? 'small.yml' : 'deploy/stack.yml'));", 'deploy/nats.conf'],
  ["spawn('make', { cwd: repositoryRoot });", 'packages/b/src/rule.ts'],
])('a test with %s runs for a change of %s', (code, changed) => {
  expect(select(code, changed)).toEqual([TEST]);
});

test.each([
  ["import '@x/b';", 'packages/b/src/late.ts'],
  ["import { repositoryRoot } from 'paths'; list(join(repositoryRoot, 'deploy'));", 'migrations/001.sql'],
  ["write(join(folder, 'migrations'));", 'migrations/001.sql'],
  ["spawn('make', { cwd: repositoryRoot });", 'docs/CI.md'],
  ['1', 'packages/b/src/deleted.ts'],
  ['// See `deploy/nats.conf`.', 'deploy/nats.conf'],
])('a test with %s does not run for a change of %s', (code, changed) => {
  expect(select(code, changed)).toEqual([]);
});

test.each([
  'package-lock.json',
  'vitest.config.ts',
  'deploy/nats.conf',
  'packages/b/src/late.ts',
  'packages/b/prompt.md',
])('all tests run for %s, which sets them up or has no visible user', (changed) =>
  expect(select('1', changed, [])).toEqual([TEST, OTHER]),
);
