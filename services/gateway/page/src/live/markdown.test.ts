import { type ComponentChildren, isValidElement, toChildArray } from 'preact';
import { expect, test } from 'vitest';
import { formatMarkdown, inline } from './markdown.ts';

/** Writes elements as `tag(children)`, and the first number of a list after its tag. */
function outline(children: ComponentChildren): string {
  return toChildArray(children)
    .map((child) => {
      if (!isValidElement(child)) return child;
      const { start = '', children: inner } = child.props as { start?: number; children: ComponentChildren };
      return `${child.type as string}${start}(${outline(inner)})`;
    })
    .join('');
}

const PLAN = `# Plan
Two lines
of text.

1. Write \`a.md\`.

   \`\`\`markdown
   # A

     - [ ] first
   \`\`\`

2. Write \`b.md\`,
   and check it.
3. Stop.`;

test.each([
  [
    'a plan whose steps contain code',
    PLAN,
    'h3(Plan)p(Two lines\nof text.)ol(li(p(Write code(a.md).)pre(# A\n\n  - [ ] first))li(p(Write code(b.md),\nand check it.))li(p(Stop.)))',
  ],
  ['a list after a paragraph', 'Points:\n- a\n- b', 'p(Points:)ul(li(a)li(b))'],
  ['a nested list that starts at 2', '2. a\n   - b', 'ol2(li(aul(li(b))))'],
  ['code without an end', '```\na\n\nb', 'pre(a\n\nb)'],
  ['an empty text', '', ''],
  ['HTML, links and images as text', '<b>[a](/b) ![a](/b)', 'p(<b>[a](/b) ![a](/b))'],
])('formats %s', (_name, text, expected) => {
  expect(outline(formatMarkdown(text))).toBe(expected);
});

test('a line gets only code and strong text', () => {
  expect(outline(inline('# **a** `b` __init__.py *c*'))).toBe('# strong(a) code(b) __init__.py *c*');
});

test.each([`${'- '.repeat(50_000)}a\n\nThe end`, `${'**a '.repeat(20_000)}${' a**'.repeat(20_000)}`])(
  'a text that is nested too deeply is shown whole, without formats (%#)',
  (text) => {
    expect(outline(formatMarkdown(text))).toBe(`pre(${text})`);
  },
);

test.each(['[', '*a', '`a``b'])('a long text that repeats %j keeps all its letters', (part) => {
  const text = part.repeat(200_000 / part.length);
  expect(outline(formatMarkdown(text)).replaceAll(/^p|code|[()`]/g, '')).toBe(text.replaceAll('`', ''));
});
