import { expect, test } from 'vitest';
import { BoundedMap, BoundedSet } from './bounded.ts';

const fullMap = () => new BoundedMap<string, number>(2).set('a', 1).set('b', 2);

test('a full map drops its oldest key for a new one, and none for a known one', () => {
  const map = fullMap().set('a', 3);
  expect(Object.fromEntries(map)).toEqual({ a: 3, b: 2 });
  expect([...map.set('c', 4).keys()]).toEqual(['b', 'c']);
});

test('a renewed key is dropped last', () => {
  expect(Object.fromEntries(fullMap().renew('a', 3).set('c', 4))).toEqual({ a: 3, c: 4 });
});

test('the limit also holds for getOrInsert and getOrInsertComputed', () => {
  const map = fullMap();
  expect([map.getOrInsert('a', 9), map.getOrInsert('c', 3)]).toEqual([1, 3]);
  expect([...map.keys()]).toEqual(['b', 'c']);
  expect(map.getOrInsertComputed('dddd', (key) => key.length)).toBe(4);
  expect([...map.keys()]).toEqual(['c', 'dddd']);
});

test('a full set drops its oldest item for a new one, and none for a known one', () => {
  const set = new BoundedSet<number>(2).add(1).add(2).add(1);
  expect([...set]).toEqual([1, 2]);
  expect([...set.add(3)]).toEqual([2, 3]);
});
