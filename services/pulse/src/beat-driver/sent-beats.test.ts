import { expect, test } from 'vitest';
import { SentBeats } from './sent-beats.ts';

test('reports the first lost beat of a broken connection once', () => {
  const own = new SentBeats();
  expect(own.lost(Infinity)).toBeUndefined();
  own.sent(4, 100);
  expect(own.received(4, 101)).toBe(1);
  expect(own.lost(Infinity)).toBeUndefined();
  own.sent(5, 200);
  own.sent(6, 300);
  expect(own.received(4, 301)).toBeNull();
  expect(own.lost(Infinity)).toBe(5);
  expect(own.lost(Infinity)).toBeUndefined();
});

test('a returned beat confirms the beats before it', () => {
  const own = new SentBeats();
  own.sent(5, 200);
  own.sent(6, 300);
  expect(own.received(6, 302)).toBe(2);
  expect(own.lost(Infinity)).toBeUndefined();
  expect(own.lastIndex).toBe(6);
});

test('a beat is lost when both connections of its time have broken, although the first is open again', () => {
  const beats = new SentBeats();
  beats.sent(7, 1_000);
  // The second connection, open since 0, can still bring it back.
  expect(beats.lost(0)).toBeUndefined();
  // The second one breaks after the first has connected again.
  expect(beats.lost(1_250)).toBe(7);
});
