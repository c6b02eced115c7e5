import { type councils } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { nextAssignment } from './assignment.ts';

const artifact = (kind: councils.ArtifactView['kind'], ratified = false) => ({
  id: kind,
  kind,
  ratified,
  votes_yes: 0,
  votes_no: 0,
});

function council(phase: councils.RoundView['phase'], artifacts: readonly object[] = []) {
  return {
    status: 'active',
    round: { number: 2, phase },
    core_agents: [{ role: 'eng-lead' }],
    optional_agents: [{ role: 'ux-lead' }],
    artifacts,
  } as unknown as councils.CouncilView;
}

const PLAN = artifact('scaffold_plan');
const RECORD = artifact('seminal_decision_record', true);

test.for([
  {
    name: 'an author writes its artifacts',
    phase: 'propose',
    role: 'eng-lead',
    artifacts: [artifact('kickoff_manifest')],
    kinds: ['seminal_decision_record', 'scaffold_plan'],
  },
  { name: 'but only after the earlier author', phase: 'propose', role: 'eng-lead', artifacts: [] },
  { name: 'not the ratified ones', phase: 'revise', role: 'eng-lead', kinds: ['scaffold_plan'] },
  { name: 'an optional member writes nothing', phase: 'propose', role: 'ux-lead' },
  { name: 'but it criticises', phase: 'critique', role: 'ux-lead', kinds: ['scaffold_plan'] },
  { name: 'and does not vote', phase: 'vote', role: 'ux-lead' },
  {
    name: 'a core member votes on the open artifacts',
    phase: 'vote',
    role: 'eng-lead',
    kinds: ['scaffold_plan'],
  },
] as const)(
  '$name',
  ({
    phase,
    role,
    kinds,
    artifacts,
  }: {
    phase: councils.RoundView['phase'];
    role: string;
    kinds?: readonly string[];
    artifacts?: readonly object[];
  }) => {
    const next = nextAssignment(council(phase, artifacts ?? [PLAN, RECORD]), role);
    expect(next?.kinds).toEqual(kinds);
  },
);

test('a member works only on its turn', () => {
  expect(nextAssignment({ ...council('critique', [PLAN]), turn: ['ux-lead'] }, 'eng-lead')).toBeUndefined();
  expect(nextAssignment({ ...council('propose'), turn: ['eng-lead'] }, 'eng-lead')?.kinds).toHaveLength(2);
});

test.each([{ voted: ['eng-lead'] }, { problems: ['It has a cycle.'] }, { votes_yes: 1 }])(
  'no vote is due on a version with %j',
  (more) => {
    expect(nextAssignment(council('vote', [{ ...PLAN, ...more }]), 'eng-lead')).toBeUndefined();
  },
);
