import { type tasks } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { decide, recomputeDecision } from './decide.ts';
import { fallbacksOf } from './fallbacks.ts';
import { type CandidateAgent } from './match.ts';
import { isRejected } from './rejection.ts';
import { type TeamInput } from './team-input.ts';
import { replay } from './team-step.ts';

const profile = (
  name: string,
  fallbacks: string[] = [],
  more: Partial<CandidateAgent> = {},
): CandidateAgent => ({
  agent_id: `profile:${name}`,
  capabilities: ['*'],
  status: 'online',
  activity: 'idle',
  load: 0,
  completed: 0,
  failed: 0,
  recent_seats: {},
  model: null,
  ...(fallbacks.length > 0 && { fallbacks: fallbacks.map((id) => `profile:${id}`) }),
  ...more,
});
const decideAmong = (...agents: CandidateAgent[]) =>
  decide(
    {
      teamId: 'team',
      taskId: 'task',
      text: { title: 'Add a CSV export in TypeScript', body: '', labels: [] },
      agents,
      decidedAt: '2026-01-01T00:00:00Z',
    },
    {
      defaultStrategy: 'minimal_viable',
      isComplexityAnalysed: true,
      isRiskAssessed: true,
      threshold: 0.6,
      size: { min: 1, max: 2 },
      hasAlternatives: false,
    },
  );

test.each([
  ['a busy profile comes before its idle fallback', [profile('b', ['a'], { load: 3 }), profile('a')], 'b b'],
  [
    'the default begins, although it is a fallback',
    [profile('a', ['b']), profile('b', [], { is_default: true })],
    'b a',
  ],
  ['profiles that list each other are equal', [profile('a', ['b'], { load: 3 }), profile('b', ['a'])], 'b a'],
  [
    'the list of an unsuitable profile holds nobody back',
    [profile('a', ['b'], { capabilities: ['cooking'] }), profile('b')],
    'b b',
  ],
])('%s', (_, agents, seats) => {
  const decision = decideAmong(...agents);
  expect(decision.team.members.map(({ agent_id: id }) => id?.at(-1)).join(' ')).toBe(seats);
  expect(recomputeDecision(decision)).toEqual(decision);
});

test('a profile that is the only candidate, because somebody has chosen it, has no fallback', () => {
  const cheap = profile('a', ['c', 'b']);
  expect(fallbacksOf('profile:a', [cheap])).toEqual({});
  expect(fallbacksOf('profile:a', [cheap, profile('b'), profile('c')])).toEqual({
    fallbacks: ['profile:c', 'profile:b'],
  });
});

const FAILED = { outcome: 'failed', reason: 'No.', feedback: 0 } as const;
const stops = (round: number): tasks.RoundResult => ({
  ...FAILED,
  round,
  takeover: { cause: 'credit', next: 'x' },
});

function teamAfter(fallbacks: string[] | undefined, ...results: tasks.RoundResult[]) {
  const seat = {
    requiredSkills: [],
    agentId: 'profile:a',
    score: 1,
    reasons: [],
    ...(fallbacks && { fallbacks }),
  };
  const source = { at: 1, by: 'test' };
  const team = replay([
    {
      ...source,
      kind: 'compose',
      id: 'team',
      taskId: 'task',
      attempt: 1,
      name: 'name',
      projectName: null,
      strategy: 'minimal_viable',
      confidence: 1,
      classification: decideAmong().analysis.classification,
      seats: (['executor', 'reviewer'] as const).map((role) => ({ ...seat, id: role, role })),
      missing: [],
      noReviewer: null,
    },
    ...results.map((result): TeamInput => ({ ...source, kind: 'task', result, feedback: 0 })),
  ]);
  return [
    team?.status,
    team?.round?.number,
    ...(team?.members.map(({ agentId }) => agentId?.at(-1)) ?? []),
  ].join(' ');
}

test('the fallbacks take over in their order, each once, and a repeated result changes nothing', () => {
  const list = ['profile:c', 'profile:b'];
  expect(teamAfter(list, stops(1), stops(1))).toBe('working 2 c a');
  expect(teamAfter(list, stops(1), stops(2))).toBe('working 3 b a');
  expect(teamAfter(list, stops(1), stops(2), stops(3))).toBe('in_review 3 b a');
});

test('the reviewer has its own list', () => {
  const done = { round: 2, outcome: 'done', reason: null, feedback: 0 } as const;
  expect(teamAfter(['profile:b'], stops(1), done, stops(3))).toBe('working 4 b b');
});

test('without a list, and after any other failure, a person decides', () => {
  expect(teamAfter(undefined, stops(1))).toBe('in_review 1 a a');
  expect(teamAfter(['profile:b'], { ...FAILED, round: 1, cause: 'model' })).toBe('in_review 1 a a');
});

test.each([
  ['closed', {}, true],
  ['closed', { result: { ...FAILED, round: 2, cause: 'work' } }, true],
  ['closed', { result: { ...FAILED, round: 2, cause: 'model' } }, false],
  ['closed', { upkeep_source: 'red_branch' }, false],
  ['merged', {}, false],
  ['open', {}, false],
] as const)('a pull request that is %s, with %j, counts against its author: %s', (state, more, expected) => {
  expect(isRejected({ pull_request: { number: 1, url: '', state, checks: 'none' }, ...more })).toBe(expected);
});
