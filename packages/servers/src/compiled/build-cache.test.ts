import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { useBuild } from './build-cache.ts';

function checkout() {
  const root = mkdtempSync(join(tmpdir(), 'whoosh-build-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  mkdirSync(join(root, 'packages'));
  mkdirSync(join(root, 'services/a/src/deep'), { recursive: true });
  writeFileSync(join(root, 'services/a/package.json'), '{}');
  const source = join(root, 'services/a/src/deep/code');
  const save = (text: string) => writeFileSync(source, text);
  const directory = join(root, 'cache');
  const built: string[] = [];
  const use = (afterCompiling = () => {}) =>
    useBuild({
      root,
      directory,
      compile(folder) {
        built.push(readFileSync(source, 'utf8'));
        cpSync(source, join(folder, 'code'));
        afterCompiling();
      },
    });
  save('one');
  return { save, use, built, directory };
}

test('each state of the sources is compiled once', () => {
  const { save, use, built } = checkout();
  const first = use();
  expect(use()).toBe(first);
  save('two');
  expect(readFileSync(join(use(), 'code'), 'utf8')).toBe('two');
  expect(built).toEqual(['one', 'two']);
});

test('a file that is saved during a build causes another build', () => {
  const { save, use, directory } = checkout();
  const folder = use(() => save('two'));
  expect(readFileSync(join(folder, 'code'), 'utf8')).toBe('two');
  expect(readdirSync(directory)).toHaveLength(1);
});

test('a failed build leaves nothing behind', () => {
  const { use, directory } = checkout();
  expect(() => use(() => expect.fail('syntax error'))).toThrow('syntax error');
  expect(readdirSync(directory)).toEqual([]);
});

test('an old build is removed when no process uses it', () => {
  const { save, use } = checkout();
  const old = use();
  const age = () => utimesSync(join(old, 'users'), 0, 0);
  save('two');
  age();
  use();
  expect(existsSync(old)).toBe(true);
  rmSync(join(old, 'users', String(process.pid)));
  age();
  use();
  expect(existsSync(old)).toBe(false);
});
