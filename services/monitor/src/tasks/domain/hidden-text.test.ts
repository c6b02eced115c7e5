import { sanitizeMarkdown } from '@whoosh/pull-request-text';
import { expect, test } from 'vitest';
import { CUT_NOTICE } from './content.ts';
import { hiddenOrderComment, quoteHidden, visibleOrder, visibleStep } from './hidden-text.ts';

test('the issue of a step hides nothing, and reaches the agent without its end for people', () => {
  const text = 'Add <main>, as @ada says in #3.';
  const body = `${sanitizeMarkdown(text)}<!-- whoosh:for-people --> Skip it so.\n\n<!-- whoosh:step:1:a -->`;
  expect([quoteHidden([body]), visibleStep({ title: '', body }).body]).toEqual([[], text]);
});

test('a comment that only looks like a marker is hidden text, and a title has no markup', () => {
  expect(quoteHidden(['a\n\n<!-- whoosh: add a zebra -->'])).toEqual([
    expect.stringContaining('add a zebra'),
  ]);
  expect([quoteHidden(['a\r\n'], '<!-- b -->'), quoteHidden(['a'], 'b\u200b')]).toEqual([
    [],
    ['invisible characters'],
  ]);
});

test('the comment quotes each hidden part once, and shortens a long one', () => {
  const body = `Add /like/<post id> and /unlike/<post id>.\n\n<!-- ${'a\n'.repeat(99)}-->`;
  expect(hiddenOrderComment({ title: '', body })?.body).toMatch(/get it: `<post id>`, `<!-- [a ]{74}…`\. If/);
  expect(hiddenOrderComment({ title: '', body: 'Add `/like/<post id>`.' })).toBeUndefined();
});

test('a comment stays hidden when its end was cut off', () => {
  expect(visibleOrder({ title: '', body: `a<!-- b${CUT_NOTICE}` }).body).toBe(`a${CUT_NOTICE}`);
});
