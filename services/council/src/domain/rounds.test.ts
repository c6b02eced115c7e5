import { describe, expect, test } from 'vitest';
import { AGENT_RETURN_MS_MAX, type Council, newestOf, VERSIONS_MAX, votesOn } from './council.ts';
import { type CouncilInput } from './input.ts';
import { step } from './step.ts';
import {
  active,
  ALL_ARTIFACTS,
  answerInput,
  artifactInput,
  BAR,
  BEAT_MS,
  claimInput,
  downbeat,
  formed,
  transitionsOf,
  next,
  PHASE_MS_MAX,
  TO_VOTE,
  voteInput,
  voting,
} from './test-council.ts';

const ARTIFACT_IDS = ALL_ARTIFACTS.map(({ id }) => id);
/** The length of a phase without answers. */
const PHASE_BEATS = PHASE_MS_MAX / BEAT_MS;
/** The latest end of the phase of `voting()`. */
const VOTE_ENDS = 20 + PHASE_BEATS;
const critique = () => [...ALL_ARTIFACTS, downbeat(12)].reduce(next, active());
const withVotes = (council: Council, agents: readonly string[], vote: 'yes' | 'no'): Council =>
  ARTIFACT_IDS.flatMap((id) => agents.map((agent) => voteInput(id, agent, vote))).reduce(next, council);

describe('an artifact', () => {
  test.for([
    {
      name: 'from the holder of another seat',
      council: active(),
      input: artifactInput('gate_tests', 'eng'),
      code: 'permission_denied',
    },
    {
      name: 'from an agent without a seat',
      council: active(),
      input: artifactInput('gate_tests', 'me'),
      code: 'permission_denied',
    },
    {
      name: 'while the council forms',
      council: next(formed(), claimInput('qa-lead', 'qa')),
      input: artifactInput('gate_tests', 'qa'),
      code: 'failed_precondition',
    },
    {
      name: 'while the council votes on an earlier version',
      council: voting(),
      input: artifactInput('gate_tests', 'qa', 'two'),
      code: 'failed_precondition',
    },
    {
      name: 'from an administrator while the responsible seat is empty',
      council: formed(),
      input: artifactInput('gate_tests', null),
      code: 'failed_precondition',
    },
  ])('is rejected $name', ({ council, input, code }) => {
    expect(step(council, input)).toMatchObject({ rejected: { code } });
  });

  test('gets a version, its author and an address', () => {
    const council = next(
      next(active(), ALL_ARTIFACTS[1]!),
      artifactInput('seminal_decision_record', 'eng', 'two'),
    );
    expect(newestOf(council, 'seminal_decision_record')).toMatchObject({
      version: 2,
      authorAgentId: 'eng',
      authorRole: 'eng-lead',
      ucxlAddress:
        'ucxl://eng:eng-lead@acme.shop:0199a000-0000-7000-8000-000000000002/*^/seminal_decision_record.md',
    });
  });

  test('with known content adds no version', () => {
    const council = next(active(), ALL_ARTIFACTS[0]!);
    expect(transitionsOf(step(council, { ...ALL_ARTIFACTS[0]!, id: 'again' }))).toEqual([]);
  });

  test('from an administrator counts as the work of the responsible seat', () => {
    const council = next(active(), artifactInput('gate_tests', null));
    expect(newestOf(council, 'gate_tests')).toMatchObject({ authorAgentId: 'qa', authorRole: 'qa-lead' });
  });

  test('is accepted during the vote when there is no earlier version', () => {
    const council = [
      ...ALL_ARTIFACTS.slice(0, 3),
      ...[0, 1, 2].map((phase) => downbeat(120 + phase * PHASE_BEATS)),
    ].reduce(next, active());
    expect(council.round?.phase).toBe('vote');
    expect(transitionsOf(step(council, ALL_ARTIFACTS[3]!))).toEqual(['artifact_added']);
  });

  test('is rejected after the maximum number of versions', () => {
    const versions = Array.from({ length: VERSIONS_MAX }, (_, at) =>
      artifactInput('gate_tests', 'qa', `version ${at}`),
    );
    const council = versions.reduce(next, active());
    expect(step(council, artifactInput('gate_tests', 'qa', 'one more'))).toMatchObject({
      rejected: { code: 'failed_precondition' },
    });
  });
});

