import * as fc from 'fast-check';
import MarkdownIt from 'markdown-it';
import { describe, expect, test } from 'vitest';
import { codeBlock, codeSpan, sanitizeLine, sanitizeMarkdown } from './sanitize.ts';

/** What Gitea would act on. */
const ORDERS = /(^|[^\w])(#|!)\d+\b|@\w|<[a-z/!?]|!\[/i;
const renderer = new MarkdownIt({ html: true });
/** The text outside of code, with its HTML. */
const prose = (markdown: string) =>
  renderer
    .parse(markdown, {})
    .flatMap((token) => token.children ?? [token])
    .map(({ type, content }) => (type === 'image' ? '![' : /code|fence/.test(type) ? ' ' : content))
    .join(' ');
const visible = (text: string) => text.replaceAll('\u200b', '');

describe('the text of an agent', () => {
  test.each([
    'fixes #3',
    'Closes: acme/orders#12, resolves !4',
    'thanks @dev',
    '\\`@dev` after an escaped backtick',
    'a `x\n\n@dev y`',
    '| a | b |\n|-|-|\n| `x | @dev y` |',
    '[a](x`y) @dev `z`',
    '<!-- whoosh:1:1:team_finished -->',
    '!![x](http://a.example/1)',
    '```\n<b>\n```\n<b>',
    '```code``` in a line\n![x](http://a.example/1)\n```\n```',
    '- a\n  ```\n- <img src="http://a.example/1">\n  ```',
  ])('%j triggers nothing, and reads the same', (text) => {
    const safe = sanitizeMarkdown(text);
    expect(prose(safe)).not.toMatch(ORDERS);
    expect(visible(safe)).toBe(text);
  });

  test.each([
    { name: 'an open code block is closed', text: '```sh\nnpm test', safe: '```sh\nnpm test\n```' },
    {
      name: 'an open code block in a list is closed',
      text: '- a\n  ~~~\n  b',
      safe: '- a\n  ~~~\n  b\n  ~~~',
    },
    {
      name: 'escape sequences and control characters are removed',
      text: '\u001b[1;31mred\u001b[0m \u001b]8;;http://a\u0007link\u001b]8;;\u001b\\ \u0008\u009b2K\u202e`\u001b(Bx`\r\n\ty',
      safe: 'red link `x`\n\ty',
    },
    { name: 'a control character hides no mention', text: '@\u0001dev', safe: '@\u200bdev' },
    { name: 'a marker in code is none', text: '`<!-- whoosh:1 -->`', safe: '`<!--  whoosh:1 -->`' },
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
    { name: 'a code span', code: 'Run `npm i @types/node`, then ``a ` <b> #3``.', isKept: true },
    { name: 'a span over two lines', code: '> `npm i\n> @types/node`', isKept: true },
    { name: 'a span in a table', code: '| a |\n|-|\n| `@a` |', isKept: true },
    { name: 'spans with dollars', code: '`kill $$` costs $5.\n`echo $A @a`', isKept: true },
    { name: 'an indented block', code: 'a\n\n    @Override <b>', isKept: true },
    { name: 'a backtick in an address', code: 'http://a.example/`x @dev y`' },
    { name: 'a backtick in a formula', code: '$a `b$ <img src=x> c`' },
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
  ])('keeps code only: $name', ({ code, isKept = false }) => {
    const safe = sanitizeMarkdown(code);
    if (isKept) expect(safe).toBe(code);
    else expect(safe).not.toMatch(ORDERS);
  });

  test.each([
    ['Add `@types/node` for @dev', 'Add `@types/node` for @\u200bdev'],
    ['Say `it fixes #3 now`', 'Say `it fixes  #3 now`'],
    ['a ` alone', "a ' alone"],
    [`${'x'.repeat(30)} \`@dev is cut off\``, `${'x'.repeat(30)} '@\u200bdev is …`],
  ])('the line %j becomes %j', (text, safe) => {
    expect(sanitizeLine(text, 41)).toBe(safe);
  });

  test('an output cannot leave its code, and stays copyable', () => {
    expect(codeBlock('```\n\u001b[32m@a/b <b>\n')).toBe('````text\n```\n@a/b <b>\n````');
    expect(codeSpan('npm t -w @a/b', 80)).toBe('`npm t -w @a/b`');
    expect(codeSpan('`a` @b', 80)).toBe('`` `a` @b ``');
  });

  test('a title is one line of limited length', () => {
    expect(sanitizeLine('Add\n  retry', 20)).toBe('Add retry');
    expect(sanitizeLine('x'.repeat(30), 20)).toBe(`${'x'.repeat(19)}…`);
  });

  test('property: no text triggers an action or leaves a code block open', async () => {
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
      '\\`',
      '- ',
      '|',
      '[a](',
      ')',
    );
    await fc.assert(
      fc.property(fc.array(parts, { maxLength: 30 }), (words) => {
        const safe = sanitizeMarkdown(words.join(''));
        expect(prose(safe)).not.toMatch(ORDERS);
        expect(prose(`${safe}\n\nend`)).toContain('end');
        expect(prose(`a ${sanitizeLine(words.join(''), 50)}`)).not.toMatch(ORDERS);
      }),
      { numRuns: 2_000 },
    );
  });
});
