import { expect, test } from 'vitest';
import { type Activity, judgeActivity } from './activity-rules.ts';

const AGENTS = 100;
const WORKING: Activity = { merged: 1, reports: [AGENTS, AGENTS - 5] };

/** The samples of an hour. The given one fills its last tenth. */
const endingWith = (last: Activity) => Array.from({ length: 240 }, (_, at) => (at < 216 ? WORKING : last));

test.each<[string, Activity, string[]]>([
  ['a system that works until the end passes', WORKING, []],
  ['tasks that stop are found', { ...WORKING, merged: 0 }, ['no pull request was merged in part 10 of 10']],
  ['agents that stop are found', { ...WORKING, reports: [2] }, ['2 of 100 agents reported in part 10 of 10']],
  ['reports that stop are found', { ...WORKING, reports: [] }, ['0 of 100 agents reported in part 10 of 10']],
])('%s', (_name, last, violations) => {
  expect(judgeActivity(endingWith(last), AGENTS)).toEqual(violations);
});

test('a run without samples proves nothing', () => {
  expect(judgeActivity([], AGENTS)).toHaveLength(2);
});
