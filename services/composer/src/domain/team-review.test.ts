import { type tasks } from '@whoosh/contracts';
import { describe, expect, test } from 'vitest';
import { analyse } from './analysis.ts';
import { type TeamRole } from './match.ts';
import { ROUNDS_PER_ATTEMPT_MAX } from './rounds.ts';
import { type Team } from './team.ts';
import { type TeamInput } from './team-input.ts';
import { teamReview } from './team-review.ts';
import { replay } from './team-step.ts';
import { waitingFor } from './waiting-for.ts';

const { classification } = analyse(
  { title: 'Add a CSV export', body: '', labels: [] },
  { defaultStrategy: 'minimal_viable', isComplexityAnalysed: true, isRiskAssessed: true },
);
const SOURCE = { at: 1, by: 'composer' };

function compose(roles: readonly TeamRole[], noReviewer: string | null = null): TeamInput {
  const seats = roles.map((role) => ({
    id: role,
    role,
    requiredSkills: [],
    agentId: 'profile:a',
    score: 1,
    reasons: [],
  }));
  const ids = { id: 'team', taskId: 'task', attempt: 1, name: 'n', projectName: 'acme/shop' };
  return {
    ...SOURCE,
    ...ids,
    kind: 'compose',
    strategy: 'minimal_viable',
    confidence: 1,
    classification,
    seats,
    missing: [],
    noReviewer,
  };
}

const PAIR = compose(['executor', 'reviewer']);

/** A step is an outcome with its commit, such as `done a`. `declines` and `+feedback` can follow. `feedback` alone arrives after the round. */
function play(first: TeamInput, steps: readonly string[]): Team {
  const inputs = [first];
  let feedback = 0;
  for (const words of steps) {
    const [outcome, head] = words.split(' ') as [tasks.RoundResult['outcome'], string | undefined];
    const round = replay(inputs)?.round?.number ?? 0;
    const more = { ...(head !== undefined && { head }), declines_finding: words.includes('declines') };
    const result = words === 'feedback' ? null : { round, outcome, reason: 'why', feedback, ...more };
    if (words.includes('feedback')) feedback += 1;
    inputs.push({ ...SOURCE, kind: 'task', result, feedback });
  }
  return replay(inputs)!;
}

const BLOCKED = ['done a', 'changes_requested a'];
const BLOCKED_TWICE = [...BLOCKED, 'done b', 'changes_requested b'];
const BLOCKED_THRICE = [...BLOCKED_TWICE, 'done c', 'changes_requested c'];

test.for<[string, string[], string, string | null]>([
  ['no result', [], 'planned', null],
  ['a new commit', ['done a'], 'running', null],
  ['an approval', ['done a', 'approved a'], 'finished', null],
  ['a blocking review', BLOCKED, 'planned', null],
  [
    'a second blocking review of the same commit',
    [...BLOCKED, 'done a declines', 'changes_requested a'],
    'finished',
    null,
  ],
  ['the last repair', [...BLOCKED_TWICE, 'done c'], 'running', null],
  ['the last blocking review', BLOCKED_THRICE, 'finished', null],
  [
    'feedback after the last blocking review',
    [...BLOCKED_THRICE, 'feedback', 'done d', 'changes_requested d'],
    'planned',
    null,
  ],
  [
    'a round that keeps the reviewed commit',
    ['done a', 'approved a', 'feedback', 'done a'],
    'finished',
    null,
  ],
  ['a declined blocking finding', [...BLOCKED, 'done a declines'], 'running', null],
  ['feedback before the review, which changes nothing', ['done a +feedback', 'no_change'], 'running', null],
  ['feedback during the review', ['done a', 'approved a +feedback', 'done b'], 'running', null],
  ['a failed review', ['done a', 'failed'], 'finished', 'the reviewer could not finish: why'],
  ['a new try after a failed review', ['done a', 'failed', 'feedback', 'done a'], 'running', null],
  [
    'a question before the review',
    ['done a +feedback', 'question'],
    'finished',
    'the agent asks a question: why',
  ],
  ['results of an older monitor, without commits', ['done', 'approved', 'feedback', 'done'], 'running', null],
])('after %s, the review is as the rules say', ([, steps, state, reason]) => {
  expect(teamReview(play(PAIR, steps))).toEqual({ state, reason });
});

test('after the last blocking review, the team says why a person decides', () => {
  expect(play(PAIR, BLOCKED_THRICE)).toMatchObject({
    status: 'in_review',
    reason: 'the reviewer still requests changes after 3 reviews',
  });
});

