import { tasks } from '@whoosh/contracts';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { analyse } from './analysis.ts';
import { REVIEW_ROUNDS_MAX, ROUNDS_PER_ATTEMPT_MAX } from './rounds.ts';
import { isEnded, type Team } from './team.ts';
import { type TeamInput } from './team-input.ts';
import { replay, step } from './team-step.ts';
import { waitingFor } from './waiting-for.ts';

const { classification } = analyse(
  { title: 'Add a CSV export', body: '', labels: [] },
  { defaultStrategy: 'minimal_viable', isComplexityAnalysed: true, isRiskAssessed: true },
);
const seat = (role: 'executor' | 'reviewer', agentId: string | null = 'profile:claude') => ({
  id: `seat-${role}`,
  role,
  requiredSkills: ['typescript'],
  agentId,
  score: agentId === null ? null : 0.9,
  reasons: [],
});
const missing = [{ role: 'executor', skills: ['typescript'], reason: 'no agent is configured' }];
const alone = {
  strategy: 'minimal_viable',
  confidence: 0.9,
  classification,
  seats: [seat('executor')],
  missing: [],
} as const;
const pair = { ...alone, seats: [seat('executor'), seat('reviewer')] };
const empty = { ...alone, seats: [seat('executor', null)], missing };
const compose = (what: typeof alone | typeof pair | typeof empty) =>
  ({
    kind: 'compose',
    at: 1,
    by: 'composer',
    id: 'team',
    taskId: 'task',
    attempt: 1,
    name: 'acme/shop#7',
    projectName: 'acme/shop',
    ...what,
  }) as const satisfies TeamInput;
const deployment = (
  round: number,
  status: string,
  more: Partial<{ isGivenUp: boolean; reason: string }> = {},
) =>
  ({
    kind: 'deployment',
    at: 2,
    by: 'orchestrator',
    round,
    deploymentId: `d-${round}`,
    status,
    isGivenUp: false,
    reason: null,
    ...more,
  }) as const satisfies TeamInput;
const works = (round: number) =>
  ({ kind: 'agent_working', at: 3, by: 'orchestrator', round, deploymentId: `d-${round}` }) as const;
const task = (
  round: number,
  outcome: tasks.RoundResult['outcome'] | undefined,
  { read = 0, feedback = read }: { read?: number; feedback?: number } = {},
) =>
  ({
    kind: 'task',
    at: 4,
    by: 'monitor',
    result: outcome === undefined ? null : { round, outcome, reason: null, feedback: read },
    feedback,
  }) as const satisfies TeamInput;
const assignment = (
  status: 'waiting' | 'offered' | 'accepted' | 'failed' | 'cancelled',
  { agentId = 'ada', round = 1 }: { agentId?: string; round?: number } = {},
) =>
  ({
    kind: 'assignment',
    at: 3,
    by: 'orchestrator',
    round,
    agentId,
    status,
    reason: 'why',
  }) as const satisfies TeamInput;
const setStatus = (status: 'completed' | 'cancelled' | 'failed') =>
  ({ kind: 'set_status', at: 5, by: 'user:1', status, reason: 'so' }) as const;

const teamAfter = (...inputs: TeamInput[]): Team => {
  const team = replay(inputs);
  if (team === undefined) throw new Error('no team');
  return team;
};
const transitionNames = (result: ReturnType<typeof step>) =>
  'rejected' in result ? [result.rejected.code] : result.transitions.map(({ name }) => name);
const roundOf = ({ round, status }: Team) => [status, round?.number, round?.role];

