import { expect, test } from 'vitest';
import { layOut } from './graph-layout.ts';

const steps = (count: number, before: (step: number) => number[]) =>
  Array.from({ length: count }, (_, at) => ({ step: at + 1, depends_on: before(at + 1) }));

const PLANS = {
  'one step': steps(1, () => []),
  'a chain': steps(30, (step) => [step - 1]),
  'a fan': steps(30, (step) => (step === 30 ? [2, 15, 29] : [1])),
  'a plan in reverse order': steps(6, (step) => [step + 1, step + 3]),
  'a dense plan': steps(30, (step) => Array.from({ length: step - 1 }, (_, at) => at + 1)),
};

test.each(
  Object.entries(PLANS).flatMap(([name, plan]) => [320, 1_000].map((width) => [name, width, plan] as const)),
)('%s fits into %d pixels without overlaps, each step after its dependencies', (_name, width, plan) => {
  const { boxes, edges } = layOut(plan, width);
  const [order, all] = [[...boxes.keys()], [...boxes.values()]];
  expect(all).toHaveLength(plan.length);
  for (const a of all) {
    expect(a.x >= 0 && a.x + a.width <= width).toBe(true);
    const touching = all.filter((b) => Math.abs(a.x - b.x) < a.width && Math.abs(a.y - b.y) < a.height);
    expect(touching).toEqual([a]);
  }
  for (const { from, to, path } of edges) {
    expect(order.indexOf(from)).toBeLessThan(order.indexOf(to));
    expect(path).not.toContain('NaN');
  }
});

test('a cycle is still shown', () => {
  for (const width of [100, 1_000])
    expect(
      layOut(
        steps(2, (step) => [3 - step]),
        width,
      ).edges,
    ).toHaveLength(2);
});
