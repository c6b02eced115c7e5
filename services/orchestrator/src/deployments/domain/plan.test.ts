import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { anyDeploymentInput, begun, newDeployment, wantedSeat } from '../../../test/domain-fixtures.ts';
import { type Observed } from '../../runtime/domain/observed.ts';
import { type Deployment, type DeploymentInput, stepDeployment } from './deployment.ts';
import { type Outage } from './outage.ts';
import { type DeploymentSteps, plan, type PlanStep } from './plan.ts';

const NOW = 100_000;

interface Context {
  readonly deployments: readonly Deployment[];
  readonly observed: readonly Observed[];
}

/** The context after every step of the plan has succeeded. */
function carryOut(before: Context, planned: readonly DeploymentSteps[]): Context {
  let deployments = [...before.deployments];
  let observed = [...before.observed];
  const change = (id: string, input: DeploymentInput) => {
    deployments = deployments.map((d) => (d.id === id ? stepDeployment(d, input).state : d));
  };
  const steps: Record<PlanStep['type'], (id: string, step: PlanStep) => void> = {
    remove: (_id, step) => {
      if (step.type === 'remove') observed = observed.filter(({ ref }) => ref !== step.ref);
    },
    begin: (id) => {
      change(id, begun(NOW));
      const { generation } = deployments.find((d) => d.id === id) as Deployment;
      observed.push({ ref: `${id}.new.${generation}`, deploymentId: id, generation, state: 'starting' });
    },
    hold: (id, step) => {
      if (step.type === 'hold') change(id, { type: 'held', at: NOW, reason: step.reason });
    },
    see_running: (id, step) => {
      if (step.type !== 'see_running') return;
      change(id, { type: 'seen_running', at: NOW, generation: step.generation, runtimeRef: step.ref });
    },
    end: (id, step) => {
      if (step.type !== 'end') return;
      change(id, {
        type: 'ended',
        at: NOW,
        generation: step.generation,
        reason: step.reason,
        retryInMs: 1_000,
      });
    },
    postpone: (id, step) => {
      if (step.type !== 'postpone') return;
      const { generation, reason } = step;
      change(id, { type: 'postponed', at: NOW, generation, reason, retryInMs: 1_000 });
    },
    grant_slot: (id) => change(id, { type: 'slot_granted', at: NOW }),
    queue_turn: (id) => change(id, { type: 'slot_queued', at: NOW, reason: 'full' }),
    gone: (id) => change(id, { type: 'gone', at: NOW }),
  };
  for (const { deploymentId, steps: list } of planned)
    for (const step of list) steps[step.type](deploymentId, step);
  return { deployments, observed };
}

const ids = ['d1', 'd2', 'd3'] as const;
const deployments: fc.Arbitrary<Deployment[]> = fc
  .tuple(...ids.map(() => fc.tuple(fc.array(anyDeploymentInput, { maxLength: 12 }), fc.boolean())))
  .map((all) =>
    all.map(([inputs, unwanted], index) => {
      const id = ids[index] as string;
      const last: DeploymentInput[] = unwanted ? [{ type: 'unwanted', at: 1, reason: 'done' }] : [];
      return newDeployment({ ...wantedSeat, id, agentId: id }, ...inputs, ...last);
    }),
  );
const observations: fc.Arbitrary<Observed[]> = fc.uniqueArray(
  fc.record({
    ref: fc.nat(40).map((n) => `r${n}`),
    deploymentId: fc.constantFrom(...ids, 'unknown'),
    generation: fc.integer({ min: 1, max: 6 }),
    state: fc.constantFrom('starting' as const, 'running' as const, 'ended' as const),
    reason: fc.constantFrom('no free node', 'stuck'),
    isBlocked: fc.boolean(),
  }),
  { selector: ({ ref }) => ref, maxLength: 10 },
);
const contexts: fc.Arbitrary<Context> = fc.record({ deployments, observed: observations });
const silentOnes = fc.uniqueArray(fc.constantFrom(...ids)).map((list) => new Set<string>(list));

const outages: fc.Arbitrary<Outage | undefined> = fc.option(
  fc.record({ reason: fc.constantFrom('no gateway', undefined), lastAt: fc.constantFrom(NOW / 2, NOW) }),
  { nil: undefined },
);

test('P6: one pass converges', async () => {
  await fc.assert(
    fc.property(contexts, silentOnes, outages, (before, silent, outage) => {
      const after = carryOut(before, plan({ ...before, silent, outage, now: NOW }));
      expect(plan({ ...after, silent, outage, now: NOW })).toEqual([]);
    }),
    { numRuns: 2_000 },
  );
});

