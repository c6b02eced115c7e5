import { type environments } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { HEAD_RUNS_MAX, isPlainPush, judgeRun } from './later-head.ts';

const checks = [{ name: 'test', status: 'passed' as const, exit_code: 0, output: '' }];
const ofRun = (report: Partial<environments.RunReport>) => ({
  reason: null,
  report: { commit: 'head', checks, ...report } as environments.RunReport,
});

test('a report about the head gives its checks', () => {
  const run = ofRun({ merged_into: ['before'] });
  expect(judgeRun({ commit: 'head', runs: 1 }, run)).toEqual({ checks, mergedInto: ['before'] });
});

test.each([
  ['is lost', undefined],
  ['has broken', { reason: 'The disk is full.', report: null }],
  ['has checked another commit', ofRun({ commit: 'main', merged_into: [] })],
  ['had a host of an earlier version', ofRun({})],
])('a run that %s is repeated, and then counts as `could_not_run`', (_, run) => {
  expect(judgeRun({ commit: 'head', runs: 1 }, run)).toBeUndefined();
  expect(judgeRun({ commit: 'head', runs: HEAD_RUNS_MAX }, run)).toMatchObject({
    checks: [{ status: 'could_not_run', cause: 'run_failed' }],
    mergedInto: [],
  });
});

test('a push is plain only when it continues the submitted commit without a merge', () => {
  const first = { id: 'first', parents: ['submitted'] };
  expect(isPlainPush([{ id: 'head', parents: ['first'] }, first], 'submitted')).toBe(true);
  expect(isPlainPush([{ id: 'head', parents: ['first', 'base'] }, first], 'submitted')).toBe(false);
  expect(isPlainPush([{ id: 'rebased', parents: ['base'] }], 'submitted')).toBe(false);
});
