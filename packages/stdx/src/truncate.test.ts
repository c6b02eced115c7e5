import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { pathList } from './path-list.ts';
import { truncatePublishable } from './publishable.ts';
import { shorten } from './shorten.ts';
import { excerpt, truncate, truncateAfter, truncateCodePoints } from './truncate.ts';

test.each([
  ['abcd', 'abcd', 'abcd', 'abcd'],
  ['abcde', 'abc…', 'abcd…', 'abc…'],
  ['ab😀c', 'ab…', 'ab😀…', 'ab😀c'],
  ['abc😀d', 'abc…', 'abc…', 'abc…'],
  ['😀😀😀😀', '😀…', '😀😀…', '😀😀😀😀'],
  ['😀😀😀😀a', '😀…', '😀😀…', '😀😀😀…'],
])('with a limit of 4, %j becomes %j, %j after the limit, and %j in code points', (text, ...expected) => {
  expect([truncate(text, 4), truncateAfter(text, 4), truncateCodePoints(text, 4)]).toEqual(expected);
});

test('a long text says how much is missing, including a character that did not fit whole', () => {
  expect(excerpt('abcdef', 2)).toBe('ab\n[4 more characters are not shown]');
  expect(excerpt('abc', 3)).toBe('abc');
  expect(excerpt('ab😀c', 3)).toBe('ab\n[3 more characters are not shown]');
});

test('control characters do not count for a text that is published', () => {
  expect(truncatePublishable('\u001b[31mabcd\u001b[0m', 4)).toBe('abcd');
  expect(truncatePublishable('\u001b[31mabcde', 4)).toBe('abc…');
});

test('no cut splits a surrogate pair', async () => {
  const texts = fc.string({ unit: fc.constantFrom('a', '😀'), minLength: 70, maxLength: 120 });
  await fc.assert(
    fc.property(texts, fc.integer({ min: 40, max: 69 }), (text, max) => {
      for (const cut of [truncate, truncateAfter, truncateCodePoints, excerpt, shorten])
        expect(cut(text, max)).not.toMatch(/[\p{Cs}\ufffd]/u);
      expect(pathList([text])).not.toMatch(/[\p{Cs}\ufffd]/u);
    }),
  );
});
