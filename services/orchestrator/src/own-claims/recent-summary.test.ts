import { expect, test } from 'vitest';
import { RecentSummary } from './recent-summary.ts';

test('a summary is read after a change and a pause, and a failed reading leaves none', async () => {
  let [readings, isDown] = [0, false];
  const summary = new RecentSummary(() =>
    Promise.resolve(
      isDown ? undefined : { counts: { done: (readings += 1) }, working: [], needs_you: [], failed: [] },
    ),
  );
  const doneAt = (seconds: number) =>
    summary.refresh(seconds * 1_000).then(() => summary.value?.counts['done']);
  expect([await doneAt(0), await doneAt(299), await doneAt(300)]).toEqual([1, 1, 2]);
  summary.invalidate();
  expect([await doneAt(304), await doneAt(305), await doneAt(310)]).toEqual([2, 3, 3]);
  summary.invalidate();
  isDown = true;
  expect(await doneAt(311)).toBeUndefined();
  isDown = false;
  expect(await doneAt(316)).toBe(4);
});
