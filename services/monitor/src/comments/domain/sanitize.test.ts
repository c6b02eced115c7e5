import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { sanitizeLine, sanitizeMarkdown } from './sanitize.ts';

/** What Gitea would act on. */
const ORDERS = /(^|[^\w])(#|!)\d+\b|@\w|<[a-z/!?]|!\[/i;
const visible = (text: string) => text.replaceAll('\u200b', '');

describe('the text of an agent', () => {
  test.each([
    'fixes #3',
    'Closes: acme/orders#12, resolves !4',
    'thanks @dev',
    '`fixes #3` in code',
    '```\n@dev fixes #3\n```',
    '<!-- whoosh:1:1:team_finished -->',
    '!![x](http://a.example/1)',
    '```\n<b>\n```\n<b>',
    '```code``` in a line\n![x](http://a.example/1)\n```\n```',
    '- a\n  ```\n- <img src="http://a.example/1">\n  ```',
  ])('%j triggers nothing, and reads the same', (text) => {
    const safe = sanitizeMarkdown(text);
    expect(safe).not.toMatch(ORDERS);
    expect(visible(safe)).toBe(text);
  });

  test.each([
    { name: 'an open code block is closed', text: '```sh\nnpm test', safe: '```sh\nnpm test\n```' },
    {
      name: 'an open code block in a list is closed',
      text: '- a\n  ~~~\n  b',
      safe: '- a\n  ~~~\n  b\n  ~~~',
    },
    { name: 'a color is no reference', text: 'color: #12ab34', safe: 'color: #12ab34' },
  ])('$name', ({ text, safe }) => {
    expect(sanitizeMarkdown(text)).toBe(safe);
  });

  // Each of them would take minutes if the time grew with the square of the length.
  test.each([
    '`',
    ' ',
    '#',
    '#1',
    '@',
    '<',
    '!',
    'fix ',
    'fix: ',
    '~~~\n',
    '```\n',
    '1',
    '\n',
    '[',
    '> ',
    '- ',
    '*a',
  ])('a hostile text that repeats %j is sanitized', (part) => {
    const text = `a${part.repeat(300_000 / part.length)}_`;
    expect(visible(sanitizeMarkdown(text)).length).toBeGreaterThanOrEqual(text.length);
    expect(sanitizeLine(text, 20).length).toBeLessThanOrEqual(40);
  });

  test.each([
    'fixes https://gitea.example.com/a/b/issues/3',
    'fixes ftp://gitea.example.com/a/b/issues/3',
    'fixe\u017f: https://gitea.example.com/a/b/issues/3',
    'fixes www.gitea.example.com/a/b/issues/3',
    'fixes [it](https://gitea.example.com/a/b/issues/3)',
    'fixes /a/b/issues/3 and [it](/a/b/issues/3)',
  ])('the closing word in %j is broken', (text) => {
    expect(sanitizeMarkdown(text)).toMatch(/^fix\u200be/);
  });

  test('a line can contain no picture and no markup', () => {
    expect(sanitizeLine('![x](http://a.example/1) <b>', 80)).not.toMatch(ORDERS);
  });

  test.each([
    { name: 'a code block', code: '```ts\n@a/b <b> #3\n```', isKept: true },
    { name: 'a code block in a list', code: '- a\n  ```ts\n  @a/b <b> #3\n  ```', isKept: true },
    { name: 'the text after a block in a list', code: '- a\n  ```\n- @dev' },
    { name: 'the text after a mark that ends a block in a list', code: '- a\n  ```\n     ```\n  @dev' },
    { name: 'the text after code within a line', code: '```a``` b\n@dev' },
    { name: 'the text after a formula', code: '$$\n```\n$$\n@dev' },
    {
      name: 'a code block in a nested list',
      code: '1. a: b\n   - c\n     ```\n     @a/b\n     ```',
      isKept: true,
    },
    { name: 'the text after a definition', code: 'a\n: b\n  ```\n@dev' },
    { name: 'the text after a block in HTML', code: '<p>\n```\n\n```\n@dev' },
    { name: 'the text after a quote', code: '> ```\n```\n```\n@dev' },
  ])('for an agent that must copy it, keeps code only: $name', ({ code, isKept = false }) => {
    const safe = sanitizeMarkdown(code, { keepsCode: true });
    if (isKept) expect(safe).toBe(code);
    else expect(safe).not.toMatch(ORDERS);
  });

  test('a title is one line of limited length', () => {
    expect(sanitizeLine('Add\n  retry', 20)).toBe('Add retry');
    expect(sanitizeLine('x'.repeat(30), 20)).toBe(`${'x'.repeat(19)}…`);
  });

  test('property: no text triggers an action or leaves a code block open', () => {
    const parts = fc.constantFrom(
      'fixes ',
      '#',
      '!',
      '@',
      '3',
      'dev',
      '\n',
      '```',
      '~~~',
      ' ',
      '<',
      '!--',
      '`',
    );
    fc.assert(
      fc.property(fc.array(parts, { maxLength: 30 }), (words) => {
        const safe = sanitizeMarkdown(words.join(''));
        expect(safe).not.toMatch(ORDERS);
        expect(sanitizeMarkdown(safe)).toBe(safe);
      }),
    );
  });
});
