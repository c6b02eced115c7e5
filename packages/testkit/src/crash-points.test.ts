import { expect, test } from 'vitest';
import { choosePoints } from './crash-points.ts';

const POINTS = [1, 2, 3, 4, 5, 6, 7, 8, 9];

test('a commit always has the same few points, in their order, and twenty commits have all', () => {
  const runs = Array.from({ length: 20 }, (_, commit) => choosePoints(POINTS, 3, `commit ${commit}`));
  expect(choosePoints(POINTS, 3, 'commit 0')).toEqual(runs[0]);
  for (const points of runs)
    expect(points).toEqual([...new Set(points)].toSorted((a, b) => a - b).slice(0, 3));
  expect(new Set(runs.flat())).toEqual(new Set(POINTS));
});
