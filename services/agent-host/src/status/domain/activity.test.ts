import { expect, test } from 'vitest';
import { type Activity, type BeatPromise, claimOf, promiseOf } from './activity.ts';

const MINUTE_MS = 60_000;
const DUE: Activity = { state: 'executing', dueAtMs: 10 * MINUTE_MS };
const at = (before: BeatPromise | undefined, index: number, minute: number, tempoBpm = 2) =>
  promiseOf(DUE, { before, beat: { index, tempoBpm }, nowMs: minute * MINUTE_MS });
const claim = (promise: BeatPromise | undefined, activity = DUE) =>
  claimOf(activity, { taskId: 't', promise });

test('a claim without an estimate and without a plan has neither a promise nor progress', () => {
  const activity: Activity = { state: 'executing', progress: null };
  const promise = promiseOf(activity, { before: undefined, beat: { index: 5, tempoBpm: 2 }, nowMs: 0 });
  expect(claim(promise, activity)).toEqual({ state: 'executing', task_id: 't' });
});

test('the due beat stays fixed, also after it has passed', () => {
  const first = at(undefined, 100, 0);
  expect(claim(first)).toMatchObject({ beats_left: 20, metadata: { due_beat: 120 } });
  expect(claim(at(first, 110, 4.4))).toMatchObject({ beats_left: 10, metadata: { due_beat: 120 } });
  expect(claim(at(first, 130, 15))).toMatchObject({ beats_left: 0, metadata: { due_beat: 120 } });
  expect(at(first, 130, 15, 4)?.dueBeat).toBe(120);
});

test('a promise keeps its time at a new tempo and in a new epoch', () => {
  const first = at(undefined, 100, 0);
  expect(at(first, 110, 5, 4)?.dueBeat).toBe(130);
  expect(at(first, 0, 5)?.dueBeat).toBe(10);
});

test('a promise beyond the limit of `beats_left` has only its due beat', () => {
  expect(claim(at(undefined, 0, 0, 120))).toEqual({
    state: 'executing',
    task_id: 't',
    metadata: { due_beat: 1_200 },
  });
});

test('a claim has the files and the time without activity, until the work is completed', () => {
  const files = { repository: 'key', paths: Array.from({ length: 201 }, (_, index) => `${index}.ts`) };
  const activity: Activity = { state: 'executing', progress: 0.25, quietMs: () => 301_900, files };
  expect(claim(undefined, activity)).toMatchObject({
    progress: 0.25,
    metadata: { quiet_seconds: 301, repository: 'key', files: files.paths.slice(0, 200), files_omitted: 1 },
  });
  expect(claim(undefined, { ...activity, state: 'completed', isNewResult: true })).not.toHaveProperty(
    'metadata',
  );
});

test.each([{ state: 'completed' }, { state: 'reviewing', progress: 1 }] as const)(
  '%o without a new result does not count as finished work',
  (activity) => {
    expect(claim(undefined, activity).metadata).toEqual({ uncounted: true });
  },
);
