import { describe, expect, test } from 'vitest';
import { mentions } from './own-words.ts';

describe('a text speaks to WHOOSH', () => {
  test.each([
    { text: '@whoosh add a test', is: true },
    { text: 'Please, @WHOOSH: add a test', is: true },
    { text: 'Thanks, @whoosh-bot.', is: true },
    { text: '> @whoosh add a test\n\nI agree', is: false },
    { text: 'Write `@whoosh` to continue', is: false },
    { text: '```\n@whoosh\n```\nan example', is: false },
    { text: '```\n@whoosh without an end', is: false },
    { text: '    @whoosh in code', is: false },
    { text: '<!-- @whoosh -->', is: false },
    { text: 'She wrote "@whoosh fix it"', is: false },
    { text: '<blockquote>\n\n@whoosh fix it\n</blockquote>', is: false },
    { text: '<code>@whoosh</code> in HTML', is: false },
    { text: '<pre>log</pre> @whoosh after HTML', is: true },
    { text: 'the tag <code> is lost, @whoosh', is: true },
    { text: 'mail me@whoosh', is: false },
    { text: '@whoosher is another user', is: false },
    { text: '```\nx\n```\n@whoosh after code', is: true },
    { text: '`` a ` @whoosh `` in code', is: false },
    { text: 'a ` alone, @whoosh', is: true },
    { text: '> a quote\n@whoosh directly below it', is: true },
    { text: '- a\n  - b\n    - @whoosh in a nested list', is: true },
    { text: '1. a\n   - ```\n     @whoosh\n     ```', is: false },
    { text: 'a ` alone\n\n@whoosh and a ` in the next paragraph', is: true },
    { text: '`<!--` is code, @whoosh', is: true },
  ])('$text: $is', ({ text, is }) => {
    expect(mentions(text, ['whoosh', 'whoosh-bot'])).toBe(is);
  });

  test.each([
    { name: 'log', text: 'log\n'.repeat(70_000) },
    { name: 'code block', text: `\`\`\`\n${'log\n'.repeat(70_000)}\`\`\`\n` },
  ])('below a huge $name', ({ text }) => {
    expect(mentions(`${text}\n@whoosh fix it`, ['whoosh'])).toBe(true);
  });

  // Each of them would take minutes if the time grew with the square of the length.
  const LENGTH = 1_000_000;
  test.each([
    { name: 'backticks without an end', text: `${'`'.repeat(LENGTH)}${'a'.repeat(LENGTH)}` },
    { name: 'an open code block', text: '`'.repeat(LENGTH) },
    { name: 'many code blocks', text: '```\n~~~\n'.repeat(LENGTH / 8) },
    { name: 'marks of many lengths', text: Array.from({ length: 1_400 }, (_, n) => '`'.repeat(n)).join('a') },
    { name: 'a name of dots', text: `@${'.'.repeat(LENGTH)}a` },
    { name: 'dots and letters', text: `@${'.a'.repeat(LENGTH / 2)}` },
    { name: 'open comments', text: '<!--'.repeat(LENGTH / 4) },
    { name: 'open tags', text: '<pre>'.repeat(LENGTH / 5) },
    { name: 'brackets', text: '['.repeat(LENGTH) },
    { name: 'nested lists', text: '- '.repeat(LENGTH / 2) },
    { name: 'stars', text: '*a'.repeat(LENGTH / 2) },
    { name: 'many mentions', text: '@'.repeat(LENGTH) },
    { name: 'spaces', text: `${' '.repeat(LENGTH)}a` },
  ])('reads a hostile text: $name', ({ text }) => {
    expect(mentions(`> @whoosh\n\n${text}`, ['whoosh'])).toBe(false);
  });
});