describe('a running agent', () => {
  const held = { ...alone, seats: [seat('executor', 'ada')] } as unknown as typeof alone;

  test('makes the team working when it accepts, and the member names the agent that took over', () => {
    const working = teamAfter(compose(held), assignment('offered'), assignment('accepted'));
    expect(working).toMatchObject({ status: 'working', members: [{ agentId: 'ada', status: 'working' }] });
    const lost = teamAfter(compose(held), assignment('accepted'), assignment('waiting'));
    expect(lost).toMatchObject({ status: 'working', reason: 'why', members: [{ status: 'assigned' }] });
    const other = step(lost, assignment('accepted', { agentId: 'ben' }));
    expect(other).toMatchObject({
      state: { status: 'working', reason: null, members: [{ agentId: 'ben', deploymentId: null }] },
    });
  });

  test.each(['failed', 'cancelled'] as const)(
    'fails the team in its first round when the work is %s',
    (status) => {
      expect(teamAfter(compose(held), assignment('accepted'), assignment(status))).toMatchObject({
        status: 'failed',
        reason: `no running agent has finished the work of the executor: why. ${tasks.TEAM_RETRY_HINT}`,
      });
    },
  );

  test('is replaced by a started one, in a round of its own, when a profile is suitable', () => {
    const failed = { ...assignment('failed'), seats: [seat('executor')] };
    const team = teamAfter(compose(held), assignment('accepted'), failed);
    expect(roundOf(team)).toEqual(['working', 2, 'executor']);
    expect(team.members).toMatchObject([{ agentId: 'profile:claude', status: 'assigned' }]);
    expect(teamAfter(compose(held), failed, deployment(2, 'healthy')).status).toBe('deployed');
  });

  test('fails the team without any result when also the agent that replaces it cannot start', () => {
    const failed = { ...assignment('failed'), seats: [seat('executor')] };
    const givenUp = deployment(2, 'failed', { reason: 'it crashed', isGivenUp: true });
    expect(teamAfter(compose(held), assignment('accepted'), failed, givenUp)).toMatchObject({
      status: 'failed',
      reason: `no agent could be deployed for executor: it crashed. ${tasks.TEAM_RETRY_HINT}`,
    });
  });

  test('changes nothing with an assignment of another round', () => {
    const team = teamAfter(compose(held), assignment('accepted'));
    expect(step(team, assignment('failed', { round: 2 }))).toEqual({ state: team, transitions: [] });
  });
});

describe('composing', () => {
  test('begins the first round, or waits and names what is missing', () => {
    expect(teamAfter(compose(pair))).toMatchObject({
      status: 'composed',
      revision: 1,
      reason: null,
      round: { number: 1, role: 'executor' },
    });
    expect(teamAfter(compose(empty))).toMatchObject({
      status: 'waiting',
      reason: 'executor: no agent is configured',
      missing,
      round: null,
    });
  });

  test('names the agents in the history as the operator does', () => {
    expect(step(undefined, compose(pair))).toMatchObject({
      transitions: [{ reason: 'executor: claude, reviewer: claude' }],
    });
  });

  test('composes a waiting team when a profile was configured, and changes nothing otherwise', () => {
    const again = { kind: 'recompose', at: 9, by: 'composer' } as const;
    const waiting = teamAfter(compose(empty));
    expect(transitionNames(step(waiting, { ...again, ...empty }))).toEqual([]);
    expect(transitionNames(step(waiting, { ...again, ...alone }))).toEqual(['composed']);
    expect(transitionNames(step(teamAfter(compose(alone)), { ...again, ...empty }))).toEqual([]);
  });
});

describe('the deployment of the current round', () => {
  test('makes the team deployed when its agent is healthy, and working when its agent works', () => {
    const starting = teamAfter(compose(alone), deployment(1, 'running'));
    expect(starting).toMatchObject({ status: 'composed', deploymentStatus: 'deploying' });
    expect(transitionNames(step(starting, deployment(1, 'healthy')))).toEqual(['joined', 'deployed']);
    expect(transitionNames(step(starting, works(1)))).toEqual(['joined', 'deployed', 'working']);
    const deployed = teamAfter(compose(alone), deployment(1, 'healthy'));
    expect(deployed).toMatchObject({ status: 'deployed', deploymentStatus: 'deployed' });
    expect(transitionNames(step(deployed, works(1)))).toEqual(['working']);
  });

  test('shows why its agent has to wait', () => {
    const waits = deployment(1, 'wanted', { reason: '4 agents already run' });
    const team = teamAfter(compose(alone), deployment(1, 'wanted'), waits);
    expect(waitingFor(team)).toBe('the start of the agent for executor: 4 agents already run');
    expect(transitionNames(step(team, waits))).toEqual([]);
    expect(teamAfter(compose(alone), waits, deployment(1, 'healthy')).reason).toBeNull();
  });

  test('fails the team only when no further attempt follows', () => {
    const failed = deployment(1, 'failed', { reason: 'it crashed' });
    expect(teamAfter(compose(alone), failed).status).toBe('composed');
    expect(teamAfter(compose(alone), { ...failed, isGivenUp: true })).toMatchObject({
      status: 'failed',
      deploymentStatus: 'failed',
      reason: `no agent could be deployed for executor: it crashed. ${tasks.TEAM_RETRY_HINT}`,
    });
  });

  test('leaves the result of an earlier round to a person when its agent cannot start', () => {
    const givenUp = deployment(2, 'failed', { reason: 'it crashed', isGivenUp: true });
    const team = teamAfter(compose(alone), task(1, 'done'), task(1, 'done', { feedback: 1 }), givenUp);
    expect(roundOf(team)).toEqual(['in_review', 2, 'executor']);
    expect(transitionNames(step(team, task(1, 'done', { feedback: 1 })))).toEqual([]);
    expect(roundOf(teamAfter(compose(pair), task(1, 'done'), givenUp))).toEqual(['in_review', 2, 'reviewer']);
  });
});

