import { openTestEnvironment } from '@whoosh/outbox/testing';
import { until } from '@whoosh/testkit';
import { tablesReadWhole } from '@whoosh/testkit/size';
import { expect, test } from 'vitest';
import { listPaths } from '../bench/size/lists.ts';
import { startServices } from './start-services.ts';

test('the start, the lists and a new task read no table of finished work as a whole', async () => {
  const environment = await openTestEnvironment({ service: 'test', streams: [] });
  await using _resources = environment.resources;
  const tables = await tablesReadWhole(environment.databaseUrl, async (ids, observer) => {
    await using resources = new AsyncDisposableStack();
    const { rest } = await startServices(
      { ...environment, resources },
      { monitor: {}, composer: {}, council: {} },
    );
    for (const path of listPaths(ids)) await rest.get(path);
    const task = { source_type: 'test', external_id: 'new', title: 'Fix it', labels: ['bzzz-task'] };
    await rest.post('/api/v1/tasks/ingest', task);
    const hasTeam = async () =>
      (await observer.query(`select from teams where status = 'waiting'`)).rowCount === 1;
    await until(hasTeam, { everyMs: 100 });
  });
  expect(tables).toEqual([]);
});
