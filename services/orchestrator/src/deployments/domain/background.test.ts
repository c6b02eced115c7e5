import { expect, test } from 'vitest';
import { begun, newDeployment, wantedSeat } from '../../../test/domain-fixtures.ts';
import { BACKGROUND_ROLE } from '../../runtime/domain/background.ts';
import { type Deployment, type DeploymentInput } from './deployment.ts';
import { plan, type PlanInput } from './plan.ts';

const STARTED: DeploymentInput[] = [begun(), { type: 'seen_running', at: 2, generation: 1, runtimeRef: 'r' }];
const ONE_CONTAINER = { containers: { agent: 1, install: 0 } };
const run = (id: string, role: string, ...inputs: DeploymentInput[]) =>
  newDeployment({ ...wantedSeat, id, ownerKind: 'run', role }, ...inputs);
const seen = (id: string) => ({ ref: id, deploymentId: id, generation: 1, state: 'running' as const });

function stepsOf(deployments: Deployment[], input: Partial<PlanInput> = {}) {
  const planned = plan({ deployments, observed: [], now: 10, ...input });
  return Object.fromEntries(
    planned.map((one) => [one.deploymentId, one.steps.map(({ type }) => type).join()]),
  );
}

test('background runs have their own limit, and take no place of the checks', () => {
  const runs = [...['a', 'b', 'c', 'd'].map((id) => run(id, BACKGROUND_ROLE)), run('e', 'setup')];
  expect(stepsOf(runs)).toEqual({ a: 'begin', b: 'begin', c: 'hold', d: 'hold', e: 'begin' });
});

test('newer work gets the last container, and so does work that waits for its profile', () => {
  const background = run('a', BACKGROUND_ROLE);
  expect(stepsOf([background, run('b', 'setup')], ONE_CONTAINER)).toEqual({ a: 'hold', b: 'begin' });
  const task = newDeployment({ ...wantedSeat, id: 'b', ownerKind: 'team' });
  expect(stepsOf([background, task], ONE_CONTAINER)).toEqual({ a: 'hold', b: 'hold' });
});

test.each([
  ['setup', 'postpone,remove'],
  ['install', undefined],
  [BACKGROUND_ROLE, undefined],
])('when a run of the role %s finds no container, a background run gets the steps %s', (role, steps) => {
  const runs = [run('a', BACKGROUND_ROLE, ...STARTED), run('b', role)];
  expect(stepsOf(runs, { ...ONE_CONTAINER, observed: [seen('a')] })['a']).toBe(steps);
});

test('a background run stops when a swarm has no room for other work', () => {
  const runs = [run('a', BACKGROUND_ROLE, ...STARTED), run('b', 'setup', begun())];
  const observed = [seen('a'), { ...seen('b'), state: 'starting' as const, isBlocked: true }];
  expect(stepsOf(runs, { observed })['a']).toBe('postpone,remove');
});
