import { AckPolicy } from '@nats-io/jetstream';
import { CONSUMERS, STREAMS } from '@whoosh/contracts';
import { newRegistry } from '@whoosh/lifecycle/telemetry';
import { quietLog } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { DiscardedEvents } from '../src/events/discarded-events.ts';
import { runGateway } from './running-gateway.ts';

const STREAM = STREAMS.WHOOSH_EVENTS.name;

test('counts the events that a limit or a purge discards before a service reads them', async () => {
  await using on = await runGateway({ backbeat: false });
  const { jsm, js } = on.other;
  for (const { name, filters } of [CONSUMERS['composer-tasks'], CONSUMERS['council-agents']]) {
    await jsm.consumers.add(STREAM, {
      durable_name: name,
      filter_subjects: [...filters],
      ack_policy: AckPolicy.Explicit,
    });
  }
  const publish = async (noun: string, count: number) => {
    for (let at = 0; at < count; at += 1)
      await on.other.publishToStream(`whoosh.v1.event.${noun}.changed.x`, { at });
  };
  const registry = newRegistry('test');
  const discarded = new DiscardedEvents({ bus: on.other, log: quietLog(), registry });
  const counted = async () => {
    await discarded.check();
    const { values } = (await registry.getMetricsAsJSON()).find(
      ({ name }) => name === 'gateway_discarded_events_total',
    ) ?? { values: [] };
    return Object.fromEntries(values.map(({ labels, value }) => [labels['consumer'], value]));
  };

  await publish('task', 10);
  await publish('repository', 5);
  expect(await counted()).toEqual({ 'composer-tasks': 0, 'council-agents': 0 });

  const tasks = await js.consumers.get(STREAM, CONSUMERS['composer-tasks'].name);
  for await (const message of await tasks.fetch({ max_messages: 3 })) await message.ackAck();
  await jsm.streams.update(STREAM, { max_msgs: 8 });
  expect(await counted()).toEqual({ 'composer-tasks': 4, 'council-agents': 0 });

  await jsm.streams.purge(STREAM);
  expect(await counted()).toEqual({ 'composer-tasks': 7, 'council-agents': 0 });

  await publish('task', 2);
  for await (const message of await tasks.fetch({ max_messages: 2 })) await message.ackAck();
  await jsm.streams.purge(STREAM);
  expect(await counted()).toEqual({ 'composer-tasks': 7, 'council-agents': 0 });
});
