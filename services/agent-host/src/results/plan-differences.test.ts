import { expect, test } from 'vitest';
import { planDifferences } from './plan-differences.ts';

test('the test of the reproduction is no difference from the plan', () => {
  const plan = { approach: 'Fix it.', files: ['lib.js'], test: '', questions: [], is_too_large: false };
  const diff = 'diff --git a/a.test.js b/a.test.js\n--- /dev/null\n+++ b/a.test.js\n@@ -0,0 +1 @@\n+test\n';
  expect(planDifferences(plan, ['lib.js', 'a.test.js', 'b.js'], diff)).toEqual({
    unplanned: ['b.js'],
    unchanged: [],
  });
});
