import { type claimedWork, type tasks } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { estimateSeconds } from './estimate.ts';
import { type OpenRound, overlapsOf, sharesFiles } from './overlaps.ts';

const rounds = (...minutes: readonly number[]) =>
  minutes.map((one, index) => ({ taskId: `${index}`, ms: one * 60_000 }));

test.each([
  ['two tasks give no estimate', rounds(4, 6), null],
  ['three rounds of one task give no estimate', rounds(4, 5, 6).map(({ ms }) => ({ taskId: 't', ms })), null],
  ['a time from a clock that was set back does not count', rounds(4, 6, -50), null],
  ['three tasks give their longest time with a margin', rounds(4, 6, 5), 540],
  ['one very slow task of five does not count', rounds(4, 6, 300, 5, 2), 540],
  ['very fast tasks give a minute', rounds(0.01, 0.02, 0.01), 60],
])('%s', (_, ended, seconds) => expect(estimateSeconds(ended)).toBe(seconds));

const round = (number: number): OpenRound => ({
  taskId: `task-${number}`,
  agentId: `agent-${number}`,
  number,
  title: `Issue ${number}`,
  request: undefined,
  beganAt: number,
});

test.each<[string, number, Partial<claimedWork.SharedFiles>, boolean]>([
  ['that changed the file later is told', 1, { later: 'own' }, true],
  ['that changed the file first is not told', 3, { later: 'other' }, false],
  ['that began later is told after a tie', 3, { later: 'unknown' }, true],
  ['that began first is not told after a tie', 1, { later: 'unknown' }, false],
  ['is not told about an agent that has turned to another task', 3, { task_id: 'task-9' }, false],
])('an agent %s', (_, own, change, isTold) => {
  const shared = {
    agent_id: 'agent-2',
    task_id: 'task-2',
    files: ['a.ts'],
    later: 'own' as const,
    ...change,
  };
  const overlap = { task_id: 'task-2', number: 2, title: 'Issue 2', files: ['a.ts'] };
  expect(overlapsOf(round(own), [round(2)], [shared])).toEqual(isTold ? [overlap] : []);
});

test.each([
  [undefined, true],
  [{ goal: 'fix', pull: { is_trusted: true } }, true],
  [{ goal: 'fix', pull: { is_trusted: false } }, false],
  [{ goal: 'answer' }, false],
])('the request %j shares its files: %s', (request, expected) => {
  expect(sharesFiles(request as tasks.TaskRequest | undefined)).toBe(expected);
});
