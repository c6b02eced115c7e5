import { expect, test } from 'vitest';
import { begun, newDeployment, wantedSeat } from '../../../test/domain-fixtures.ts';
import { type Observed } from '../../runtime/domain/observed.ts';
import { type Deployment, type DeploymentInput, stepDeployment } from './deployment.ts';
import { plan, type PlanInput } from './plan.ts';

const CLAUDE = 'profile:claude';

function ofTeam(id: string, ownerId: string, profileAgentId = CLAUDE): Deployment {
  return newDeployment({ ...wantedSeat, id, agentId: id, ownerKind: 'team', ownerId, profileAgentId });
}

const after = (deployment: Deployment, input: DeploymentInput) => stepDeployment(deployment, input).state;

/** One pass, with one slot for each profile. */
function pass(deployments: readonly Deployment[], more: Partial<PlanInput> = {}): Deployment[] {
  const agentsMax = new Map([CLAUDE, 'profile:codex'].map((id) => [id, 1]));
  const planned = plan({ deployments, observed: [], agentsMax, now: 10, ...more });
  return deployments.map((one) => {
    const step = planned.find(({ deploymentId }) => deploymentId === one.id)?.steps[0];
    if (step?.type === 'hold') return after(one, { ...step, type: 'held', at: 10 });
    return step?.type === 'begin' ? after(one, begun()) : one;
  });
}

const positions = (deployments: readonly Deployment[]) => deployments.map((one) => one.queuePosition);

test('each profile has its own queue, and a later round of an older team comes first', () => {
  const claude = [ofTeam('a', 't2'), ofTeam('b', 't3'), ofTeam('z', 't1')];
  const codex = [ofTeam('c', 't4', 'profile:codex'), ofTeam('d', 't5', 'profile:codex')];
  const queued = pass([...claude, ...codex]);
  expect(positions(queued)).toEqual([1, 2, undefined, undefined, 1]);
  expect(positions(pass(queued.slice(0, 2)))).toEqual([undefined, 1]);
});

test('positions stay while a deployment ahead is busy with its own step', () => {
  const queued = pass(['a', 'b', 'c', 'd'].map((id) => ofTeam(id, id)));
  expect(positions(pass(queued, { busy: new Set(['b']) }))).toEqual([undefined, 1, 2, 3]);
});

test('an agent that the runtime has no room for is queued, also between its starts', () => {
  const [creating] = pass([ofTeam('a', 't1')]) as [Deployment];
  const blocked: Observed = {
    ref: 'r',
    deploymentId: 'a',
    generation: 1,
    state: 'starting',
    reason: 'no memory',
    isBlocked: true,
  };
  const [held] = pass([creating], { observed: [blocked] }) as [Deployment];
  expect(held).toMatchObject({ queuePosition: 1, reason: 'no memory' });
  const postponed = after(held, {
    type: 'postponed',
    at: 10,
    generation: 1,
    reason: 'no memory',
    retryInMs: 500,
  });
  expect(positions(pass([postponed]))).toEqual([1]);
});

test('a free slot changes few of 300 queued tasks, and the first positions are exact', () => {
  let waiting = pass(Array.from({ length: 300 }, (_, at) => ofTeam(`d${at}`, `t${1_000 + at}`)));
  let changes = 0;
  for (let slots = 0; slots < 280; slots++) {
    const before = waiting.slice(1);
    waiting = pass(before);
    changes += waiting.filter((one, at) => one.revision !== before[at]?.revision).length;
    expect(positions(waiting).slice(1, 11)).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10]);
    expect(waiting.at(-1)!.queuePosition! / (waiting.length - 1)).toBeLessThan(1.34);
  }
  // Exact positions everywhere would cost 160 changes for each slot.
  expect(changes / 280).toBeLessThan(25);
});
