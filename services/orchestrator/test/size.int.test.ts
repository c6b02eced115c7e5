import { openTestDatabase, openTestEnvironment } from '@whoosh/outbox/testing';
import { tablesReadWhole } from '@whoosh/testkit/size';
import { expect, test } from 'vitest';
import { AgentStore } from '../src/agents/store.ts';
import { DeploymentStore } from '../src/deployments/store.ts';
import { WorkingTimeStore } from '../src/seats/working-time-store.ts';

test('the start and end of an agent read no table of finished work as a whole', async () => {
  const { databaseUrl, resources } = await openTestEnvironment({ service: 'test', streams: [] });
  await using _resources = resources;
  const tables = await tablesReadWhole(databaseUrl, async ({ teamId }) => {
    await using db = openTestDatabase(databaseUrl, 'orchestrator');
    await new DeploymentStore(db).seatsOf({ ownerKind: 'team', ownerId: teamId });
    await new AgentStore(db).offlineButDeployed();
    await new WorkingTimeStore(db).total({ id: teamId, owner_kind: 'team', owner_id: teamId });
  });
  expect(tables).toEqual([]);
});
