import { describe, expect, test } from 'vitest';
import { AGENT_RETURN_MS_MAX, type ArtifactKind, type Council, newestOf } from './council.ts';
import { type CouncilInput, type InputOf } from './input.ts';
import { openObjections, votesAgainst } from './objections.ts';
import { step } from './step.ts';
import {
  active,
  ALL_ARTIFACTS,
  answerInput,
  artifactInput,
  BEAT_MS,
  claimInput,
  downbeat,
  HOLDER,
  next,
  PHASE_MS_MAX,
  T0,
  transitionsOf,
  voteInput,
} from './test-council.ts';
import { turnOf } from './turns.ts';
import { waitingFor } from './waiting-for.ts';

const TURN_BEATS = PHASE_MS_MAX / BEAT_MS;
const CORE = ['pm', 'eng', 'qa'];
const turn = (council: Council) => turnOf(council).map(({ agentId, role }) => agentId ?? role);
const after = (council: Council, ...inputs: readonly CouncilInput[]) => inputs.reduce(next, council);

/** The answer of a member that follows the turns. */
const done = (agent: string, phase: InputOf<'answer'>['phase'], more: Partial<InputOf<'answer'>> = {}) => ({
  ...answerInput(agent, phase),
  hasObjection: false,
  beat: 8,
  ...more,
});
const proposal = (agent: string) => [
  ...ALL_ARTIFACTS.filter(({ agentId }) => agentId === agent),
  done(agent, 'propose'),
];
const votes = (agent: string, against?: ArtifactKind) =>
  ALL_ARTIFACTS.map(({ id, artifactKind }) => ({
    ...voteInput(id, agent, artifactKind === against ? 'no' : 'yes'),
    beat: 8,
  }));
const consent = (agent: string) => [...votes(agent), done(agent, 'critique')];
const proposed = (council = active()) => after(council, ...CORE.flatMap(proposal));
const version = (kind: ArtifactKind, agent: string, more: Partial<InputOf<'artifact'>> = {}) => ({
  ...artifactInput(kind, agent, 'two'),
  at: T0 + 90_000,
  ...more,
});

test('three members who agree need six turns and no downbeat, and each phase has its event', () => {
  const turns: string[][] = [];
  const events: string[] = [];
  let council = active();
  while (council.status === 'active') {
    const [agent = ''] = turn(council);
    turns.push(turn(council));
    for (const input of council.round?.phase === 'propose' ? proposal(agent) : consent(agent)) {
      events.push(...transitionsOf(step(council, input)));
      council = next(council, input);
    }
  }
  expect(turns).toEqual([['pm'], ['eng'], ['qa'], CORE, ['eng', 'qa'], ['qa']]);
  expect(events.filter((name) => /phase|round|completed/.test(name))).toEqual([
    'phase_changed',
    'phase_changed',
    'phase_changed',
    'round_closed',
    'completed',
  ]);
});

test('an agent of the released protocol writes out of order, revises and votes in its phase, beside the others', () => {
  const written = after(active(), ALL_ARTIFACTS[3]!, ...proposal('pm'), ...proposal('eng'));
  expect(written.round?.phase).toBe('critique');
  const late = { ...answerInput('qa', 'propose'), beat: 8 };
  const criticised = after(written, late, ...consent('pm'), ...consent('eng'), {
    ...late,
    phase: 'critique',
  });
  expect([criticised.round?.phase, waitingFor(criticised)]).toEqual(['critique', 'the next bar']);
  const revising = after(criticised, downbeat(12), { ...late, phase: 'revise' });
  expect(turn(revising)).toEqual(['pm']);
  const voting = after(revising, done('pm', 'revise'), done('eng', 'revise'), downbeat(16));
  expect([voting.round?.phase, turn(voting)]).toEqual(['vote', ['qa']]);
  expect(after(voting, ...votes('qa'), downbeat(20)).status).toBe('completed');
});

