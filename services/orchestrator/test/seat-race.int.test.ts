import { newId } from '@whoosh/lifecycle';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { DeploymentStore } from '../src/deployments/store.ts';
import { newDeployment, wantedSeat } from './domain-fixtures.ts';
import { startTestEnvironment, type TestEnvironment } from './test-environment.ts';

/** Only a few rounds meet between PostgreSQL's check for a conflict and its insert. */
const ROUNDS = 500;
let environment: TestEnvironment;

beforeAll(async () => {
  environment = await startTestEnvironment();
});
afterAll(() => environment[Symbol.asyncDispose]());

function insert(ownerId: string, agentId: string) {
  const { db } = environment;
  const seat = newDeployment({
    ...wantedSeat,
    id: newId(),
    ownerKind: 'run',
    ownerId,
    taskId: null,
    agentId,
  });
  return db.transaction().execute((trx) => new DeploymentStore(db).insert(trx, seat));
}

test('of several inserts of one seat at once, one stores it and none fails', async () => {
  for (let round = 0; round < ROUNDS; round += 1) {
    const ownerId = newId();
    const stored = await Promise.all(Array.from({ length: 4 }, () => insert(ownerId, `agent-${round}`)));
    expect(stored.filter(Boolean)).toHaveLength(1);
  }
});

test('another seat with the same agent id is an error', async () => {
  await insert(newId(), 'taken');
  await expect(insert(newId(), 'taken')).rejects.toThrow('another seat has the agent id taken');
});