test('the commit of the last allowed round still gets its review, and then no round follows', () => {
  const steps = [...Array.from({ length: ROUNDS_PER_ATTEMPT_MAX - 1 }, () => 'done a +feedback'), 'done z'];
  expect(play(PAIR, steps).round).toMatchObject({ number: ROUNDS_PER_ATTEMPT_MAX + 1, role: 'reviewer' });
  expect(play(PAIR, [...steps, 'changes_requested z']).status).toBe('in_review');
});

test('a team without a reviewer says why from its first round on', () => {
  const alone = compose(['executor'], 'never');
  for (const steps of [[], ['done a']])
    expect(teamReview(play(alone, steps))).toEqual({ state: 'none', reason: 'never' });
  expect(play(alone, ['done a']).status).toBe('in_review');
});

test('a requested review has one round, whatever its verdict and the feedback', () => {
  const requested = compose(['reviewer']);
  expect(play(requested, []).round).toMatchObject({ number: 1, role: 'reviewer' });
  const team = play(requested, ['changes_requested a +feedback', 'feedback']);
  expect(team).toMatchObject({ status: 'in_review', round: { number: 1 } });
});

describe('a queued round', () => {
  const queued = { position: 2, reason: 'the limit' };
  const deployment = (status: string, more = {}): TeamInput => ({
    ...SOURCE,
    kind: 'deployment',
    round: 1,
    deploymentId: 'd',
    status,
    isGivenUp: false,
    reason: null,
    ...more,
  });
  const held = deployment('wanted', { reason: queued.reason, queued });
  const result = { round: 1, outcome: 'done', reason: null, feedback: 0 } as const;

  test('follows its position, and says what it waits for', () => {
    const next = deployment('wanted', { reason: queued.reason, queued: { ...queued, position: 1 } });
    expect(waitingFor(replay([PAIR, held, next])!)).toBe(
      'a free slot for the executor (queued, position 1): the limit',
    );
    expect(replay([PAIR, held, held])?.revision).toBe(2);
    expect(replay([PAIR, held, deployment('creating')])?.round?.queued).toEqual(queued);
  });

  test.for<[string, TeamInput]>([
    ['its agent runs', deployment('running')],
    ['its agent is healthy', deployment('healthy')],
    ['no agent can be deployed', deployment('failed', { isGivenUp: true })],
    ['the result arrives first', { ...SOURCE, kind: 'task', result, feedback: 0 }],
    ['the team is cancelled', { ...SOURCE, kind: 'set_status', status: 'cancelled', reason: 'so' }],
  ])('leaves the queue when %s', ([, input]) => {
    expect(replay([PAIR, held, input])?.round).not.toHaveProperty('queued');
  });
});

describe('a reviewer that starts with a candidate', () => {
  const candidate: TeamInput = { ...SOURCE, kind: 'task', result: null, feedback: 0, candidateRound: 1 };
  const deployment = (status: string): TeamInput => ({
    ...SOURCE,
    kind: 'deployment',
    round: 2,
    deploymentId: 'early',
    status,
    isGivenUp: status === 'failed',
    reason: null,
  });
  const result = (feedback: number): TeamInput => ({
    ...candidate,
    result: { round: 1, outcome: 'done', reason: null, feedback: 0, head: 'a' },
    feedback,
  });

  test('begins once, and only in a team with a reviewer', () => {
    expect(replay([PAIR, candidate, candidate])).toMatchObject({
      revision: 2,
      round: { number: 1, earlyReview: { round: 2 } },
    });
    expect(replay([compose(['executor'], 'why'), candidate])?.round?.earlyReview).toBeUndefined();
  });

  test('goes on in the next round', () => {
    const team = replay([PAIR, candidate, deployment('healthy'), result(0)]);
    expect(team).toMatchObject({
      round: { number: 2, role: 'reviewer' },
      members: [{ status: 'assigned' }, { status: 'working', deploymentId: 'early' }],
    });
    expect(team?.round).not.toHaveProperty('earlyReview');
  });

  test.for<[string, TeamInput[], TeamRole]>([
    ['it has failed', [deployment('failed'), result(0)], 'reviewer'],
    ['feedback comes first', [deployment('healthy'), result(1)], 'executor'],
  ])('leaves its number unused when %s', ([, inputs, role]) => {
    expect(replay([PAIR, candidate, ...inputs])?.round).toMatchObject({ number: 3, role });
  });
});
