import { expect, test } from 'vitest';
import { isUndone } from './undone-update.ts';

const manifest = (...lines: string[]) => `{\n${lines.join(',\n')}\n}\n`;
const [OLD, NEW] = ['"greet": "1.0.0"', '"greet": "2.0.0"'];
const UPDATE = { before: manifest(OLD), updated: manifest(NEW), base: manifest(OLD), begun: manifest(NEW) };

test.each([
  ['keeps it, beside a new dependency', { head: manifest(`  ${NEW}`, '"other": "1"') }, false],
  ['goes back', { head: manifest(OLD) }, true],
  ['takes an alias', { head: manifest('"greet": "npm:greet@1"') }, true],
  ['removes the file', { head: undefined }, true],
  [
    'takes the newer version of the base',
    { base: manifest('"greet": "3"'), head: manifest('"greet": "3"') },
    false,
  ],
  [
    'keeps the version of a person',
    { begun: manifest('"greet": "2.1"'), head: manifest('"greet": "2.1"') },
    false,
  ],
])('an agent that %s', (_, versions, expected) => {
  expect(isUndone('package.json', { ...UPDATE, ...versions })).toBe(expected);
});

test('a lock file may differ in a few lines, but must not go back', () => {
  const [before, updated] = ['a 1\nb 1\nc 1', 'a 2\nb 2\nc 2'];
  const judge = (head: string) =>
    isUndone('yarn.lock', { before, updated, base: before, begun: updated, head });
  expect([judge('a 2\nb 2\nc 3'), judge(before)]).toEqual([false, true]);
});
