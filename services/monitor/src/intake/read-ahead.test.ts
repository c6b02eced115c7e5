import { expect, test } from 'vitest';
import { readAhead } from './read-ahead.ts';

test('reads the next page while the present one is used', async () => {
  const events: string[] = [];
  async function* pages() {
    for (const page of ['a', 'b']) {
      events.push(`read ${page}`);
      yield await Promise.resolve(page);
    }
  }
  for await (const page of readAhead(pages())) {
    await new Promise(setImmediate);
    events.push(`use ${page}`);
  }
  expect(events).toEqual(['read a', 'read b', 'use a', 'use b']);
});

test('passes on the error of a page after the pages before it', async () => {
  async function* pages() {
    yield await Promise.resolve(1);
    throw new Error('gone');
  }
  const used: number[] = [];
  const reading = (async () => {
    for await (const page of readAhead(pages())) used.push(page);
  })();
  await expect(reading).rejects.toThrow('gone');
  expect(used).toEqual([1]);
});
