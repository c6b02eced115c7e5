import { randomUUID } from 'node:crypto';
import { tasks } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { openIntakeEnvironment } from './running-monitor.ts';

test('concurrent calls each get their own answer, also with repeated sources, repeated keys and unknown ids', async () => {
  await using environment = await openIntakeEnvironment();
  await using _monitor = await environment.startMonitor({});
  const { bus } = environment;
  const ingest = (id: string, idempotencyKey: string) =>
    bus.call(
      tasks.ingestTask,
      tasks.ingestTask.request.parse({ source_type: 'test', external_id: id, title: `Task ${id}` }),
      { idempotencyKey },
    );
  const names = ['a', 'b', 'c', 'a'];
  const stored = await Promise.all(names.map((id) => ingest(id, randomUUID())));
  expect(stored.map(({ external_id: id }) => id)).toEqual(names);
  expect(stored[3]?.id).toBe(stored[0]?.id);

  await ingest('d', 'known');
  expect(await Promise.allSettled([ingest('e', 'known'), ingest('f', 'new')])).toMatchObject([
    { reason: { details: { code: 'idempotency_mismatch' } } },
    { value: { external_id: 'f' } },
  ]);
  const { items } = await bus.call(tasks.listTasks, { limit: 50 });
  expect(items.map(({ external_id: id }) => id).toSorted()).toEqual(['a', 'b', 'c', 'd', 'f']);

  const ids = [stored[1]?.id.toUpperCase() ?? '', randomUUID(), stored[2]?.id ?? ''];
  expect(await Promise.allSettled(ids.map((id) => bus.call(tasks.getTask, { id })))).toMatchObject([
    { value: { title: 'Task b' } },
    { reason: { code: 'not_found' } },
    { value: { title: 'Task c' } },
  ]);
});