test('P1, P2, P3: afterwards each attempt under way has exactly one agent, and there are no others', async () => {
  await fc.assert(
    fc.property(contexts, silentOnes, (before, silent) => {
      const after = carryOut(before, plan({ ...before, silent, now: NOW }));
      const expected = after.deployments
        .filter(({ status }) => ['creating', 'running', 'healthy'].includes(status))
        .map(({ id, generation }) => `${id}.${generation}`);
      const running = after.observed.map(({ deploymentId, generation }) => `${deploymentId}.${generation}`);
      expect(running.toSorted()).toEqual(expected.toSorted());
    }),
    { numRuns: 2_000 },
  );
});

test('P1: a new agent starts only after all older ones of the deployment are removed', async () => {
  await fc.assert(
    fc.property(contexts, (before) => {
      for (const { deploymentId, steps } of plan({ ...before, now: NOW })) {
        const begins = steps.findIndex(({ type }) => type === 'begin');
        if (begins === -1) continue;
        const removed = steps.slice(0, begins).filter(({ type }) => type === 'remove');
        const older = before.observed.filter((item) => item.deploymentId === deploymentId);
        expect(removed).toHaveLength(older.length);
      }
    }),
  );
});

describe('a healthy deployment whose agent runs', () => {
  const healthy = deploymentAfter('begun', 'seen_running', 'claim_heard');
  const context = { deployments: [healthy], observed: [observe(healthy, 'running')], now: NOW * 100 };

  test('needs no step', () => {
    expect(plan(context)).toEqual([]);
  });
  test('gets a new agent when the running one no longer sends StatusClaims', () => {
    const [planned] = plan({ ...context, silent: new Set([healthy.id]) });
    expect(planned?.steps).toEqual([
      { type: 'end', generation: 1, reason: 'its agent runs, but no longer sends StatusClaims' },
      { type: 'remove', ref: `${healthy.id}.1`, why: 'silent' },
    ]);
  });
});

describe('P5: an outage costs no attempt:', () => {
  const lasting: Outage = { reason: 'no gateway', lastAt: NOW };
  const over: Outage = { reason: undefined, lastAt: NOW };
  const healthy = deploymentAfter('begun', 'seen_running', 'claim_heard');
  const changedAfterIt = { ...healthy, updatedAt: NOW + 1 };
  test.each([
    { name: 'no agent starts during it', outage: lasting, deployment: deploymentAfter(), steps: ['hold'] },
    { name: 'agents start after it', outage: over, deployment: deploymentAfter(), steps: ['begin'] },
    {
      name: 'a silent agent stays',
      outage: over,
      deployment: healthy,
      state: 'running' as const,
      steps: [],
    },
    {
      name: 'an agent may register after its deadline',
      outage: over,
      deployment: deploymentAfter('begun', 'seen_running'),
      state: 'running' as const,
      steps: [],
    },
    {
      name: 'an agent that has ended is started again',
      outage: lasting,
      deployment: healthy,
      state: 'ended' as const,
      steps: ['postpone', 'remove'],
    },
    {
      name: 'an agent that no longer exists is started again',
      outage: over,
      deployment: healthy,
      steps: ['postpone'],
    },
    {
      name: 'but the end of an agent that worked after it counts',
      outage: over,
      deployment: changedAfterIt,
      state: 'ended' as const,
      steps: ['end', 'remove'],
    },
  ])('$name', ({ outage, deployment, state, steps }) => {
    const observed = state === undefined ? [] : [observe(deployment, state)];
    const silent = new Set([deployment.id]);
    const planned = plan({ deployments: [deployment], observed, silent, outage, now: NOW + 2 });
    expect(planned.flatMap((one) => one.steps.map(({ type }) => type))).toEqual(steps);
  });
});

