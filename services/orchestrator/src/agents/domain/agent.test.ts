import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { newAgent, noDeployment, profile, registration } from '../../../test/domain-fixtures.ts';
import { type Agent, type AgentInput, type Origin, stepAgent } from './agent.ts';
import { type ReceivedClaim } from './received-claim.ts';

const fresh = newAgent();
const origin: Origin = { ...noDeployment, source: 'deployed', deploymentId: 'd', generation: 1, teamId: 't' };
const deployed = newAgent({ origin });

function claim(state: ReceivedClaim['state'], taskId: string | null, at = 2_000): AgentInput {
  return { type: 'claimed', claim: { beatIndex: 1, state, taskId, beatsLeft: null, progress: null, at } };
}
const after = (...inputs: AgentInput[]): Agent => afterFrom(fresh, inputs);
function afterFrom(agent: Agent, inputs: readonly AgentInput[]): Agent {
  return inputs.reduce((state, input) => stepAgent(state, input).state, agent);
}
const stateOf = ({ status, activity }: Agent) => (status === 'online' ? activity : status);

describe('an agent is', () => {
  const stale = { type: 'silent', at: 20_000, level: 'stale' } as const;
  const offline = { type: 'silent', at: 60_000, level: 'offline' } as const;
  test.each([
    { name: 'working after a claim with a task', inputs: [claim('executing', 't')], state: 'working' },
    { name: 'idle when it plans without a task', inputs: [claim('planning', null)], state: 'idle' },
    {
      name: 'still working when it is blocked',
      inputs: [claim('helping', 't'), claim('blocked', 't')],
      state: 'working',
    },
    {
      name: 'idle when it completed its task',
      inputs: [claim('reviewing', 't'), claim('completed', 't')],
      state: 'idle',
    },
    { name: 'stale after a short silence', inputs: [stale], state: 'stale' },
    { name: 'offline after a longer silence', inputs: [stale, offline], state: 'offline' },
    { name: 'still offline after another silence', inputs: [offline, stale], state: 'offline' },
    { name: 'offline when it signed off', inputs: [{ type: 'farewell', at: 9 }], state: 'offline' },
    {
      name: 'online again after a claim',
      inputs: [offline, claim('idle', null, 70_000)],
      state: 'idle',
    },
    {
      name: 'still working after a heartbeat without activity',
      inputs: [claim('executing', 't'), { type: 'heartbeat', at: 3_000, activity: undefined }],
      state: 'working',
    },
  ] satisfies { name: string; inputs: AgentInput[]; state: string }[])('$name', ({ inputs, state }) => {
    expect(stateOf(after(...inputs))).toBe(state);
  });

  test('begins a new epoch only when it returns from offline', () => {
    expect(after(stale, claim('idle', null, 30_000)).epoch).toBe(1);
    expect(after(offline, claim('idle', null, 70_000)).epoch).toBe(2);
  });

  test('changes between idle and working give no event', () => {
    const { state, transitions } = stepAgent(fresh, claim('executing', 't'));
    expect(transitions).toEqual([]);
    expect(state).toMatchObject({ activity: 'working', revision: fresh.revision });
  });

  test('a deployed agent gives one event when it starts its task, and one more in its next attempt', () => {
    const started = stepAgent(deployed, claim('executing', 't'));
    expect(started.transitions.map(({ name, reason }) => [name, reason])).toEqual([
      ['online', 'started its task'],
    ]);
    const idle = afterFrom(started.state, [claim('idle', null, 3_000)]);
    expect(stepAgent(idle, claim('executing', 't', 4_000)).transitions).toEqual([]);
    const replaced = afterFrom(idle, [registration({ at: 5_000, origin: { ...origin, generation: 2 } })]);
    expect(stepAgent(replaced, claim('executing', 't', 6_000)).transitions).toHaveLength(1);
  });

  test('the same registration again gives no event, a changed profile does', () => {
    expect(stepAgent(fresh, registration({ at: 5_000 })).transitions).toEqual([]);
    const changed = stepAgent(fresh, registration({ profile: { ...profile, model: 'm' } }));
    expect(changed.transitions.map(({ name }) => name)).toEqual(['registered']);
    expect(changed.state.model).toBe('m');
  });

  test('an offline agent that registers again gives two events, each with its revision', () => {
    const gone = after(offline);
    const back = stepAgent(gone, registration({ at: 70_000, profile: { ...profile, name: 'b' } }));
    expect(back.transitions.map(({ name, state }) => [name, state.revision])).toEqual([
      ['registered', gone.revision + 1],
      ['online', gone.revision + 2],
    ]);
  });

  test('a withdrawn agent is offline and removed', () => {
    const gone = after({ type: 'withdrawn', at: 8_000, reason: 'its deployment was removed' });
    expect(gone).toMatchObject({ status: 'offline', removedAt: 8_000 });
  });

  test('an older claim does not replace a newer one', () => {
    expect(after(claim('executing', 't', 9_000), claim('planning', 't', 4_000)).lastClaim?.at).toBe(9_000);
  });
});

const instants = fc.integer({ min: 1_000, max: 100_000 });
const inputs: fc.Arbitrary<AgentInput> = fc.oneof(
  fc
    .tuple(
      fc.constantFrom('idle', 'planning', 'executing', 'blocked', 'completed', 'helping'),
      fc.option(fc.constant('t')),
      instants,
    )
    .map(([state, taskId, at]) => claim(state as ReceivedClaim['state'], taskId, at)),
  instants.map((at) => ({ type: 'silent' as const, at, level: 'stale' as const })),
  instants.map((at) => ({ type: 'silent' as const, at, level: 'offline' as const })),
  instants.map((at) => ({ type: 'farewell' as const, at })),
  instants.map((at) => registration({ at })),
  instants.map((at) => ({ type: 'heartbeat' as const, at, activity: undefined })),
);

test('revisions have no gap, transitions chain, and the epoch never falls', async () => {
  await fc.assert(
    fc.property(fc.constantFrom(fresh, deployed), fc.array(inputs), (first, list) => {
      let agent = first;
      for (const input of list) {
        const step = stepAgent(agent, input);
        let { status } = agent;
        for (const [index, transition] of step.transitions.entries()) {
          expect(transition.state.revision).toBe(agent.revision + index + 1);
          expect(transition.from).toBe(status);
          ({ status } = transition.state);
        }
        expect(step.state).toMatchObject({ status, revision: agent.revision + step.transitions.length });
        expect(step.state.epoch).toBeGreaterThanOrEqual(agent.epoch);
        agent = step.state;
      }
    }),
  );
});

test('a repeated input gives no second event', async () => {
  await fc.assert(
    fc.property(fc.array(inputs), inputs, (list, input) => {
      const once = stepAgent(after(...list), input).state;
      expect(stepAgent(once, input).transitions).toEqual([]);
    }),
  );
});
