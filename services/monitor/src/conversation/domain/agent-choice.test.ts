import { expect, test } from 'vitest';
import { namesInLabels, namesInLines, withoutChoice } from './agent-choice.ts';

test.each([
  ['@whoosh use codex', ['codex']],
  ['Fix it.\r\n@Whoosh, use `Codex`.\r\n', ['codex']],
  ['@whoosh use a Map', []],
  ['@whoosh use codex for this', []],
  ['@anna use codex', []],
  ['> @whoosh use codex\n\n@whoosh why?', []],
  ['```\n@whoosh use codex\n```', []],
])('%j names %j', (body, names) => {
  expect(namesInLines(body, ['whoosh'])).toEqual(names);
});

test('the rest of a comment stays a request to WHOOSH', () => {
  expect(withoutChoice('@whoosh use codex\nWhy is it slow?', 'codex')).toBe('@whoosh\nWhy is it slow?');
  expect(withoutChoice('@whoosh use generics', 'codex')).toBe('@whoosh use generics');
});

test('a label names an agent with a colon or a slash', () => {
  expect(namesInLabels(['bug', 'agent:codex', 'Agent/Codex', 'agent: quick', 'user-agent:x'])).toEqual([
    'codex',
    'quick',
  ]);
});
