import { expect, test } from 'vitest';
import { RunningCouncils } from './running-councils.ts';

test('without councils, the count is read again only after a change, also one during the reading', async () => {
  let reads = 0;
  const running = new RunningCouncils(() =>
    Promise.resolve((reads += 1) < 3 ? [] : [{ status: 'forming', count: 1 }]),
  );
  await running.count();
  await running.count();
  expect(reads).toBe(1);
  running.changed();
  const reading = running.count();
  running.changed();
  expect(await reading).toEqual([]);
  expect([await running.count(), await running.count()].flat()).toHaveLength(2);
  expect(reads).toBe(4);
});
