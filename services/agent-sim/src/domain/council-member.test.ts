import { type councils } from '@whoosh/contracts';
import { describe, expect, test } from 'vitest';
import { draft } from './artifacts.ts';
import { readBrief } from './brief.ts';
import { type CouncilAction, type CouncilMemberState, nextActions } from './council-member.ts';

const brief = readBrief('Design Brief: Rocket', '## Goals\n- Reach orbit\n- Land again');
const CORE = ['product-manager', 'eng-lead', 'qa-lead'];

function council(over: Partial<councils.CouncilView> = {}): councils.CouncilView {
  return {
    id: 'c',
    project_name: 'p',
    status: 'active',
    reason: null,
    round: { number: 1, phase: 'propose', opened_at_beat: 0, phase_opened_at_beat: 0 },
    core_agents: CORE.map((role) => ({ role, agent_id: `${role}-1`, status: 'claimed' })),
    optional_agents: [],
    artifacts: [],
    ...over,
  } as unknown as councils.CouncilView;
}
function artifact(kind: councils.ArtifactView['kind'], over: Partial<councils.ArtifactView> = {}) {
  return {
    id: `${kind}-1`,
    kind,
    version: 1,
    media_type: 'text/plain',
    ratified: false,
    votes_yes: 0,
    votes_no: 0,
    ...over,
  } as unknown as councils.ArtifactView;
}
function part(over: Partial<CouncilMemberState> = {}): CouncilMemberState {
  const role = over.role ?? 'eng-lead';
  return {
    role,
    agentId: `${role}-1`,
    taskId: 't',
    brief,
    seat: 'held',
    council: council(),
    contents: new Map(),
    voted: new Set(),
    handedIn: new Set(),
    answered: new Set(),
    isExecuting: true,
    age: 3,
    ...over,
  };
}
const typesOf = (actions: readonly CouncilAction[]) => actions.map(({ type }) => type);
const inPhase = (phase: (typeof councils.ROUND_PHASES)[number], number = 1) => ({
  number,
  phase,
  opened_at_beat: 0,
  phase_opened_at_beat: 0,
});

describe('the state of the claim is', () => {
  test.each([
    ['planning before it has seen its council', part({ council: undefined }), 'planning'],
    ['planning while the council forms', part({ council: council({ status: 'forming' }) }), 'planning'],
    ['executing while it writes', part(), 'executing'],
    ['reviewing when it has nothing to write', part({ role: 'ux-lead' }), 'reviewing'],
    ['completed with its council', part({ council: council({ status: 'completed' }) }), 'completed'],
    ['failed with its council', part({ council: council({ status: 'failed' }) }), 'failed'],
    ['idle when the council is cancelled', part({ council: council({ status: 'cancelled' }) }), 'idle'],
    ['idle without a seat', part({ seat: 'lost' }), 'idle'],
  ])('%s', (_name, one, state) => {
    expect(nextActions(one).claim.state).toBe(state);
  });
});

test('an author claims `executing` before it submits an artifact', () => {
  const turn = nextActions(part({ isExecuting: false }));
  expect(turn).toMatchObject({ claim: { state: 'executing' }, actions: [] });
});

test('each author submits its artifacts once per round', () => {
  const actions = nextActions(part()).actions;
  expect(actions.map((act) => act.type === 'hand_in' && act.draft.kind)).toEqual([
    'seminal_decision_record',
    'scaffold_plan',
  ]);
  const handedIn = new Set(actions.flatMap((act) => (act.type === 'hand_in' ? [act.key] : [])));
  expect(nextActions(part({ handedIn })).actions).toEqual([]);
});

test('a stored artifact is not submitted again after a restart', () => {
  const stored = council({ artifacts: [artifact('seminal_decision_record'), artifact('scaffold_plan')] });
  expect(typesOf(nextActions(part({ council: stored })).actions)).toEqual(['read', 'read']);
});

test('steps that do not fit the manifest of another agent are written again', () => {
  const artifacts = [
    artifact('kickoff_manifest'),
    artifact('seminal_decision_record'),
    artifact('scaffold_plan', { problems: ['No step serves the criterion X.'] }),
  ];
  const contents = new Map(artifacts.map(({ id, kind }) => [id, draft(kind, brief)]));
  contents.set('kickoff_manifest-1', '{"criteria": [{"id": "X", "text": "x"}]}');
  const { actions } = nextActions(
    part({ contents, council: council({ round: inPhase('revise'), artifacts }) }),
  );
  expect(actions).toMatchObject([
    { draft: { kind: 'scaffold_plan', content: expect.stringContaining('- X') } },
  ]);
});

test('a simulated member does not replace a plan that people may have edited', () => {
  expect(typesOf(nextActions(part({ council: council({ plan_number: 2 }) })).actions)).toEqual(['give_up']);
});

test('each member answers critique and revise once, after it has read the artifacts', () => {
  const at = (phase: 'critique' | 'revise', over: Partial<CouncilMemberState> = {}) => {
    const open = council({ round: inPhase(phase), artifacts: [artifact('kickoff_manifest')] });
    return nextActions(part({ role: 'ux-lead', council: open, ...over })).actions;
  };
  const contents = new Map([['kickoff_manifest-1', '{"criteria": [1]}']]);
  expect(typesOf(at('critique'))).toEqual(['read']);
  const [points] = at('critique', { contents });
  expect(points).toMatchObject({
    type: 'answer',
    key: 'answer#critique#1',
    answer: { round: 1, phase: 'critique', text: expect.stringContaining('criteria.0') as string },
  });
  expect(at('revise', { contents })).toMatchObject([{ type: 'answer', key: 'answer#revise#1' }]);
  expect(at('revise', { contents, answered: new Set(['answer#revise#1']) })).toEqual([]);
});

describe('voting', () => {
  const artifacts = [artifact('gate_tests'), artifact('kickoff_manifest')];
  const good = draft('gate_tests', brief);
  const contents = new Map([
    ['gate_tests-1', good],
    ['kickoff_manifest-1', '{"criteria": [1]}'],
  ]);
  const voting = (over: Partial<CouncilMemberState>, phase: 'vote' | 'critique' = 'vote') =>
    nextActions(
      part({
        handedIn: new Set(['seminal_decision_record#critique#1', 'scaffold_plan#critique#1']),
        council: council({ round: inPhase(phase), artifacts }),
        ...over,
      }),
    );

  test('is yes for a valid artifact, and no with a reason otherwise', () => {
    expect(voting({ contents }).actions).toEqual([
      {
        type: 'vote',
        artifactId: 'gate_tests-1',
        verdict: { vote: 'yes', reason: expect.any(String) as string },
      },
      {
        type: 'vote',
        artifactId: 'kickoff_manifest-1',
        verdict: { vote: 'no', reason: expect.stringContaining('criteria.0') as string },
      },
    ]);
  });
  test('happens only in the vote phase, once, and after reading', () => {
    expect(typesOf(voting({ contents }, 'critique').actions)).toEqual(['answer']);
    expect(voting({ contents, voted: new Set(['gate_tests-1', 'kickoff_manifest-1']) }).actions).toEqual([]);
    expect(typesOf(voting({}).actions)).toEqual(['read', 'read']);
  });
  test('is not possible for an optional seat', () => {
    expect(voting({ role: 'ux-lead', contents }).actions).toEqual([]);
  });
});
