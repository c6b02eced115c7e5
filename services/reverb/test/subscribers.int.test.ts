/** What the login of `whoosh subscribe` can and cannot do on a real nats-server. */
import { AckPolicy, jetstream, jetstreamManager } from '@nats-io/jetstream';
import { type Bus, connectBus, ensureReportsCopy } from '@whoosh/bus';
import { natsUserConfig, natsUsers, passwordVariable, SUBSCRIBERS } from '@whoosh/contracts';
import { newRegistry } from '@whoosh/lifecycle/telemetry';
import { quietLog, refusedSubjects, startNatsCluster, until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { serveSubscriberConsumers } from '../src/subscriber-consumers.ts';

const STREAM = 'BACKBEAT_REPORTS';
const STORED = 'backbeat.*.report.store.*';
const PASSWORD = 'of-the-test';
const CONFIG = [
  'NATS_AGENT_ISSUER: ABJHLOVMPA4CI6R5KLNGOB4GSLNIY7IOUPAJC4YFNDLQVIOBYQGUWVLA',
  ...[...natsUsers(), { name: SUBSCRIBERS.user }].map(
    ({ name }) => `${passwordVariable(name)}: "${PASSWORD}"`,
  ),
  natsUserConfig({ hasSubscriber: true }),
].join('\n');
const WAIT = { timeoutMs: 60_000 };
const durable = (name: string) => ({
  durable_name: name,
  ack_policy: AckPolicy.Explicit,
  filter_subject: STORED,
});

async function start(size = 1) {
  await using opened = new AsyncDisposableStack();
  const { urls, servers } = opened.use(await startNatsCluster({ size, config: CONFIG }));
  const busOf = async (user: string, at = urls, owner = opened) => {
    const own = { service: user, auth: { user, password: PASSWORD }, registry: newRegistry(user) };
    return owner.use(await connectBus({ ...own, servers: at, profile: 'service', log: quietLog() }));
  };
  const [setup, reverb, pulse] = [await busOf('setup'), await busOf('reverb'), await busOf('pulse')];
  const setUp = async () => {
    await setup.ensureStreams([STREAM, 'BACKBEAT_BEATS']);
    await ensureReportsCopy(setup.jsm);
  };
  await setUp();
  opened.use(serveSubscriberConsumers(reverb));
  await reverb.flush();
  const resources = opened.move();
  return {
    servers,
    setup,
    reverb,
    pulse,
    setUp,
    report: (window: string) =>
      until(() => reverb.js.publish(`backbeat.c.report.store.${window}`, window), WAIT),
    subscriber: async (at = 0) => (await busOf(SUBSCRIBERS.user, [urls[at]!], resources)).connection,
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}

/** Reads and acknowledges the next report, as a program does after its start. */
async function next(connection: Bus['connection']): Promise<string> {
  const message = await until(async () => {
    await (await jetstreamManager(connection)).consumers.add(STREAM, durable('mine'));
    return await (await jetstream(connection).consumers.get(STREAM, 'mine')).next({ expires: 2_000 });
  }, WAIT);
  await message.ackAck();
  return message.string();
}

test('a durable consumer continues after a restart of the subscriber, of NATS and of the job setup', async () => {
  await using on = await start();
  await on.report('w1');
  const first = await on.subscriber();
  expect(await next(first)).toBe('w1');
  await first.close();
  await on.report('w2');
  await on.servers[0]!.restart();
  await until(() => on.setup.isConnected() && on.reverb.isConnected());
  await on.setUp();
  await on.report('w3');
  const second = await on.subscriber();
  expect([await next(second), await next(second)]).toEqual(['w2', 'w3']);

  await on.setup.jsm.streams.delete(STREAM);
  await on.setUp();
  await on.report('after-the-loss');
  expect(await next(second)).toBe('after-the-loss');
});

test('in a cluster, it continues at each server, also when one has stopped', async () => {
  await using on = await start(3);
  for (const at of [0, 1, 2]) {
    await on.report(`w${at}`);
    expect(await next(await on.subscriber(at))).toBe(`w${at}`);
  }
  await on.report('w3');
  await on.servers[0]!.kill('SIGTERM');
  expect(await next(await on.subscriber(1))).toBe('w3');
});

test('a subscriber hears beats and reports, and can use no other subject of the services', async () => {
  await using on = await start();
  const subscriber = await on.subscriber();
  const heard = new Set<string>();
  for (const subject of ['backbeat.*.beat', 'backbeat.c.report'])
    subscriber.subscribe(subject, { callback: (_, message) => void heard.add(message.string()) });
  await subscriber.flush();
  await on.pulse.js.publish('backbeat.c.beat', 'beat');
  await on.report('w1');
  await until(() => heard.has('beat') && heard.has('w1'));
  expect((await subscriber.request('$JS.API.DIRECT.GET.BACKBEAT_BEATS.backbeat.c.beat')).string()).toBe(
    'beat',
  );

  const patterns = natsUsers().flatMap(({ publish, subscribe }) => [...publish, ...subscribe]);
  const changes = [STREAM, SUBSCRIBERS.copy].flatMap((name) =>
    ['PURGE', 'DELETE', 'UPDATE'].map((verb) => `$JS.API.STREAM.${verb}.${name}`),
  );
  const subjects = [...new Set([...patterns, ...changes].map((subject) => subject.replaceAll(/[*>]/g, 'x')))];
  const allowed = async (kind: 'publish' | 'subscribe') => {
    const refused = await refusedSubjects(subscriber, kind, subjects);
    return subjects.filter((subject) => !refused.includes(subject)).toSorted();
  };
  expect(await allowed('subscribe')).toEqual(['backbeat.x.beat', 'backbeat.x.report']);
  expect(
    (await allowed('publish')).filter((subject) => !/^\$JS\.API\.CONSUMER\..*_REPORTS/.test(subject)),
  ).toEqual(['$JS.API.DIRECT.GET.BACKBEAT_BEATS.backbeat.x.beat', '$JS.API.INFO']);
});

test('neither a name, a reply subject nor a delivery subject reaches the streams and consumers of the services', async () => {
  await using on = await start();
  await on.report('w1');
  await on.reverb.jsm.consumers.add(STREAM, durable('ours'));
  const subscriber = await on.subscriber();
  const { consumers } = await jetstreamManager(subscriber);
  await expect(consumers.delete(STREAM, 'ours')).rejects.toThrow('consumer not found');
  for (const [at, reply] of [
    'backbeat.c.beat',
    'backbeat.c.report.store.forged',
    `$JS.API.STREAM.DELETE.${STREAM}`,
    `$JS.API.STREAM.DELETE.${SUBSCRIBERS.copy}`,
    `$JS.API.CONSUMER.DELETE.${STREAM}.ours`,
  ].entries()) {
    const config = durable(at === 0 ? 'ours' : `other-${at}`);
    await expect(consumers.add(STREAM, { ...config, deliver_subject: reply })).rejects.toThrow('only pull');
    const { name } = await consumers.add(STREAM, config);
    // The first is answered with a report, and the second with an empty message.
    for (const body of ['1', '{'])
      subscriber.publish(`$JS.API.CONSUMER.MSG.NEXT.${STREAM}.${name}`, body, { reply });
  }
  expect(await next(subscriber)).toBe('w1');
  const stored = async (name: string) => (await on.setup.jsm.streams.info(name)).state.messages;
  expect(await Promise.all([STREAM, SUBSCRIBERS.copy, 'BACKBEAT_BEATS'].map(stored))).toEqual([1, 1, 0]);
  expect(await on.reverb.jsm.consumers.info(STREAM, 'ours')).toMatchObject({ num_pending: 1 });
});

test('the consumers are limited whatever their settings are, and a wrong request gets its reason', async () => {
  await using on = await start();
  const subscriber = await on.subscriber();
  const { consumers } = await jetstreamManager(subscriber);
  const create = async (body: string) =>
    (await subscriber.request(`$JS.API.CONSUMER.CREATE.${STREAM}`, body, { timeout: 10_000 })).string();
  expect(await create('{')).toContain('SyntaxError');
  expect(await create('{"config":{"name":"a.b"}}')).toContain('config.name');
  expect(await create('{"config":{"filter_subject":"backbeat.c.report"}}')).toContain(STORED);
  for (let at = 0; at < SUBSCRIBERS.consumersMax; at += 1) await consumers.add(STREAM, durable(`c${at}`));
  for (const config of [{}, durable('more'), { sourcing: true }, { direct: true }])
    expect(await create(JSON.stringify({ config }))).toContain('maximum consumers limit reached');
  expect(await consumers.list(STREAM).next()).toHaveLength(SUBSCRIBERS.consumersMax);
  await consumers.delete(STREAM, 'c0');
  expect(await consumers.add(STREAM, durable('more'))).toMatchObject({ name: 'more' });
});
