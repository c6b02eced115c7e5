import { tasks } from '@whoosh/contracts';
import { MemoryForge } from '@whoosh/forge/memory';
import { until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { openIntakeEnvironment } from './running-monitor.ts';

test('the monitor works with a forge from outside, and then never asks Gitea', async () => {
  await using environment = await openIntakeEnvironment();
  const memory = new MemoryForge({ now: () => Date.now() });
  const id = memory.createRepository('dev/shop');
  memory.setRole(id, 'bot', 'write');
  await using _ = await environment.startMonitor({ forge: memory.as('bot'), isConnectedByPage: true });
  await environment.addRepository('dev/shop');
  const { issues } = memory.as('dev').repository(id);
  const { number } = await issues.create({ title: 'Add retry', body: '', ref: '' });
  await issues.addLabel(number, 'bzzz-task');
  const task = await until(async () => (await environment.bus.call(tasks.listTasks, { limit: 1 })).items[0]);
  expect(task).toMatchObject({ repository: 'dev/shop', number, kind: 'work' });
  expect(environment.proxy.requests).toEqual([]);
});