describe('revise', () => {
  const criticised = (...inputs: readonly CouncilInput[]) =>
    after(proposed(), ...consent('pm'), ...consent('eng'), ...inputs);
  const against = criticised(...votes('qa', 'scaffold_plan'), done('qa', 'critique', { hasObjection: true }));

  test.for([
    { name: 'a vote against it', inputs: [...votes('qa', 'scaffold_plan'), done('qa', 'critique')] },
    {
      name: 'an objection that names it',
      inputs: [done('qa', 'critique', { hasObjection: true, objectsTo: ['scaffold_plan'] })],
    },
    {
      name: 'an objection and a vote',
      inputs: [...votes('qa', 'scaffold_plan'), done('qa', 'critique', { hasObjection: true })],
    },
  ])('is owed only by the author of an artifact with $name', ({ inputs }) => {
    const council = criticised(...inputs);
    expect([council.round?.phase, turn(council)]).toEqual(['revise', ['eng']]);
    expect(next(council, done('eng', 'revise')).round?.phase).toBe('vote');
  });

  test('without a new version keeps the votes, and the outvoted one stays visible', () => {
    const council = next(against, done('eng', 'revise'));
    expect(council.status).toBe('completed');
    expect(votesAgainst(council, 'scaffold_plan-one')).toMatchObject([{ role: 'qa-lead' }]);
  });

  test('lasts until the answer, and a new version needs new votes', () => {
    const yes = (agent: string) => ({ ...voteInput('scaffold_plan-two', agent), beat: 12 });
    const outvoted = criticised(...votes('qa', 'scaffold_plan'), done('qa', 'critique'));
    const written = after(outvoted, version('scaffold_plan', 'eng'), yes('eng'), downbeat(12));
    expect([written.round?.phase, turn(written)]).toEqual(['revise', ['eng']]);
    const voting = next(written, done('eng', 'revise'));
    expect(turn(voting)).toEqual(['pm', 'qa']);
    expect(after(voting, yes('pm'), yes('qa')).status).toBe('completed');
  });

  test('follows the objection of an optional member, which stays open without a new version', () => {
    const objection = done('sec', 'critique', {
      hasObjection: true,
      objectsTo: ['gate_tests'],
      text: 'No TLS.',
    });
    const seated = next(active(['sec-lead']), claimInput('sec-lead', 'sec'));
    const council = after(proposed(seated), ...CORE.flatMap(consent), objection);
    expect(turn(council)).toEqual(['qa']);
    expect(openObjections(next(council, done('qa', 'revise')))).toEqual([
      { role: 'sec-lead', artifacts: ['gate_tests'], text: 'No TLS.' },
    ]);
    expect(openObjections(next(council, version('gate_tests', 'qa')))).toEqual([]);
  });
});

describe('a further council', () => {
  const carriedVotes = Object.entries(HOLDER).map(([role, agentId]) => ({
    role,
    agentId,
    vote: agentId === 'qa' ? ('no' as const) : ('yes' as const),
    reason: null,
    castAt: T0 - 1,
  }));
  const begun = { ...active(), planNumber: 2 };
  /** Each author answers first, and only the steps have changed. */
  const write = (agent: string, more: Partial<InputOf<'answer'>> = {}) => [
    done(agent, 'propose', more),
    ...ALL_ARTIFACTS.filter(({ agentId }) => agentId === agent).map((input) => ({
      ...input,
      beat: 8,
      ...(input.artifactKind !== 'scaffold_plan' && { carriedVotes }),
    })),
  ];
  const written = after(begun, ...CORE.flatMap((agent) => write(agent)));
  const passes = CORE.map((agent) => done(agent, 'critique'));
  const yes = (agent: string) => ({ ...voteInput('scaffold_plan-one', agent), beat: 8 });

  test('needs two new votes on the changed document, and keeps the others with their dissent', () => {
    const council = after(written, yes('eng'), yes('qa'), ...passes);
    expect(council.status).toBe('completed');
    expect(council.votes.filter(({ artifactId }) => artifactId === 'scaffold_plan-one')).toHaveLength(2);
    expect(votesAgainst(council, 'gate_tests-one')).toMatchObject([{ role: 'qa-lead' }]);
  });

  test('asks one member after another while a changed document lacks its majority', () => {
    const unvoted = after(written, ...passes);
    expect([unvoted.round?.phase, turn(unvoted)]).toEqual(['vote', ['qa']]);
    const split = after(unvoted, { ...yes('qa'), vote: 'no' }, yes('eng'));
    expect([split.status, turn(split)]).toEqual(['active', ['pm']]);
    expect(next(split, yes('pm')).status).toBe('completed');
  });

  test('lets a member replace its earlier vote, which makes the author revise', () => {
    const council = after(written, voteInput('kickoff_manifest-one', 'eng', 'no'), ...passes);
    expect([council.round?.phase, turn(council)]).toEqual(['revise', ['pm']]);
  });

  test('gives a turn in revise only to an author who has had none since another one asked for it', () => {
    const asks = { hasObjection: true, objectsTo: ['kickoff_manifest', 'gate_tests'] } as const;
    const council = after(begun, ...write('pm'), ...write('eng', asks), ...write('qa'), ...passes);
    expect([council.round?.phase, turn(council)]).toEqual(['revise', ['pm']]);
    expect(next(council, done('pm', 'revise')).round?.phase).toBe('vote');
    expect(
      turn(next(council, done('pm', 'revise', { hasObjection: true, objectsTo: ['gate_tests'] }))),
    ).toEqual(['qa']);
  });
});

