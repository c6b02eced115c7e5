import { matchesGlob } from 'node:path';
import { expect, test } from 'vitest';
import { findOwnPaths, type Target } from './own-paths.ts';

const FILES = [
  'services/a/src/main.ts',
  'services/a/src/worker.ts',
  'services/b/src/main.ts',
  'deploy/models.yaml',
];

function compile(code: string, target?: Target) {
  const find = (pattern: string) => FILES.filter((file) => matchesGlob(file, pattern));
  const { edits, programs, files } = findOwnPaths('services/a/src/start.ts', code, find, target);
  const changed = edits
    .toSorted((a, b) => b.start - a.start)
    .reduce((text, edit) => text.slice(0, edit.start) + edit.text + text.slice(edit.end), code);
  return { changed, programs, files };
}

test('a program beside the module is compiled too, and keeps its place', () => {
  expect(compile("/* ✓ é */ new Worker(new URL('./worker.ts', import.meta.url));")).toEqual({
    changed: `/* ✓ é */ new Worker(new URL('./worker.js', __packageUrl("services/a/src/start.js")));`,
    programs: ['services/a/src/worker.ts'],
    files: [],
  });
});

test.each([
  ["join(repositoryRoot, 'services', name, 'src', 'main.ts')", "'main.js')"],
  ['join(repositoryRoot, `services/${name}/src/main.ts`)', '/main.js`)'],
])('%s names every program that fits', (code, ending) => {
  const { changed, programs } = compile(code);
  expect(programs).toEqual(['services/a/src/main.ts', 'services/b/src/main.ts']);
  expect(changed.slice(-ending.length)).toBe(ending);
});

test('a data file is reported', () => {
  expect(compile("join(import.meta.dirname, '../../../deploy', 'models.yaml')")).toEqual({
    changed: `join(__packagePath("services/a/src"), '../../../deploy', 'models.yaml')`,
    programs: [],
    files: ['deploy/models.yaml'],
  });
});

test("imports and the files of users' repositories stay as they are", () => {
  const code = "import './worker.ts'; await import('./main.ts'); const names = ['src/pay.ts', '.ts'];";
  expect(compile(code)).toEqual({ changed: code, programs: [], files: [] });
});

test.each([
  ["new URL('./gone.ts', import.meta.url)", 'names the program services/a/src/gone.ts, which does not exist'],
  ["start('services/a/src/worker.ts')", 'the compiler cannot follow'],
  ["join(folder, 'main.ts')", 'the compiler cannot follow'],
  ['if (import.meta.main) start()', 'uses import.meta.main'],
])('%s fails the build', (code, message) => {
  expect(() => compile(code)).toThrow(message);
});

test('a build for a checkout starts its own programs, and reads other files from the checkout', () => {
  expect(compile("new URL('./worker.ts', import.meta.url)", 'checkout').changed).toBe(
    `new URL('./worker.js', __packageUrl("services/a/src/start.js"))`,
  );
  expect(compile("join(import.meta.dirname, '../../../deploy')", 'checkout').changed).toBe(
    `join(__checkoutPath("services/a/src"), '../../../deploy')`,
  );
});
