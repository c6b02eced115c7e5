import { openTestDatabase, openTestEnvironment } from '@whoosh/outbox/testing';
import { tablesReadWhole } from '@whoosh/testkit/size';
import { expect, test } from 'vitest';
import { markEarlierPulls } from '../src/api/insights/outcome-store.ts';
import { baseMoved, listWatchedBases } from '../src/pull-requests/ci/seen-commits.ts';
import { openBeside } from '../src/tasks/rounds/store.ts';
import * as workStore from '../src/tasks/work-store.ts';

test('the hints from Gitea read no table of finished work as a whole', async () => {
  const { databaseUrl, resources } = await openTestEnvironment({ service: 'test', streams: [] });
  await using _resources = resources;
  const tables = await tablesReadWhole(databaseUrl, async ({ repositoryId, taskId }) => {
    await using db = openTestDatabase(databaseUrl, 'monitor');
    const [commit, now] = ['a'.repeat(40), Date.now()];
    await workStore.changed(db, repositoryId, [7], now);
    await workStore.commitChecked(db, repositoryId, commit, now);
    await workStore.pullRequestsDue(db, repositoryId, 'main', now);
    await markEarlierPulls(db, repositoryId, [7]);
    await listWatchedBases(db);
    await baseMoved(db, { repositoryId, branch: 'main' }, commit, now);
    await openBeside(db, taskId);
  });
  expect(tables).toEqual([]);
});
