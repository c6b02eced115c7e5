import { expect, test } from 'vitest';
import { newDeployment, wantedSeat } from '../../../test/domain-fixtures.ts';
import { plan } from './plan.ts';

const HOUR_MS = 3_600_000;

function waiting(priority: string, hour: number) {
  const time = (1_800_000_000_000 + hour * HOUR_MS).toString(16).padStart(12, '0');
  return newDeployment({
    ...wantedSeat,
    id: `${priority} ${hour}`,
    ownerKind: 'team',
    ownerId: `${time.slice(0, 8)}-${time.slice(8)}-7000-8000-000000000000`,
    profileAgentId: 'profile:claude',
    environment: { CHORUS_PRIORITY: priority },
  });
}

function order(...deployments: ReturnType<typeof waiting>[]): string[] {
  const planned = plan({ deployments, observed: [], agentsMax: new Map([['profile:claude', 1]]), now: 1 });
  return planned.map(
    ({ deploymentId, steps: [step] }) =>
      `${deploymentId}: ${step?.type === 'hold' ? step.position : step?.type}`,
  );
}

test('the free slot goes to the highest priority, and among equal ones to the oldest', () => {
  expect(
    order(
      waiting('low', 0),
      waiting('medium', 0.5),
      waiting('medium', 0.25),
      waiting('high', 1),
      waiting('critical', 2),
    ),
  ).toEqual(['critical 2: begin', 'high 1: 1', 'medium 0.25: 2', 'medium 0.5: 3', 'low 0: 4']);
});

test('no task is passed by one that comes more than nine hours later', () => {
  expect(order(waiting('critical', 9.25), waiting('low', 0))).toEqual(['low 0: begin', 'critical 9.25: 1']);
});
