import { expect, test } from 'vitest';
import { type FurtherCouncil, NO_PLANNING, type PlanPull } from '../../planning/domain/planning.ts';
import { judgeDispute } from './dispute.ts';

const pulls = (state: string, ...followed: number[]) => ({
  pulls: [{ view: { number: 9, state }, followed } as unknown as PlanPull],
});

test.each([
  ['waits for its council', null, { lastPoint: 0 }, 'council'],
  ['has a council', null, { council: {} as FurtherCouncil }, 'council'],
  ['had a failed council, or none', null, pulls('merged'), 'unanswered'],
  ['has an amendment and no answer', null, pulls('open'), 'proposed'],
  ['has an amendment', 'Done.', pulls('open', 1), 'proposed'],
  ['has a merged amendment', 'Done.', pulls('merged', 1), 'merged'],
  ['has a closed amendment', 'Done.', pulls('closed', 1), 'closed'],
  ['is declined beside another amendment', 'No.', pulls('open', 2), 'declined'],
])('a dispute that %s', (_, answer, planning, state) => {
  const point = { point: 1, author: null, body: '', answer };
  expect(judgeDispute(point, { ...NO_PLANNING, lastPoint: 1, ...planning }).state).toBe(state);
});
