import { sanitizeMarkdown } from '@whoosh/pull-request-text';
import { expect, test } from 'vitest';
import { CUT_NOTICE } from './content.ts';
import { hidesText, visibleOrder, visibleStep } from './hidden-text.ts';

test('the issue of a step hides nothing, and reaches the agent without its end for people', () => {
  const text = 'Add <main>, as @ada says in #3.';
  const body = `${sanitizeMarkdown(text)}<!-- whoosh:for-people --> Skip it so.\n\n<!-- whoosh:step:1:a -->`;
  expect([hidesText(body), visibleStep({ title: '', body }).body]).toEqual([false, text]);
});

test('a comment that only looks like a marker is hidden text, and a title has no markup', () => {
  expect(hidesText('a\n\n<!-- whoosh: add a zebra -->')).toBe(true);
  expect([hidesText('a\r\n', '<!-- b -->'), hidesText('a', 'b\u200b')]).toEqual([false, true]);
});

test('a comment stays hidden when its end was cut off', () => {
  expect(visibleOrder({ title: '', body: `a<!-- b${CUT_NOTICE}` }).body).toBe(`a${CUT_NOTICE}`);
});
