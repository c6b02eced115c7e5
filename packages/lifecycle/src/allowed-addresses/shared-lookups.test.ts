import { expect, onTestFinished, test, vi } from 'vitest';
import { shareLookups } from './shared-lookups.ts';

test('a burst asks once for each name, and a later connection asks again', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const asked: string[] = [];
  const resolve = shareLookups((name) =>
    Promise.resolve([{ address: `192.0.2.${asked.push(name)}`, family: 4 }]),
  );
  await Promise.all(['a', 'a', 'b', 'a'].map((name) => resolve(name, {})));
  expect(await resolve('b', {})).toEqual([{ address: '192.0.2.2', family: 4 }]);
  vi.runAllTimers();
  await resolve('a', {});
  expect(asked).toEqual(['a', 'b', 'a']);
});

test('a failure is not kept', async () => {
  let count = 0;
  const resolve = shareLookups(() =>
    count++ === 0 ? Promise.reject(new Error('lost')) : Promise.resolve([]),
  );
  await expect(resolve('a', {})).rejects.toThrow('lost');
  expect(await resolve('a', {})).toEqual([]);
});
