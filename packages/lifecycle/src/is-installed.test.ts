import { dirname } from 'node:path';
import { expect, test } from 'vitest';
import { isInstalled } from './is-installed.ts';

const folder = dirname(process.execPath);

test.each([
  ['finds a program on the PATH', 'node', `/nowhere:${folder}`, true],
  ['finds a program by its path', process.execPath, '', true],
  ['does not find a program outside the PATH', 'node', '/nowhere', false],
])('%s', (_name, program, path, expected) => {
  expect(isInstalled(program, path)).toBe(expected);
});
