import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { CORE_ROLES } from './core-seats.ts';
import { type Council, isEnded, newestArtifacts } from './council.ts';
import { type CouncilInput } from './input.ts';
import { replay, step } from './step.ts';
import {
  ALL_ARTIFACTS,
  artifactInput,
  claimInput,
  answerInput,
  downbeat,
  formInput,
  HOLDER,
  RESERVED_UNTIL,
  T0,
  TO_VOTE,
  voteInput,
} from './test-council.ts';

const ROLES = [...CORE_ROLES, 'ux-lead'];
const agent = fc.constantFrom('pm', 'eng', 'qa', 'ux', 'other');
const kinds = ['kickoff_manifest', 'seminal_decision_record', 'scaffold_plan', 'gate_tests'] as const;
const content = fc.constantFrom('one', 'two', 'three');

const input: fc.Arbitrary<CouncilInput> = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.tuple(fc.constantFrom(...ROLES), agent).map(([role, agentId]) => claimInput(role, agentId)),
  },
  {
    weight: 6,
    arbitrary: fc
      .tuple(fc.constantFrom(...kinds), agent, content)
      .map(([kind, agentId, text]) => artifactInput(kind, agentId, text)),
  },
  {
    weight: 10,
    arbitrary: fc
      .tuple(fc.constantFrom(...kinds), content, agent, fc.constantFrom('yes' as const, 'no' as const))
      .map(([kind, text, agentId, vote]) => voteInput(`${kind}-${text}`, agentId, vote)),
  },
  {
    weight: 8,
    arbitrary: fc
      .tuple(agent, fc.constantFrom('propose', 'critique', 'revise'), fc.integer({ min: 1, max: 3 }))
      .map(([agentId, phase, round]) => answerInput(agentId, phase, round)),
  },
  { weight: 8, arbitrary: fc.nat(40).map((bar) => downbeat(bar * 4)) },
  {
    weight: 1,
    arbitrary: fc
      .nat(130_000)
      .map((ms) => ({ kind: 'clock', at: T0 + ms, by: 'council', beat: null }) as const),
  },
  {
    weight: 1,
    arbitrary: agent.map(
      (agentId) => ({ kind: 'agent_lost', at: T0, by: 'x', agentId, deploymentId: null }) as const,
    ),
  },
  {
    weight: 1,
    arbitrary: agent.map(
      (agentId) => ({ kind: 'agent_failed', at: T0, by: agentId, agentId, reason: 'no key' }) as const,
    ),
  },
  { weight: 1, arbitrary: fc.constant({ kind: 'cancel', at: T0, by: 'x', reason: 'no' } as const) },
);

const beginning: readonly CouncilInput[] = [
  formInput(['ux-lead']),
  { kind: 'clock', at: RESERVED_UNTIL, by: 'council', beat: null },
];
/** An active council with all artifacts, in its vote. Random inputs alone rarely come this far. */
const atVote: readonly CouncilInput[] = [
  ...beginning,
  ...CORE_ROLES.map((role) => claimInput(role, HOLDER[role])),
  ...ALL_ARTIFACTS,
  ...TO_VOTE,
];
const yes = fc.shuffledSubarray(
  kinds.flatMap((kind) => ['pm', 'eng', 'qa'].map((agentId) => voteInput(`${kind}-one`, agentId))),
  { minLength: 6 },
);
const anyInputs = fc
  .tuple(
    fc.oneof(
      fc.constantFrom(beginning, atVote),
      yes.map((votes) => [...atVote, ...votes]),
    ),
    fc.array(input, { maxLength: 120 }),
  )
  .map(([prefix, inputs]) => [...prefix, ...inputs]);

/** The state before and after each input. */
function statesOf(
  inputs: readonly CouncilInput[],
): { before: Council | undefined; now: Council; input: CouncilInput }[] {
  const states = [];
  let before: Council | undefined;
  for (const one of inputs) {
    const result = step(before, one);
    const now = 'state' in result ? result.state : before;
    if (now === undefined) throw new Error('the first input is not `form`');
    states.push({ before, now, input: one });
    before = now;
  }
  return states;
}

test('claims in any order give each seat one holder, and every rejection names it', async () => {
  const claims = fc.shuffledSubarray(
    ROLES.flatMap((role) => ['pm', 'eng', 'qa', 'ux', 'other'].map((agentId) => claimInput(role, agentId))),
    { minLength: 1 },
  );
  await fc.assert(
    fc.property(claims, (order) => {
      let council = replay(beginning);
      const winners = new Map<string, string>();
      for (const claim of order) {
        const outcome = step(council, claim);
        const winner = winners.get(claim.role);
        if ('state' in outcome) {
          expect(winner).toBeUndefined();
          winners.set(claim.role, claim.agentId);
        } else if (winner !== undefined) {
          expect(outcome.rejected).toMatchObject({ code: 'taken', details: { agent_id: winner } });
        } else {
          expect(outcome.rejected).toMatchObject({
            code: 'not_qualified',
            details: { holds: expect.any(String) },
          });
        }
        if ('state' in outcome) council = outcome.state;
      }
      for (const seat of council?.seats ?? []) expect(seat.agentId).toBe(winners.get(seat.role) ?? null);
    }),
  );
});

test('any inputs keep the rules about seats, votes and ratified artifacts', async () => {
  await fc.assert(
    fc.property(anyInputs, (inputs) => {
      for (const { before, now, input: applied } of statesOf(inputs)) {
        const holders = now.seats.flatMap(({ status, agentId }) => (status === 'claimed' ? [agentId] : []));
        expect(new Set(holders).size).toBe(holders.length);
        const keys = now.votes.map(({ artifactId, role }) => `${artifactId} ${role}`);
        expect(new Set(keys).size).toBe(keys.length);
        if (now.status === 'completed') {
          expect(newestArtifacts(now).map(({ ratified }) => ratified)).toEqual([true, true, true, true]);
        }
        if (before === undefined) continue;
        if (isEnded(before.status)) expect(now).toBe(before);
        for (const [at, artifact] of before.artifacts.entries()) {
          if (artifact.ratified) expect(now.artifacts[at]).toBe(artifact);
        }
        for (const seat of before.seats) {
          const later = now.seats[seat.position];
          if (seat.agentId !== null && applied.kind !== 'agent_lost')
            expect(later?.agentId).toBe(seat.agentId);
        }
      }
    }),
  );
});

test('a replay of the inputs that changed something gives the same council', async () => {
  await fc.assert(
    fc.property(anyInputs, (inputs) => {
      const states = statesOf(inputs);
      const stored = states.filter(({ before, now }) => before !== now).map(({ input: applied }) => applied);
      const throughJson = JSON.parse(JSON.stringify(stored)) as CouncilInput[];
      expect(replay(throughJson)).toEqual(states.at(-1)?.now);
    }),
  );
});

test('the generated inputs lead to every status', async () => {
  const samples = await fc.sample(anyInputs, { numRuns: 1_000, seed: 7 });
  const ends = new Set(samples.map((inputs) => replay(inputs)?.status));
  expect(ends).toEqual(new Set(['forming', 'active', 'completed', 'failed', 'cancelled']));
});

test('every transition increases the revision by one', async () => {
  await fc.assert(
    fc.property(anyInputs, (inputs) => {
      let council: Council | undefined;
      for (const one of inputs) {
        const outcome = step(council, one);
        if ('rejected' in outcome) continue;
        const from = council?.revision ?? 0;
        expect(outcome.transitions.map(({ state }) => state.revision)).toEqual(
          outcome.transitions.map((_, at) => from + at + 1),
        );
        council = outcome.state;
      }
    }),
  );
});
