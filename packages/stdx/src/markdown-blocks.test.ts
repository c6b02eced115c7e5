import { expect, test } from 'vitest';
import { fencedBlocks, headingsByLine, withoutFencedBlocks } from './markdown-blocks.ts';

test.for([
  ['a longer fence around a shorter one', 'a\n````\n```\nx\n```\n````\nb', '```\nx\n```\n'],
  ['tildes around backticks', 'a\n~~~\n```\n~~~\nb', '```\n'],
  ['a block in a list', 'a\n- ```\n  x\n  ```\nb', 'x\n'],
  ['line breaks of Windows', 'a\r\n```\r\nx\r\n```\r\nb', 'x\n'],
] as const)('reads %s as one block', ([, text, content]) => {
  expect(fencedBlocks(text)).toMatchObject([{ start: 1, content }]);
  expect(withoutFencedBlocks(text)).toMatch(/^a\n+b$/);
});

test('code within a line opens no block, and a block without an end takes the rest', () => {
  expect(withoutFencedBlocks('```x``` a\nb')).toBe('```x``` a\nb');
  expect(withoutFencedBlocks('a\n```\nb')).toBe('a\n\n');
});

test('finds headings of both forms, but none in a quote or in code', () => {
  expect([...headingsByLine('## One ##\ntext\nTwo\n===\n> # Quoted\n```\n# Code\n```')]).toEqual([
    [0, { level: 2, text: 'One' }],
    [2, { level: 1, text: 'Two' }],
  ]);
});
