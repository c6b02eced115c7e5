import { type work } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { type CheckInputs, isOutdated, type LaterEvents } from './check-inputs.ts';

const inputs = { baseBranch: 'main', baseCommit: 'a', environment: 'one', isForeign: false, at: 0 };
const check = { name: 'test', exit_code: 1, output: '' };
const RESULTS: Record<string, work.CheckResult[] | undefined> = {
  none: [],
  running: undefined,
  passed: [{ ...check, status: 'passed' }],
  failed: [{ ...check, status: 'failed' }],
  uncovered: [{ ...check, status: 'could_not_run', cause: 'uncovered' }],
  brokenStep: [{ ...check, status: 'could_not_run', cause: 'broken_step' }],
  noDatabase: [{ ...check, status: 'could_not_run', cause: 'service' }],
};
const ALL = Object.keys(RESULTS);

test.for<[string, Partial<CheckInputs & LaterEvents>, string[]]>([
  ['time alone', { at: 1 }, []],
  ['a push to the base', { baseCommit: 'b' }, ['noDatabase']],
  ['a passed setup run', { hasPassedSetupRun: true }, ['noDatabase']],
  ['another environment', { environment: 'two' }, ALL],
  ['another base', { baseBranch: 'release' }, ALL.slice(1)],
  ['a rewritten base', { isRewritten: true }, ALL.slice(1)],
  ['a commit that only the head still has', { isForeign: true }, ALL.slice(1)],
])('%s outdates only the results that depend on it', ([, change, outdated]) => {
  const now = { ...inputs, isRewritten: false, hasPassedSetupRun: false, ...change };
  expect(ALL.filter((name) => isOutdated({ inputs, checks: RESULTS[name] }, now, now))).toEqual(outdated);
});