test('deployments of other rounds change nothing', () => {
  const second = teamAfter(compose(pair), deployment(1, 'healthy'), works(1), task(1, 'done'));
  expect(roundOf(second)).toEqual(['working', 2, 'reviewer']);
  for (const late of [deployment(1, 'removed'), works(1), deployment(1, 'failed', { isGivenUp: true })]) {
    expect(transitionNames(step(second, late))).toEqual([]);
  }
  expect(transitionNames(step(second, deployment(3, 'healthy')))).toEqual([]);
  expect(transitionNames(step(second, deployment(2, 'healthy')))).toEqual(['joined', 'changed']);
});

const DONE = task(1, 'done');
test.for([
  {
    after: 'the executor of a team alone',
    inputs: [compose(alone), DONE],
    round: ['in_review', 1, 'executor'],
  },
  {
    after: 'the executor of a team with a reviewer',
    inputs: [compose(pair), DONE],
    round: ['working', 2, 'reviewer'],
  },
  {
    after: 'an approval',
    inputs: [compose(pair), DONE, task(2, 'approved')],
    round: ['in_review', 2, 'reviewer'],
  },
  {
    after: 'a review that requests changes',
    inputs: [compose(pair), DONE, task(2, 'changes_requested')],
    round: ['working', 3, 'executor'],
  },
  { after: 'a question', inputs: [compose(pair), task(1, 'question')], round: ['in_review', 1, 'executor'] },
  { after: 'no change', inputs: [compose(pair), task(1, 'no_change')], round: ['in_review', 1, 'executor'] },
  { after: 'a failure', inputs: [compose(pair), task(1, 'failed')], round: ['in_review', 1, 'executor'] },
  {
    after: 'a failed review',
    inputs: [compose(pair), DONE, task(2, 'failed')],
    round: ['in_review', 2, 'reviewer'],
  },
  {
    after: 'feedback during the work of the executor',
    inputs: [compose(pair), task(1, 'done', { feedback: 1 })],
    round: ['working', 2, 'executor'],
  },
  {
    after: 'feedback during a review, also when the reviewer has read it',
    inputs: [compose(pair), DONE, task(2, 'approved', { read: 1 })],
    round: ['working', 3, 'executor'],
  },
  {
    after: 'feedback while a person reviews',
    inputs: [compose(alone), DONE, task(1, 'done', { feedback: 2 })],
    round: ['working', 2, 'executor'],
  },
  {
    after: 'feedback that the executor has read',
    inputs: [compose(alone), task(1, 'done', { read: 2 })],
    round: ['in_review', 1, 'executor'],
  },
  {
    after: 'a failure that has read no feedback, when the round began for that feedback',
    inputs: [compose(alone), DONE, task(1, 'done', { feedback: 2 }), task(2, 'failed', { feedback: 2 })],
    round: ['in_review', 2, 'executor'],
  },
  {
    after: 'no result yet',
    inputs: [compose(alone), task(1, undefined)],
    round: ['composed', 1, 'executor'],
  },
  { after: 'an older result', inputs: [compose(pair), DONE, DONE], round: ['working', 2, 'reviewer'] },
])('after $after, the team is $round', ({ inputs, round }) => {
  expect(roundOf(teamAfter(...inputs))).toEqual(round);
});

test('an executor and a reviewer that never agree stop after the last review', () => {
  const inputs: TeamInput[] = [compose(pair)];
  for (let round = 1; teamAfter(...inputs).status !== 'in_review'; round += 1) {
    inputs.push(task(round, teamAfter(...inputs).round?.role === 'reviewer' ? 'changes_requested' : 'done'));
  }
  expect(roundOf(teamAfter(...inputs))).toEqual(['in_review', 2 * REVIEW_ROUNDS_MAX + 1, 'executor']);
});

test('an attempt has a limited number of rounds', () => {
  const inputs: TeamInput[] = [compose(alone)];
  for (let round = 1; round <= ROUNDS_PER_ATTEMPT_MAX; round += 1) {
    inputs.push(task(round, 'done', { feedback: round }));
  }
  const team = teamAfter(...inputs);
  expect(roundOf(team)).toEqual(['in_review', ROUNDS_PER_ATTEMPT_MAX, 'executor']);
  expect(team.reason).toContain('remove the label and set it again');
});