describe('the plan for one deployment', () => {
  test.each([
    {
      name: 'starts the agent of a new deployment',
      deployment: deploymentAfter(),
      observed: [],
      steps: ['begin'],
    },
    {
      name: 'begins again after a crash between storing the attempt and starting its agent',
      deployment: deploymentAfter('begun'),
      observed: [],
      steps: ['begin'],
    },
    {
      name: 'adopts an agent that an earlier orchestrator started',
      deployment: deploymentAfter('begun'),
      observed: ['running' as const],
      steps: ['see_running'],
    },
    {
      name: 'waits for an agent that is starting',
      deployment: deploymentAfter('begun'),
      observed: ['starting' as const],
      steps: [],
    },
    {
      name: 'ends the attempt of an agent that ended, then removes the agent',
      deployment: deploymentAfter('begun', 'seen_running'),
      observed: ['ended' as const],
      steps: ['end', 'remove'],
    },
    {
      name: 'ends an attempt whose agent no longer exists',
      deployment: deploymentAfter('begun', 'seen_running', 'claim_heard'),
      observed: [],
      steps: ['end'],
    },
    {
      name: 'removes the agent of a draining deployment, then the deployment',
      deployment: deploymentAfter('begun', 'seen_running', 'unwanted'),
      observed: ['running' as const],
      steps: ['remove', 'gone'],
    },
  ])('$name', ({ deployment, observed, steps }) => {
    const agents = observed.map((state) => observe(deployment, state));
    const planned = plan({ deployments: [deployment], observed: agents, now: 10 });
    expect(planned.flatMap((one) => one.steps.map(({ type }) => type))).toEqual(steps);
  });

  test('ends an attempt without a StatusClaim at its deadline, not before', () => {
    const silent = deploymentAfter('begun', 'seen_running');
    const deadline = silent.healthyDeadlineAt ?? 0;
    const context = { deployments: [silent], observed: [observe(silent, 'running')] };
    expect(plan({ ...context, now: deadline - 1 })).toEqual([]);
    expect(plan({ ...context, now: deadline })[0]?.steps.map(({ type }) => type)).toEqual(['end', 'remove']);
  });

  test('shows why its agent has not started yet, once', () => {
    const creating = deploymentAfter('begun');
    const observed = [{ ...observe(creating, 'starting'), reason: 'no free node' }];
    const [planned] = plan({ deployments: [creating], observed, now: 10 });
    expect(planned?.steps).toEqual([{ type: 'hold', reason: 'no free node' }]);
    const held = stepDeployment(creating, { type: 'held', at: 10, reason: 'no free node' }).state;
    expect(plan({ deployments: [held], observed, now: 20 })).toEqual([]);
  });

  test('an agent without its image waits for it, and this counts as no attempt', () => {
    const creating = deploymentAfter('begun');
    const observed = [{ ...observe(creating, 'ended'), reason: 'No such image: a:1', isBlocked: true }];
    const [planned] = plan({ deployments: [creating], observed, now: 10 });
    expect(planned?.steps).toMatchObject([
      { type: 'postpone', reason: 'No such image: a:1' },
      { type: 'remove', why: 'ended' },
    ]);
  });

  test('an agent without a place gets another chance that counts as no attempt', () => {
    const creating = deploymentAfter('begun');
    const observed = [{ ...observe(creating, 'starting'), reason: 'no free node', isBlocked: true }];
    const now = creating.healthyDeadlineAt ?? 0;
    const [planned] = plan({ deployments: [creating], observed, now });
    expect(planned?.steps.map(({ type }) => type)).toEqual(['postpone', 'remove']);
    const postponed = stepDeployment(creating, {
      type: 'postponed',
      at: now,
      generation: 1,
      reason: 'no free node',
      retryInMs: 1_000,
    }).state;
    expect(postponed).toMatchObject({ status: 'wanted', attempt: 1, reason: 'no free node' });
    expect(plan({ deployments: [postponed], observed: [], now })).toEqual([]);
    const next = stepDeployment(postponed, begun(now + 1_000, 'y')).state;
    expect(next).toMatchObject({ attempt: 1, generation: 2, reason: null });
  });

  test('removes an agent without a deployment', () => {
    const orphan = observe({ ...newDeployment(), id: 'unknown' }, 'running');
    expect(plan({ deployments: [], observed: [orphan], now: NOW })).toEqual([
      { deploymentId: 'unknown', steps: [{ type: 'remove', ref: orphan.ref, why: 'unaccounted' }] },
    ]);
  });
});

function deploymentAfter(...inputs: readonly DeploymentInput['type'][]): Deployment {
  const known: Record<string, DeploymentInput> = {
    begun: begun(),
    seen_running: { type: 'seen_running', at: 2, generation: 1, runtimeRef: 'r' },
    claim_heard: { type: 'claim_heard', at: 3 },
    unwanted: { type: 'unwanted', at: 4, reason: 'done' },
  };
  return newDeployment(wantedSeat, ...inputs.map((type) => known[type] as DeploymentInput));
}

function observe(deployment: Deployment, state: Observed['state']): Observed {
  const { id, generation } = deployment;
  return { ref: `${id}.${generation}`, deploymentId: id, generation, state };
}