describe('phases', () => {
  const deployed: Council = {
    ...voting(),
    seats: voting().seats.map((seat) => ({ ...seat, deploymentId: 'deployed' })),
  };
  const phaseAfter = (council: Council, ...inputs: readonly CouncilInput[]) =>
    inputs.reduce(next, council).round?.phase;

  test.for([
    { name: 'propose waits for artifacts', council: active(), inputs: [], ends: false },
    {
      name: 'propose ends when all artifacts exist, also in the middle of the first bar',
      council: active(),
      inputs: ALL_ARTIFACTS,
      ends: true,
    },
    {
      name: 'a text does not replace a missing artifact',
      council: active(),
      inputs: [...ALL_ARTIFACTS.slice(0, 3), answerInput('qa', 'propose')],
      ends: false,
    },
    {
      name: 'critique waits for each member',
      council: critique(),
      inputs: [answerInput('pm', 'critique'), answerInput('eng', 'critique')],
      ends: false,
    },
    {
      name: 'critique ends when all members have answered',
      council: critique(),
      inputs: ['pm', 'eng', 'qa'].map((agent) => answerInput(agent, 'critique')),
      ends: true,
    },
    {
      name: 'critique also waits for optional members',
      council: [claimInput('ux-lead', 'ux'), ...ALL_ARTIFACTS, downbeat(12)].reduce(
        next,
        active(['ux-lead']),
      ),
      inputs: ['pm', 'eng', 'qa'].map((agent) => answerInput(agent, 'critique')),
      ends: false,
    },
    {
      name: 'vote waits for all votes',
      council: withVotes(voting(), ['pm', 'eng'], 'yes'),
      inputs: [],
      ends: false,
    },
    {
      name: 'vote ends when all core seats have voted',
      council: withVotes(voting(), ['pm', 'eng', 'qa'], 'no'),
      inputs: [],
      ends: true,
    },
  ])('$name', ({ council, inputs, ends }) => {
    const before = inputs.reduce<Council>(next, council);
    expect(transitionsOf(step(before, downbeat(32))).length > 0).toBe(ends);
  });

  test('revise waits only for members with an artifact that is not ratified', () => {
    const manifest = ARTIFACT_IDS[0]!;
    const second = [voteInput(manifest, 'pm'), voteInput(manifest, 'eng'), downbeat(VOTE_ENDS)].reduce(
      next,
      voting(),
    );
    const answers = (phase: 'propose' | 'critique' | 'revise', agents: readonly string[]) =>
      agents.map((agent) => answerInput(agent, phase, 2));
    const revising = [
      ...answers('propose', ['eng', 'qa']),
      downbeat(VOTE_ENDS + 4),
      ...answers('critique', ['pm', 'eng', 'qa']),
      downbeat(VOTE_ENDS + 8),
    ].reduce(next, second);
    expect(revising.round).toMatchObject({ number: 2, phase: 'revise' });
    expect(phaseAfter(revising, downbeat(VOTE_ENDS + 12))).toBe('revise');
    expect(phaseAfter(revising, ...answers('revise', ['eng', 'qa']), downbeat(VOTE_ENDS + 12))).toBe('vote');
  });

  test('in the next round, propose waits for a new version or a text', () => {
    const second = next(voting(), downbeat(VOTE_ENDS));
    expect(second.round).toMatchObject({ number: 2, phase: 'propose' });
    const later = downbeat(VOTE_ENDS + 4);
    expect(phaseAfter(second, later)).toBe('propose');
    const proposed = ALL_ARTIFACTS.slice(0, 3).map(({ artifactKind, agentId }) =>
      artifactInput(artifactKind, agentId, 'two'),
    );
    expect(phaseAfter(second, ...proposed, later)).toBe('propose');
    expect(phaseAfter(second, ...proposed, answerInput('qa', 'propose', 2), later)).toBe('critique');
  });

  test('a repeated downbeat counts once', () => {
    expect(transitionsOf(step(critique(), downbeat(12)))).toEqual([]);
  });

  test('a phase ends after its maximum, and starts again when the council missed that downbeat', () => {
    const ends = downbeat(VOTE_ENDS);
    expect(transitionsOf(step(voting(), downbeat(VOTE_ENDS - 4)))).toEqual([]);
    expect(transitionsOf(step(voting(), ends))).toContain('round_closed');
    const slept = next(voting(), downbeat(VOTE_ENDS + 2 * BAR));
    expect(slept).toMatchObject({
      status: 'active',
      round: { number: 1, phase: 'vote', phaseOpenedAtBeat: VOTE_ENDS + 2 * BAR },
    });
    expect(slept.votes).toEqual([]);
  });

  test('a phase waits for a lost agent for a limited time', () => {
    const council = withVotes(deployed, ['pm', 'eng'], 'yes');
    const { at } = downbeat(24);
    const lostAt = (time: number) =>
      next(council, { kind: 'agent_lost', at: time, by: 'x', agentId: 'qa', deploymentId: 'deployed' });
    expect(transitionsOf(step(lostAt(at - AGENT_RETURN_MS_MAX + 1), downbeat(24)))).toEqual([]);
    expect(transitionsOf(step(lostAt(at - AGENT_RETURN_MS_MAX), downbeat(24)))).toContain('completed');
  });

  test('a complete phase ends at the next downbeat, also when the council missed some', () => {
    const voted = withVotes(voting(), ['pm', 'eng', 'qa'], 'yes');
    expect(next(voted, downbeat(4_000)).status).toBe('completed');
  });

  test('a phase goes on when the pulse counts from a new beginning', () => {
    const { phaseOpenedAt } = voting().round!;
    const council = next(voting(), { ...downbeat(0), at: phaseOpenedAt + 1_000 });
    expect(council.round).toMatchObject({ phase: 'vote', phaseOpenedAtBeat: 0, phaseOpenedAt });
  });
});

