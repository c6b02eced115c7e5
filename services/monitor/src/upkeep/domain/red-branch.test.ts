import { type upkeep } from '@whoosh/contracts';
import { type Check, type CheckList } from '@whoosh/forge';
import { expect, test } from 'vitest';
import { isRepaired, planCheck } from './red-branch.ts';
import { type Run } from './run.ts';

const ciWith = (state: Check['state']): CheckList => ({
  isComplete: true,
  checks: [{ id: 1, name: 'ci', job: 'ci', event: null, state, description: '', url: '', updatedAt: 0 }],
});
const ONLY_IN_CI: Run = {
  id: '1',
  source: 'red-branch',
  cause: 'a red',
  step: 'ended',
  result: 'only_in_ci',
  isStanding: true,
  createdAt: 0,
  endedAt: 0,
  facts: { commit: 'a', jobs: [{ name: 'ci', url: '' }], finding: { verdict: 'passed', repaired: [] } },
};
const TIP = { commit: 'a', ageMs: 0, ci: ciWith('passed'), isOld: false, followsFailure: false };

test.each<[Check['state'], Omit<upkeep.Breakage, 'repaired'>, boolean]>([
  ['passed', { verdict: 'passed' }, true],
  ['skipped', { verdict: 'passed' }, false],
  ['passed', { verdict: 'unknown' }, false],
  ['passed', { verdict: 'unknown', has_no_checks: true }, true],
])(
  'a failure of CI alone, whose job is %s while WHOOSH finds %o, is repaired: %s',
  (state, found, expected) => {
    expect(isRepaired(ONLY_IN_CI, { ...found, repaired: [] }, ciWith(state))).toBe(expected);
  },
);

test('a commit that turns green in a second run of CI is checked once more', () => {
  const plan = planCheck(TIP, [ONLY_IN_CI], false);
  expect(plan?.isRecheck).toBe(true);
  const recheck = { ...ONLY_IN_CI, id: '2', cause: plan!.cause, facts: { commit: 'a' }, isStanding: false };
  expect(planCheck(TIP, [recheck, ONLY_IN_CI], false)).toBeUndefined();
});

test('a green tip without a known failure is checked only with check_heads', () => {
  expect([planCheck(TIP, [], false), planCheck(TIP, [], true)]).toEqual([undefined, { cause: 'a' }]);
});
