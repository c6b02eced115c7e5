import { openTestDatabase, openTestEnvironment } from '@whoosh/outbox/testing';
import { tablesReadWhole } from '@whoosh/testkit/size';
import { expect, test } from 'vitest';
import { trackRecords } from '../src/store/track-records.ts';

test('the track records read no table of finished work as a whole', async () => {
  const { databaseUrl, resources } = await openTestEnvironment({ service: 'test', streams: [] });
  await using _resources = resources;
  const tables = await tablesReadWhole(databaseUrl, async ({ teamId }) => {
    await using db = openTestDatabase(databaseUrl, 'composer');
    await trackRecords(db, { agentIds: ['profile:builtin'], at: Date.now(), withoutTeam: teamId });
  });
  expect(tables).toEqual([]);
});
