import { type councils, type teams } from '@whoosh/contracts';
import { describe, expect, test } from 'vitest';
import { runningAgentSeat } from '../../assignments/domain/current-round.ts';
import { councilSeats, hasRoundDeployment, teamSeats } from './seats.ts';

const councilId = '0190f3a0-0000-7000-8000-0123456789ab';

function seat(role: string, over: Partial<councils.CouncilSeat> = {}): councils.CouncilSeat {
  return {
    role,
    name: role,
    required: true,
    why: 'core',
    status: 'open',
    agent_id: null,
    deployment_id: null,
    claimed_at: null,
    ...over,
  };
}
function council(
  status: councils.CouncilView['status'],
  seats: councils.CouncilSeat[],
): councils.CouncilView {
  return {
    id: councilId,
    status,
    core_agents: seats,
    optional_agents: [],
  } as unknown as councils.CouncilView;
}

describe('the seats of a council', () => {
  test('each open or claimed seat needs one agent, with the same id every time', () => {
    const view = council('forming', [seat('qa-lead'), seat('eng-lead')]);
    expect(councilSeats(view)).toEqual([
      { role: 'qa-lead', slot: 0, agentId: 'whoosh-qa-lead-0123456789ab', profileAgentId: null },
      { role: 'eng-lead', slot: 0, agentId: 'whoosh-eng-lead-0123456789ab', profileAgentId: null },
    ]);
    expect(councilSeats(view)).toEqual(councilSeats(view));
  });

  test.each([
    ['absent', seat('ux-lead', { status: 'absent' }), 0],
    ['released', seat('ux-lead', { status: 'released' }), 0],
    [
      'claimed by its deployed agent',
      seat('ux-lead', { status: 'claimed', agent_id: 'whoosh-ux-lead-0123456789ab' }),
      1,
    ],
    ['claimed by another agent', seat('ux-lead', { status: 'claimed', agent_id: 'somebody' }), 0],
  ])('a seat that is %s wants %3$d agents', (_name, one, wanted) => {
    expect(councilSeats(council('active', [one]))).toHaveLength(wanted);
  });

  test.each(['completed', 'failed', 'cancelled'] as const)('a %s council needs no agents', (status) => {
    expect(councilSeats(council(status, [seat('qa-lead')]))).toEqual([]);
  });
});

describe('the seats of a team', () => {
  const member = (role: string, agentId: string) => ({ role, agent_id: agentId });
  const team = (status: string, role = 'executor', number = 1) =>
    ({
      id: councilId,
      status,
      members: [member('executor', 'profile:claude'), member('reviewer', 'profile:codex')],
      round: { number, role, reason: 'test' },
    }) as unknown as teams.TeamView;

  test('only the current round needs an agent, with the profile of its member', () => {
    expect(teamSeats(team('composed'))).toEqual([
      {
        role: 'executor',
        slot: 1,
        agentId: 'whoosh-executor-1-0123456789ab',
        profileAgentId: 'profile:claude',
      },
    ]);
    expect(teamSeats(team('working', 'reviewer', 2))).toEqual([
      {
        role: 'reviewer',
        slot: 2,
        agentId: 'whoosh-reviewer-2-0123456789ab',
        profileAgentId: 'profile:codex',
      },
    ]);
  });

  test('an early reviewer has the seat of the next round', () => {
    const view = team('working');
    const early = { ...view, round: { ...view.round!, has_early_review: true } };
    expect(teamSeats(early)).toEqual([...teamSeats(view), ...teamSeats(team('working', 'reviewer', 2))]);
  });

  test('no agent is started for the round of a running agent', () => {
    const held = { ...team('working'), members: [member('executor', 'ada')] } as teams.TeamView;
    expect(teamSeats(held)).toEqual([]);
    expect(runningAgentSeat(held)).toEqual({ role: 'executor', round: 1, agentId: 'ada' });
    expect(runningAgentSeat({ ...held, status: 'in_review' })).toBeUndefined();
    expect(runningAgentSeat(team('working'))).toBeUndefined();
  });

  test.each([
    ['deployed', 1],
    ['working', 1],
    ['in_review', 0],
    ['completed', 0],
    ['failed', 0],
    ['cancelled', 0],
  ])('while %s it wants %d agents', (status, wanted) => {
    expect(teamSeats(team(status))).toHaveLength(wanted);
  });

  test('a waiting team has no round and needs no agent', () => {
    expect(teamSeats({ ...team('waiting'), round: null })).toEqual([]);
  });
});

test.for([
  ['working', 'executor', true],
  ['working', 'reviewer', false],
  ['in_review', 'executor', false],
])(
  'only the executor has a deployment, in a team that is %s with a round of the %s',
  ([status, role, has]) => {
    const members = [
      { role: 'executor', deployment_id: councilId },
      { role: 'reviewer', deployment_id: null },
    ];
    expect(hasRoundDeployment({ status, members, round: { role } } as unknown as teams.TeamView)).toBe(has);
  },
);
