import { stepView } from '@whoosh/contracts/testing';
import { expect, test } from 'vitest';
import { builtText, remarksText } from './result-pull.ts';

test('the result names only the merged steps', () => {
  const steps = [stepView(1, { status: 'merged', title: 'Count' }), stepView(2, { status: 'skipped' })];
  expect(builtText('A counter.', steps)).toBe('**What was built**: A counter.\n\n- Count');
});

test('the result lists the remarks on merged steps, and says where the rest is', () => {
  const step = (number: number, status: string) =>
    ({ status, task_id: `${number}`, pull_request: { number } }) as never;
  const finding = { path: 'a.js', line: 1, blocking: false, text: 'It loses a row.' };
  const many = Array.from({ length: 22 }, () => finding);
  const text = remarksText(
    [step(4, 'skipped'), step(5, 'merged')],
    new Map([
      ['4', many],
      ['5', many],
    ]),
  );
  expect(text.split('\n').slice(-2)).toEqual(['- #5, `a.js`: It loses a row.', '- 2 more in #5']);
  expect([text.includes('#4'), remarksText([step(5, 'merged')], new Map())]).toEqual([false, '']);
});
