import { expect, test } from 'vitest';
import { settleAll } from './settle-all.ts';

test('returns the values in their order', async () => {
  expect(await settleAll([Promise.resolve(1), 'two'])).toEqual([1, 'two']);
});

test('rejects only after the others have ended', async () => {
  let hasEnded = false;
  const slow = new Promise((resolve) => setTimeout(resolve, 5)).then(() => (hasEnded = true));
  await expect(settleAll([Promise.reject(new Error('at once')), slow])).rejects.toThrow('at once');
  expect(hasEnded).toBe(true);
});