test('an agent that has submitted its result is no longer shown as deployed', () => {
  const team = teamAfter(compose(pair), deployment(1, 'healthy'), works(1), DONE);
  expect(team.members.map((member) => member.deploymentStatus)).toEqual(['removed', null]);
  const again = teamAfter(compose(alone), deployment(1, 'healthy'), DONE, task(1, 'done', { feedback: 1 }));
  expect(again).toMatchObject({
    deploymentStatus: 'deploying',
    members: [{ deploymentId: null, deploymentStatus: null }],
  });
});

test.for([
  { inputs: [compose(empty)], text: 'a suitable agent for executor: no agent is configured' },
  { inputs: [compose(alone)], text: 'the start of the agent for executor' },
  {
    inputs: [compose(alone), deployment(1, 'healthy')],
    text: 'the first StatusClaim of an agent that works',
  },
  { inputs: [compose(pair), DONE], text: 'the result of the reviewer in round 2' },
  {
    inputs: [compose(alone), DONE],
    text: 'a person who reviews the pull request or answers on the issue',
  },
  { inputs: [compose(alone), setStatus('completed')], text: null },
])('a team waits for $text', ({ inputs, text }) => {
  expect(waitingFor(teamAfter(...inputs))).toBe(text);
});

describe('an ended team', () => {
  test('keeps its members, and their agents are removed', () => {
    const working = [compose(alone), deployment(1, 'healthy'), works(1)];
    expect(teamAfter(...working, setStatus('cancelled'))).toMatchObject({
      status: 'cancelled',
      deploymentStatus: 'removed',
      members: [{ agentId: 'profile:claude', status: 'released' }],
    });
    expect(teamAfter(compose(empty), setStatus('failed')).deploymentStatus).toBe('none');
  });

  test('stays as it is', () => {
    const ended = teamAfter(compose(alone), DONE, setStatus('completed'));
    const late = [
      deployment(1, 'healthy'),
      works(1),
      task(1, 'done', { feedback: 9 }),
      setStatus('completed'),
    ];
    for (const input of late) expect(transitionNames(step(ended, input))).toEqual([]);
    expect(transitionNames(step(ended, setStatus('failed')))).toEqual(['failed_precondition']);
  });
});

const roundNumber = fc.integer({ min: 1, max: 5 });
const input: fc.Arbitrary<TeamInput> = fc.oneof(
  fc
    .tuple(roundNumber, fc.constantFrom('wanted', 'running', 'healthy', 'failed', 'removed'), fc.boolean())
    .map(([round, status, isLast]) =>
      deployment(round, status, { isGivenUp: isLast && status === 'failed' }),
    ),
  roundNumber.map(works),
  fc
    .record({
      round: roundNumber,
      outcome: fc.constantFrom('done', 'no_change', 'question', 'failed', 'approved', 'changes_requested'),
      read: fc.nat(3),
      newer: fc.nat(2),
    })
    .map(({ round, outcome, read, newer }) => task(round, outcome, { read, feedback: read + newer })),
  fc.constantFrom<TeamInput>(
    { kind: 'recompose', at: 9, by: 'composer', ...pair },
    { kind: 'recompose', at: 9, by: 'composer', ...empty },
    setStatus('completed'),
    setStatus('failed'),
  ),
);
const inputSequence = fc
  .tuple(fc.constantFrom(compose(alone), compose(pair), compose(empty)), fc.array(input, { maxLength: 40 }))
  .map(([first, rest]) => [first, ...rest]);

test('a team keeps its rules, and a replay of its inputs gives the same team', async () => {
  await fc.assert(
    fc.property(inputSequence, (inputs) => {
      let team: Team | undefined;
      const stored: TeamInput[] = [];
      for (const one of inputs) {
        // A round has a result only after it has begun.
        if (one.kind === 'task' && (one.result?.round ?? 0) > (team?.round?.number ?? 0)) continue;
        const result = step(team, one);
        if ('rejected' in result) continue;
        const { state: now, transitions } = result;
        if (transitions.length > 0) stored.push(one);
        if (team !== undefined && isEnded(team.status)) expect(now).toBe(team);
        const revision = team?.revision ?? 0;
        expect(transitions.map(({ state }) => state.revision)).toEqual(
          transitions.map((_, at) => revision + at + 1),
        );
        expect(now.round?.number ?? 0).toBeGreaterThanOrEqual(team?.round?.number ?? 0);
        // The same input again changes nothing.
        expect(transitionNames(step(now, one)).filter((name) => name !== 'failed_precondition')).toEqual([]);
        if (now.status !== 'waiting' && !isEnded(now.status)) {
          expect(now.members.every(({ agentId }) => agentId !== null)).toBe(true);
          expect(now.members.some(({ role }) => role === now.round?.role)).toBe(true);
        }
        team = now;
      }
      expect(replay(JSON.parse(JSON.stringify(stored)) as TeamInput[])).toEqual(team);
    }),
  );
});
