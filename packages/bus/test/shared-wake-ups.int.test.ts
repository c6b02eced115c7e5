import { startNats, until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { openBus } from './open-bus.ts';

test('a wake-up reaches only the same loop in the other replicas, and a reconnect wakes every loop', async () => {
  await using nats = await startNats();
  await using own = await openBus(nats.url, 'monitor', 'service');
  await using replica = await openBus(nats.url, 'monitor', 'service');
  await using council = await openBus(nats.url, 'council', 'service');
  const woken = new Set<string>();
  using sender = own.shareWakeUps('outbox', () => woken.add('sender'));
  using _same = replica.shareWakeUps('outbox', () => woken.add('replica'));
  using _otherLoop = replica.shareWakeUps('inbox', () => woken.add('other loop'));
  using _otherService = council.shareWakeUps('outbox', () => woken.add('other service'));
  const flush = async () => {
    for (const bus of [own, replica, council]) await bus.flush();
  };
  await flush();
  sender.wakeOthers();
  await flush();
  expect([...woken]).toEqual(['replica']);
  await nats.restart();
  await until(() => woken.size === 4);
});
