import { expect, test } from 'vitest';
import { readBody } from './response-body.ts';

const JSON_TYPE = 'application/json;charset=utf-8';

test.each([
  ['JSON', '[{"id":7,"title":"Größe 🚀"}]', [{ id: 7, title: 'Größe 🚀' }]],
  ['JSON after a byte order mark', '\uFEFF{"id":7}', { id: 7 }],
  ['NUL', String.raw`{"labels":["a\u0000b"]}`, { labels: ['ab'] }],
  ['half a surrogate pair', String.raw`["\uD83D"]`, ['\uFFFD']],
  ['an escaped emoji', String.raw`["\ud83d\ude80"]`, ['🚀']],
  ['a text that quotes an escape sequence', String.raw`["\\u0000"]`, [String.raw`\u0000`]],
  ['bytes that are not UTF-8', new Uint8Array([0x22, 0xff, 0x22]), '\uFFFD'],
  ['JSON that was cut off, as text', '{"id":', '{"id":'],
])('reads %s', async (_what, content, expected) => {
  expect(await readBody(new Response(content).body, JSON_TYPE)).toEqual(expected);
});

test.each(['text/plain; charset=utf-8', undefined])('reads the type %s as clean text', async (type) => {
  expect(await readBody(new Response('[1]').body, type)).toBe('[1]');
  expect(await readBody(new Response('a\0b').body, type)).toBe('ab');
});

test('reads a missing body as an empty text', async () => {
  expect([await readBody(null, JSON_TYPE), await readBody('')]).toEqual(['', '']);
});
