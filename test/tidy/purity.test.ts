/** The linter's purity rules must reach every `domain/` folder and every package with the tag `pure`, also new ones. */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT, trackedFiles } from './repository.ts';

/** `raft-ts/node` is the entry point with disk and network. Pure code must not import it. */
const IMPURE_ENTRY_POINT = 'packages/raft-ts/src/node/';
const CLOCK = 'export const now = Date.now();\n';

const files = trackedFiles();
const purePackages = findPackages('pure');
const exempt = [IMPURE_ENTRY_POINT, ...findPackages('test').map((folder) => `${folder}/`)];
const pureFiles = files.filter(
  (file) =>
    /(?<!\.test)\.tsx?$/.test(file) &&
    !exempt.some((folder) => file.startsWith(folder)) &&
    (file.includes('/domain/') || purePackages.some((folder) => file.startsWith(`${folder}/src/`))),
);

function findPackages(tag: string): string[] {
  return files
    .filter((file) => file.endsWith('/turbo.json') && read(file).includes(`"tags": ["${tag}"]`))
    .map((file) => dirname(file));
}

function read(file: string): string {
  return readFileSync(join(ROOT, file), 'utf8');
}

/** Writes these files into an empty folder with our configuration, and returns those in which the linter finds nothing impure. */
function findAccepted(sources: readonly (readonly [file: string, text: string])[]): string[] {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'whoosh-purity-'));
  cpSync(join(ROOT, '.oxlintrc.json'), join(folder.path, '.oxlintrc.json'));
  for (const [file, text] of sources) {
    mkdirSync(dirname(join(folder.path, file)), { recursive: true });
    writeFileSync(join(folder.path, file), text);
  }
  const { stdout } = spawnSync(join(ROOT, 'node_modules/.bin/oxlint'), ['--format', 'json'], {
    cwd: folder.path,
    encoding: 'utf8',
    maxBuffer: 2 ** 26,
  });
  const { diagnostics } = JSON.parse(stdout) as { diagnostics: { code: string; filename: string }[] };
  const rejected = new Set(
    diagnostics.filter(({ code }) => code.includes('no-restricted')).map(({ filename }) => filename),
  );
  return sources.map(([file]) => file).filter((file) => !rejected.has(file));
}

test('no file of a domain folder or a pure package may read the clock', () => {
  expect(purePackages).toContain('packages/stdx');
  const future = ['services/new/src/a/b/domain/c/rule.ts', 'services/new/page/domain/rule.tsx'];
  const adapter = 'services/new/src/store.ts';
  expect(findAccepted([...pureFiles, ...future, adapter].map((file) => [file, CLOCK]))).toEqual([adapter]);
});

test('only the file that converts given times switches a rule off', () => {
  const SWITCH = /lint-disable(?:-next-line|-line)?\s*(?:$|\*\/|--|.*(?:no-restricted|no-async-await))/m;
  expect(pureFiles.filter((file) => SWITCH.test(read(file)))).toEqual(['packages/stdx/src/iso-time.ts']);
});

test('pure code may import the pure packages and the interface of the forge, but no adapter', () => {
  const name = (folder: string) => (JSON.parse(read(`${folder}/package.json`)) as { name: string }).name;
  const packages = files
    .filter((file) => /^packages\/[^/]+\/package\.json$/.test(file))
    .map((file) => name(dirname(file)));
  const modules = [...packages, '@whoosh/forge/gitea', 'raft-ts/node', 'node:fs', 'node:timers/promises'];
  const importer = (module: string) => `services/new/src/domain/${module.replaceAll(/\W/g, '-')}.ts`;
  const accepted = findAccepted(
    modules.map((module) => [importer(module), `import { a } from '${module}';\nexport const b = a;\n`]),
  );
  expect(accepted.toSorted()).toEqual([...purePackages.map(name), '@whoosh/forge'].map(importer).toSorted());
});