describe('an answer', () => {
  test.for([
    { name: 'from an agent without a seat', input: answerInput('me', 'critique'), code: 'permission_denied' },
    { name: 'for another phase', input: answerInput('pm', 'revise'), code: 'failed_precondition' },
    { name: 'for another round', input: answerInput('pm', 'critique', 2), code: 'failed_precondition' },
  ])('is rejected $name', ({ input, code }) => {
    expect(step(critique(), input)).toMatchObject({ rejected: { code } });
  });

  test('changes nothing when it is repeated', () => {
    const answered = next(critique(), answerInput('pm', 'critique'));
    expect(transitionsOf(step(answered, { ...answerInput('pm', 'critique'), text: 'Other.' }))).toEqual([]);
  });
});

describe('a vote', () => {
  test.for([
    {
      name: 'outside of the phase vote',
      council: [...ALL_ARTIFACTS].reduce(next, active()),
      agent: 'pm',
      code: 'failed_precondition',
    },
    { name: 'from an agent without a seat', council: voting(), agent: 'me', code: 'permission_denied' },
    {
      name: 'from an optional seat',
      council: [
        claimInput('ux-lead', 'ux'),
        ...ALL_ARTIFACTS,
        downbeat(12),
        answerInput('ux', 'critique'),
        ...TO_VOTE,
      ].reduce(next, active(['ux-lead'])),
      agent: 'ux',
      code: 'permission_denied',
    },
    {
      name: 'when the seat has voted differently',
      council: next(voting(), voteInput(ARTIFACT_IDS[0]!, 'pm', 'no')),
      agent: 'pm',
      code: 'taken',
    },
  ])('is rejected $name', ({ council, agent, code }) => {
    expect(step(council, voteInput(ARTIFACT_IDS[0]!, agent))).toMatchObject({ rejected: { code } });
  });

  test('on an older version is rejected and names the newest one', () => {
    const two = artifactInput('gate_tests', 'qa', 'two');
    const council = [...ALL_ARTIFACTS, two, ...TO_VOTE].reduce(next, active());
    expect(step(council, voteInput(ARTIFACT_IDS[3]!, 'pm'))).toMatchObject({
      rejected: { code: 'failed_precondition', details: { artifact_id: two.id } },
    });
  });

  test('changes nothing when it is repeated', () => {
    const council = next(voting(), voteInput(ARTIFACT_IDS[0]!, 'pm'));
    expect(transitionsOf(step(council, voteInput(ARTIFACT_IDS[0]!, 'pm')))).toEqual([]);
  });
});

