import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { begun, newDeployment, wantedSeat } from '../../../test/domain-fixtures.ts';
import { type Deployment, type DeploymentInput, isUnderWay } from './deployment.ts';
import { plan } from './plan.ts';

const CLAUDE = 'profile:claude';
const INPUTS: Readonly<Record<string, DeploymentInput>> = {
  begun: begun(),
  seen_running: { type: 'seen_running', at: 2, generation: 1, runtimeRef: 'r' },
  unwanted: { type: 'unwanted', at: 4, reason: 'done' },
};

function ofTeam(id: string, ownerId: string, ...inputs: readonly string[]): Deployment {
  const want = {
    ...wantedSeat,
    id,
    agentId: id,
    ownerKind: 'team',
    ownerId,
    profileAgentId: CLAUDE,
  } as const;
  return newDeployment(want, ...inputs.map((type) => INPUTS[type] as DeploymentInput));
}

function stepsOf(deployments: readonly Deployment[], agentsMax: number | undefined) {
  const limits = new Map(agentsMax === undefined ? [] : [[CLAUDE, agentsMax]]);
  const observed = deployments
    .filter((one) => isUnderWay(one) || one.status === 'draining')
    .map(({ id, generation }) => ({
      ref: `${id}.${generation}`,
      deploymentId: id,
      generation,
      state: 'running' as const,
    }));
  const planned = plan({ deployments, observed, agentsMax: limits, now: 10 });
  return Object.fromEntries(planned.map(({ deploymentId, steps }) => [deploymentId, steps]));
}

test('no more agents of a profile start than it allows, oldest first, and the others get the reason', () => {
  const running = ofTeam('a', 't1', 'begun', 'seen_running');
  const waiting = [ofTeam('b', 't2'), ofTeam('c', 't3')];
  const reason = '2 agents with profile:claude already run, which is its maximum';
  expect(stepsOf([running, ...waiting], 2)).toEqual({
    b: [{ type: 'begin' }],
    c: [{ type: 'hold', reason, position: 1 }],
  });
  const held = newDeployment(
    { ...wantedSeat, id: 'c', ownerKind: 'team', ownerId: 't3', profileAgentId: CLAUDE },
    {
      type: 'held',
      at: 5,
      reason,
      position: 1,
    },
  );
  expect(held).toMatchObject({ status: 'wanted', reason, revision: 2 });
  expect(stepsOf([running, ofTeam('b', 't2', 'begun', 'seen_running'), held], 2)).toEqual({});
  expect(stepsOf([running, held], 2)).toEqual({ c: [{ type: 'begin' }] });
});

const ofCouncil = (id: string, ...inputs: readonly DeploymentInput[]) =>
  newDeployment({ ...wantedSeat, id, agentId: id }, ...inputs);

test('five agents of a council start at the same time, and the next one when one of them is healthy', () => {
  const started = [INPUTS['begun']!, INPUTS['seen_running']!];
  const starting = ['a', 'b', 'c', 'd'].map((id) => ofCouncil(id, ...started));
  const wanted = [ofCouncil('f'), ofCouncil('g')];
  expect(stepsOf([...starting, ...wanted], 9)).toMatchObject({
    f: [{ type: 'begin' }],
    g: [{ type: 'hold', reason: expect.stringContaining('5 agents of its council start now') }],
  });
  const healthy = ofCouncil('e', ...started, { type: 'claim_heard', at: 3 });
  expect(stepsOf([...starting, healthy, ofCouncil('f')], 9)).toEqual({ f: [{ type: 'begin' }] });
});

const REQUESTED = { type: 'slot_requested', at: 5, generation: 1 } as const;
const GRANTED = { type: 'slot_granted', at: 6 } as const;
const member = (id: string, ...inputs: readonly DeploymentInput[]) =>
  newDeployment(
    { ...wantedSeat, id, agentId: id, profileAgentId: CLAUDE },
    INPUTS['begun']!,
    INPUTS['seen_running']!,
    ...inputs,
  );

