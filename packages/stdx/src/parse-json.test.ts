import { expect, test } from 'vitest';
import { isRecord, parseJson } from './parse-json.ts';

test('reads JSON from a text and from its bytes', () => {
  expect(parseJson('{"a":"ä"}')).toEqual({ a: 'ä' });
  expect(parseJson(new TextEncoder().encode('{"a":"ä"}'))).toEqual({ a: 'ä' });
  expect(parseJson('null')).toBeNull();
});

test.each(['', '{', 'undefined', Uint8Array.of(0xff)])('returns undefined for %j', (source) => {
  expect(parseJson(source)).toBeUndefined();
});

test('an object is a record, but null, an array and a text are not', () => {
  expect([{}, null, [], 'a'].map((value) => isRecord(value))).toEqual([true, false, false, false]);
});
