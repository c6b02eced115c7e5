import { stepView } from '@whoosh/contracts/testing';
import { expect, test } from 'vitest';
import { drawGraph } from './step-graph.ts';

/** The dependencies of the steps 1, 2 and so on. */
const draw = (...after: number[][]) =>
  drawGraph(after.map((each, index) => stepView(index + 1, { depends_on: each }))).flatMap(
    ({ step, row, below }) => [`${row} ${step.step}`, below],
  );

test('steps that share a dependency branch from it, and join again', () => {
  expect(draw([], [1], [1], [2, 3])).toEqual(['○ 1', '│', '├─○ 2', '│ │', '○ │ 3', '│ │', '○─┘ 4', '']);
});

test('no line joins independent steps, and a line that only crosses stays whole', () => {
  expect(draw([], [])).toEqual(['○ 1', '', '○ 2', '']);
  expect(draw([], [], [1], [1, 2])[4]).toBe('├─│─○ 3');
});

test('a step comes after the later step that it needs, and a circle or a missing step is drawn too', () => {
  expect(draw([2], [])).toEqual(['○ 2', '│', '○ 1', '']);
  expect(draw([2], [1], [9])).toHaveLength(6);
});