test('the members of a council start without a slot, and hold none while they wait', () => {
  const deployments = [member('a'), ofCouncil('b'), ofTeam('c', 't1')];
  expect(stepsOf(deployments, 1)).toEqual({ b: [{ type: 'begin' }], c: [{ type: 'begin' }] });
});

test('members and teams share the slots, and the older ones come first', () => {
  expect(stepsOf([member('a', REQUESTED), member('b', REQUESTED), ofTeam('c', 't1')], 1)).toMatchObject({
    a: [{ type: 'grant_slot' }],
    b: [{ type: 'queue_turn' }],
    c: [{ type: 'hold' }],
  });
  const working = ofTeam('c', 't1', 'begun', 'seen_running');
  expect(stepsOf([member('a', REQUESTED), working], 1)).toMatchObject({ a: [{ type: 'queue_turn' }] });
  const queued = member('a', REQUESTED, { type: 'slot_queued', at: 6, reason: 'full' });
  expect(stepsOf([queued, working], 1)).toEqual({});
  expect(stepsOf([queued], 1)).toEqual({ a: [{ type: 'grant_slot' }] });
});

test.for([
  { name: 'while it works', inputs: [], holds: true },
  { name: 'while it stops', inputs: [INPUTS['unwanted']!], holds: true },
  {
    name: 'after a release by an earlier agent',
    inputs: [{ type: 'slot_released', at: 7, generation: 0 }],
    holds: true,
  },
  { name: 'after its turn', inputs: [{ type: 'slot_released', at: 7, generation: 1 }], holds: false },
  {
    name: 'after a grant that comes late',
    inputs: [{ type: 'slot_released', at: 7, generation: 1 }, GRANTED],
    holds: false,
  },
  {
    name: 'after a crash and a new start',
    inputs: [{ type: 'ended', at: 7, generation: 1, reason: 'killed', retryInMs: 0 }, begun(8)],
    holds: false,
  },
] as const)('a member holds its slot $name: $holds', ({ inputs, holds }) => {
  const steps = stepsOf([member('a', REQUESTED, GRANTED, ...inputs), ofTeam('c', 't1')], 1);
  expect(steps['c']).toMatchObject([{ type: holds ? 'hold' : 'begin' }]);
});

test('a slot that is being granted counts already', () => {
  const deployments = [member('a', REQUESTED), ofTeam('c', 't1')];
  const input = {
    deployments,
    observed: [],
    busy: new Set(['a']),
    agentsMax: new Map([[CLAUDE, 1]]),
    now: 10,
  };
  expect(plan(input)).toMatchObject([{ deploymentId: 'c', steps: [{ type: 'hold' }] }]);
});

test('a member of a further council starts when the one before in its role has stopped', () => {
  const further = newDeployment({ ...wantedSeat, id: 'b', agentId: 'b', ownerId: `${wantedSeat.ownerId}2` });
  for (const before of [member('a'), member('a', INPUTS['unwanted']!)])
    expect(stepsOf([before, further], 9)).toMatchObject({ b: [{ type: 'hold' }] });
  expect(stepsOf([further], 9)).toEqual({ b: [{ type: 'begin' }] });
});

test('the agent of the next round starts when the one before has stopped', () => {
  const before = ofTeam('a', 't1', 'begun', 'seen_running', 'unwanted');
  const next = ofTeam('b', 't1');
  expect(Object.keys(stepsOf([before, next], 9))).toEqual(['a']);
  expect(stepsOf([next], 9)).toEqual({ b: [{ type: 'begin' }] });
});

test('an agent whose profile is not configured any more waits, and the reason names the settings', () => {
  const steps = stepsOf([ofTeam('a', 't1')], undefined);
  expect(steps).toMatchObject({ a: [{ type: 'hold', reason: expect.stringContaining('WHOOSH_AGENT') }] });
});