describe('a problem', () => {
  const problems = { gate_tests: ['The criterion C2 has no test.'] };

  test('prevents the ratification in spite of all votes, and the failure names it', () => {
    const invalid = { ...ALL_ARTIFACTS[3]!, problems };
    const written = after(active(), ...proposal('pm'), ...proposal('eng'), invalid);
    expect(turn(written)).toEqual(['qa']);
    let council = after(written, done('qa', 'propose'), ...CORE.flatMap(consent), done('qa', 'revise'));
    for (const round of [2, 3]) {
      expect([council.round?.number, turn(council)]).toEqual([round, ['qa']]);
      const critiques = CORE.map((agent) => done(agent, 'critique', { round }));
      council = after(
        council,
        done('qa', 'propose', { round }),
        ...critiques,
        done('qa', 'revise', { round }),
      );
    }
    expect(council.status).toBe('failed');
    expect(council.reason).toContain('gate_tests is invalid: The criterion C2 has no test. To try again');
  });

  test('that a new manifest causes opens a ratified artifact again', () => {
    const critiques = CORE.flatMap((agent) => [...votes(agent, 'kickoff_manifest'), done(agent, 'critique')]);
    const second = after(proposed(), ...critiques, done('pm', 'revise'));
    expect([second.round?.number, newestOf(second, 'gate_tests')?.ratified]).toEqual([2, true]);
    const broken = next(second, version('kickoff_manifest', 'pm', { problems }));
    expect([turn(broken), newestOf(broken, 'gate_tests')?.ratified]).toEqual([['qa'], false]);
    expect(transitionsOf(step(broken, version('gate_tests', 'qa')))).toEqual(['artifact_added']);
  });
});

