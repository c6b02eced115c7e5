import { expect, test } from 'vitest';
import { cleanText } from './clean-text.ts';

test('removes NUL and lone surrogates from every text, at any depth', () => {
  const issue = {
    title: 'a\0b',
    labels: [{ name: 'bzzz\0-task' }, { name: 'half \ud83d' }],
    user: { login: 'ann' },
    id: 7,
    body: null,
  };
  expect(cleanText(issue)).toEqual({
    title: 'ab',
    labels: [{ name: 'bzzz-task' }, { name: 'half \ufffd' }],
    user: { login: 'ann' },
    id: 7,
    body: null,
  });
});

test('keeps correct emoji', () => {
  expect(cleanText('rocket 🚀')).toBe('rocket 🚀');
});