describe('the end of a round', () => {
  test('completes the council when more than half of the core seats voted yes on all artifacts', () => {
    const council = withVotes(withVotes(voting(), ['pm', 'eng'], 'yes'), ['qa'], 'no');
    const outcome = step(council, downbeat(24));
    expect(transitionsOf(outcome)).toEqual(['round_closed', 'completed']);
    const ended = next(council, downbeat(24));
    expect(ended.artifacts.every(({ ratified }) => ratified)).toBe(true);
    expect(ended.rounds).toEqual([{ number: 1, openedAtBeat: 10, closedAtBeat: 24, outcome: 'ratified' }]);
    expect(ended.seats.every(({ status }) => status === 'released')).toBe(true);
  });

  test('records a missing vote, which is no vote against the version', () => {
    const ended = next(withVotes(voting(), ['pm', 'eng'], 'yes'), downbeat(VOTE_ENDS));
    expect(votesOn(ended, ARTIFACT_IDS[0]!).map(({ agentId }) => agentId)).toEqual(['pm', 'eng']);
    expect(ended.votes.at(-1)).toMatchObject({ isMissing: true, agentId: 'qa' });
    expect(ended.seats.map(({ skippedIn }) => skippedIn)).toEqual([null, null, '1 vote']);
  });

  test('starts another round when an artifact has no majority', () => {
    const one = withVotes(voting(), ['pm'], 'yes');
    const council = next(one, downbeat(VOTE_ENDS));
    expect(council).toMatchObject({
      status: 'active',
      round: { number: 2, phase: 'propose', openedAtBeat: VOTE_ENDS },
    });
    expect(council.rounds.map(({ outcome }) => outcome)).toEqual(['revise', null]);
  });

  test('keeps ratified versions and lets agents revise the others', () => {
    const manifest = ARTIFACT_IDS[0]!;
    const council = [voteInput(manifest, 'pm'), voteInput(manifest, 'eng'), downbeat(VOTE_ENDS)].reduce(
      next,
      voting(),
    );
    expect(newestOf(council, 'kickoff_manifest')?.ratified).toBe(true);
    expect(step(council, artifactInput('kickoff_manifest', 'pm', 'two'))).toMatchObject({
      rejected: { code: 'failed_precondition' },
    });
    expect(transitionsOf(step(council, artifactInput('gate_tests', 'qa', 'two')))).toEqual([
      'artifact_added',
    ]);
  });

  test('fails the council after round 3, and names the missing artifacts and a solution', () => {
    // In each further round, each of the three authors and each of the other phases gets a downbeat.
    const beats = Array.from({ length: 13 }, (_, phase) => downbeat(VOTE_ENDS + phase * PHASE_BEATS));
    const council = beats.reduce(next, voting());
    expect(council).toMatchObject({ status: 'failed' });
    expect(council.reason).toMatch(/^not_ratified: kickoff_manifest, .* after 3 rounds\. To try again, /);
    expect(council.rounds.map(({ outcome }) => outcome)).toEqual(['revise', 'revise', 'not_ratified']);
  });
});

test('a phase does not time out while a member waits for its provider, and has its whole time after the wait', () => {
  const overdue = downbeat(VOTE_ENDS);
  const waiting = next(voting(), { ...overdue, lastWaitedAt: overdue.at });
  expect([waiting.round?.number, waiting.round?.phase, waiting.votes]).toEqual([1, 'vote', []]);

  const lastWaitedAt = downbeat(VOTE_ENDS + BAR).at;
  const afterWait = next(waiting, { ...downbeat(VOTE_ENDS + PHASE_BEATS), lastWaitedAt });
  expect(afterWait.round).toMatchObject({ number: 1, phase: 'vote', phaseOpenedAt: lastWaitedAt });
  const late = next(afterWait, { ...downbeat(VOTE_ENDS + BAR + PHASE_BEATS), lastWaitedAt });
  expect(late.round).toMatchObject({ number: 2, phase: 'propose' });
});