describe('the time of a turn', () => {
  const FIRST_ENDS = 104;

  test('begins anew for each author, and a silent author does not block the next', () => {
    const skipped = next(active(), downbeat(FIRST_ENDS));
    expect([skipped.round?.phase, turn(skipped)]).toEqual(['propose', ['eng']]);
    const { at } = downbeat(FIRST_ENDS + TURN_BEATS - 4);
    const written = after(skipped, ...proposal('eng').map((input) => ({ ...input, at })));
    expect(turn(next(written, downbeat(FIRST_ENDS + TURN_BEATS)))).toEqual(['qa']);
    expect(next(written, downbeat(FIRST_ENDS + 2 * TURN_BEATS - 4)).round?.phase).toBe('critique');
  });

  test('ends for an empty seat', () => {
    const empty = next(active(), {
      kind: 'agent_lost',
      at: T0 + 70_000,
      by: 'x',
      agentId: 'pm',
      deploymentId: null,
    });
    expect(turn(empty)).toEqual(['product-manager']);
    expect(turn(next(empty, downbeat(FIRST_ENDS)))).toEqual(['eng']);
  });

  test('ends early for an agent that stays offline, with an event', () => {
    const deployed = { ...active(), seats: active().seats.map((seat) => ({ ...seat, deploymentId: 'd' })) };
    const at = downbeat(12).at - AGENT_RETURN_MS_MAX;
    const lost = next(deployed, { kind: 'agent_lost', at, by: 'x', agentId: 'pm', deploymentId: 'd' });
    expect([turn(lost), turn(next(lost, downbeat(12)))]).toEqual([['pm'], ['eng']]);
  });

  test('does not run while the member waits for a slot', () => {
    const queue = (isQueued: boolean, beat: number) =>
      ({ kind: 'queue', at: downbeat(beat).at, by: 'x', agentId: 'pm', isQueued }) as const;
    const queued = after(active(), queue(true, 0), downbeat(TURN_BEATS));
    expect([turn(queued), waitingFor(queued)]).toEqual([['pm'], 'a free slot for product-manager']);
    const working = next(queued, queue(false, 1_000));
    expect(transitionsOf(step(working, downbeat(1_000 + TURN_BEATS - 4)))).toEqual([]);
    expect(turn(next(working, downbeat(1_000 + TURN_BEATS)))).toEqual(['eng']);
  });
});

describe('the question', () => {
  const news = (state: InputOf<'question'>['state'], beat = 0) =>
    ({ kind: 'question', at: downbeat(beat).at, by: 'monitor', state, answerBy: T0 }) as const;
  const point = (number: number, text: string) => ({ point: number, answer: 'changed', text }) as const;
  const asked = after(
    active(),
    news('open'),
    ALL_ARTIFACTS[0]!,
    done('pm', 'propose', { points: [point(1, 'a'), point(2, 'b')] }),
  );

  test('stops the turns and the time, also when agents work out of turn', () => {
    expect([turn(asked), waitingFor(asked)]).toEqual([[], 'a reply to its question']);
    expect(transitionsOf(step(asked, downbeat(4_000)))).toEqual([]);
    expect(after(asked, ...proposal('eng'), ...proposal('qa'), downbeat(12)).round?.phase).toBe('propose');
  });

  test('with a reply gives the first author a whole turn, and a second answer that keeps earlier points', () => {
    const replied = after(asked, news('answered', 4_000), downbeat(4_004), version('kickoff_manifest', 'pm'));
    expect(turn(replied)).toEqual(['pm']);
    const rewritten = next(replied, done('pm', 'propose', { text: 'Changed.', points: [point(2, 'c')] }));
    expect(rewritten.answers).toMatchObject([{ text: 'Changed.', points: [point(1, 'a'), point(2, 'c')] }]);
    expect(turn(next(rewritten, news('answered')))).toEqual(['eng']);
  });

  test('without a reply lets the next author go on', () => {
    expect(turn(after(asked, news('proposal_holds', 4_000), downbeat(4_004)))).toEqual(['eng']);
  });

  test('that has its reply at first sight counts only for the first council', () => {
    const written = after(active(), ...proposal('pm'));
    expect(turn(after(written, news('answered'), news('answered')))).toEqual(['pm']);
    expect(turn(after({ ...written, planNumber: 2 }, news('answered'), news('answered')))).toEqual(['eng']);
  });
});

test.for([
  { content: '# Use SQLite\n', voters: ['product-manager'] },
  { content: '# Use PostgreSQL\n', voters: [] },
])('a draft is a vote only for the same document: $content', ({ content, voters }) => {
  const kind = 'seminal_decision_record';
  const draft = { kind, content: '# Use SQLite' } as const;
  const council = after(
    active(),
    ALL_ARTIFACTS[0]!,
    done('pm', 'propose', { hasObjection: true, objectsTo: [kind], draft }),
    version(kind, 'eng', { content }),
  );
  expect(council.votes.map(({ role }) => role)).toEqual(voters);
});
