import { expect, test } from 'vitest';
import { batched } from './batched.ts';

test('calls that come during a batch form the next one, which starts even when the first one hangs', async () => {
  const batches: (readonly number[])[] = [];
  const started = Promise.withResolvers<void>();
  const hanging = Promise.withResolvers<number[]>();
  const double = batched(async (items: readonly number[]) => {
    batches.push(items);
    started.resolve();
    return batches.length === 1 ? await hanging.promise : items.map((item) => item * 2);
  });
  const first = double(1);
  await started.promise;
  expect(await Promise.all([double(2), double(3)])).toEqual([4, 6]);
  hanging.reject(new Error('lost'));
  await expect(first).rejects.toThrow('lost');
  expect(await double(4)).toBe(8);
  expect(batches).toEqual([[1], [2, 3], [4]]);
});