test('a running agent keeps its place when the maximum is lowered', () => {
  const running = ['a', 'b', 'c'].map((id) => ofTeam(id, id, 'begun', 'seen_running'));
  expect(stepsOf(running, 1)).toEqual({});
});

test('whatever runs, stops or is busy, the maximum holds', async () => {
  const histories = [[], ['begun'], ['begun', 'seen_running'], ['begun', 'seen_running', 'unwanted']];
  const one = fc.tuple(fc.constantFrom(...histories), fc.boolean());
  await fc.assert(
    fc.property(fc.array(one, { maxLength: 12 }), fc.integer({ min: 1, max: 6 }), (all, max) => {
      const deployments = all.map(([inputs], at) => ofTeam(`d${at}`, `t${at}`, ...inputs));
      const busy = new Set(all.flatMap(([, isBusy], at) => (isBusy ? [`d${at}`] : [])));
      const agentsMax = new Map([[CLAUDE, max]]);
      const begun = plan({ deployments, observed: [], busy, agentsMax, now: 10 }).filter(
        ({ deploymentId, steps }) => {
          expect(busy.has(deploymentId)).toBe(false);
          const isFirst = deployments.some(({ id, status }) => id === deploymentId && status === 'wanted');
          return isFirst && steps.some(({ type }) => type === 'begin');
        },
      );
      const running = deployments.filter((item) => item.status !== 'wanted' || busy.has(item.id)).length;
      expect(begun.length).toBeLessThanOrEqual(Math.max(0, max - running));
    }),
  );
});

test('an install starts although tasks and setup runs hold all their places, and the fifth one waits', () => {
  const ofRun = (role: string, number: number, ...inputs: readonly string[]): Deployment => ({
    ...ofTeam(`${role}${number}`, `${role}${number}`, ...inputs),
    ownerKind: 'run',
    role,
  });
  const waiters = [
    ofTeam('task', 't1', 'begun', 'seen_running'),
    ...[1, 2, 3, 4].map((number) => ofRun('setup', number, 'begun', 'seen_running')),
  ];
  const installs = [1, 2, 3, 4, 5].map((number) => ofRun('install', number));
  expect(Object.values(stepsOf([...waiters, ...installs], 1)).flat()).toEqual([
    ...Array.from({ length: 4 }, () => ({ type: 'begin' })),
    { type: 'hold', reason: '4 runs of the kind install are under way, which is the maximum' },
  ]);
  expect(stepsOf([ofRun('install', 1, 'begun', 'seen_running'), ofTeam('task', 't1')], 1)).toEqual({
    task: [{ type: 'begin' }],
  });
});

function begunIn(agent: number, deployments: readonly Deployment[]): string[] {
  const limits = { agentsMax: new Map([[CLAUDE, 9]]), containers: { agent, install: 1 } };
  return plan({ deployments, observed: [], ...limits, now: 10 })
    .filter(({ steps }) => steps[0]?.type === 'begin')
    .map(({ deploymentId }) => deploymentId);
}

test('when tasks have all containers, the next task waits, and an install still starts', () => {
  const install = newDeployment({ ...wantedSeat, id: 'z', ownerKind: 'run', role: 'install' });
  const tasks = [ofTeam('a', 't1', 'begun', 'seen_running'), ofTeam('b', 't2'), ofTeam('c', 't3')];
  expect(begunIn(2, [...tasks, install])).toEqual(['b', 'z']);
});

test('a later council does not get the container that the last member of an earlier one needs', () => {
  const first = ['a', 'b', 'c', 'd', 'e', 'f'].map((id) => ofCouncil(id));
  const later = newDeployment({ ...wantedSeat, id: 'g', ownerId: 'later' });
  expect(begunIn(6, [...first, later])).toEqual(['a', 'b', 'c', 'd', 'e']);
});
