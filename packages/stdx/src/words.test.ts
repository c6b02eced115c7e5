import { expect, test } from 'vitest';
import { baseName } from './paths.ts';
import { shellWord } from './shell-word.ts';
import { oneLine, paragraphs, plural } from './words.ts';

test('a text with line breaks and tabs becomes one trimmed line', () => {
  expect(oneLine(' a\r\n\tb  c\n')).toBe('a b c');
});

test.each([
  ['', "''"],
  ['a $b', "'a $b'"],
  ["it's", String.raw`'it'\''s'`],
])('%j is the shell word %s', (text, word) => expect(shellWord(text)).toBe(word));

test('parts without text leave no empty paragraph', () => {
  expect(paragraphs('', 'a', false, undefined, 'b')).toBe('a\n\nb');
});

test('only one thing has a singular noun', () => {
  expect([0, 1, 2].map((count) => plural(count, 'file'))).toEqual(['0 files', '1 file', '2 files']);
});

test('a path with or without folders has a base name', () => {
  expect(['a/b/c.ts', 'c.ts', 'a/'].map((path) => baseName(path))).toEqual(['c.ts', 'c.ts', '']);
});
