import { stepView } from '@whoosh/contracts/testing';
import { expect, test } from 'vitest';
import { builtText } from './result-pull.ts';

test('the result names only the merged steps', () => {
  const steps = [stepView(1, { status: 'merged', title: 'Count' }), stepView(2, { status: 'skipped' })];
  expect(builtText('A counter.', steps)).toBe('**What was built**: A counter.\n\n- Count');
});
