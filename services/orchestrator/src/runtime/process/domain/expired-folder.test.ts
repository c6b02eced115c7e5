import { expect, test } from 'vitest';
import { parseFolderName, runOfFolder, isExpired } from './expired-folder.ts';

const DAY_MS = 24 * 60 * 60_000;
const NOW = Date.UTC(2026, 0, 1);

test.each([
  ['a completed task', 'completed', 1, DAY_MS + 1, true],
  ['a task that was completed today', 'completed', 1, DAY_MS - 1, false],
  ['an earlier attempt', 'in_progress', 2, DAY_MS + 1, true],
  ['a task in review', 'in_review', 1, 30 * DAY_MS, false],
] as const)('%s', (_, status, attempt, ageMs, expected) => {
  const task = { status, attempt, updatedAt: NOW - ageMs };
  expect(isExpired(1, task, NOW - DAY_MS)).toBe(expected);
});

test.each([
  ['building', false],
  ['done', true],
] as const)('the folder of a completed brief in the stage %s is expired: %s', (stage, expected) => {
  const task = { status: 'completed', attempt: 1, updatedAt: 0 } as const;
  expect(isExpired(1, { ...task, brief: { stage, text: '', needs: [] } }, NOW)).toBe(expected);
});

test('the folder of an unknown task is expired', () => {
  expect(isExpired(1, undefined, NOW)).toBe(true);
});

test('only folders of attempts have a task', () => {
  const taskId = '01a28a90-1c19-7003-a677-350ae74e423c';
  expect(parseFolderName(`${taskId}.2`)).toEqual({ taskId, attempt: 2 });
  expect(parseFolderName('documents')).toBeUndefined();
  expect(parseFolderName(`${taskId}.2.old`)).toBeUndefined();
});

test('only a folder with the id of a run belongs to a run', () => {
  const id = '01890a5d-ac96-774b-bcce-000000000001';
  expect([`run.${id}`, `${id}.1`, 'run.notes', 'cache'].map(runOfFolder)).toEqual([
    id,
    undefined,
    undefined,
    undefined,
  ]);
});
