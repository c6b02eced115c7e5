import { connect } from '@whoosh/backbeat-sdk';
import { TestPulse } from '@whoosh/backbeat-sdk/testing';
import { AdvisoryLock } from '@whoosh/db';
import { backbeat, councils } from '@whoosh/contracts';
import { cloudEventOf, councilView } from '@whoosh/contracts/testing';
import { newId, supervise, systemClock } from '@whoosh/lifecycle';
import { Secret } from '@whoosh/lifecycle/config';
import { quietLog, until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { OwnClaims } from '../src/own-claims/own-claims.ts';
import { startAgentsOnNats } from './agents-on-nats.ts';
import { CLUSTER, startTestEnvironment, type TestEnvironment } from './test-environment.ts';

/** The claims of one replica. */
async function startReplica(environment: TestEnvironment, name: string) {
  const resources = new AsyncDisposableStack();
  const bus = await environment.newBus(name);
  const log = quietLog();
  const self = resources.use(await connect({ bus, clusterId: CLUSTER, agentId: 'whoosh' }));
  const lock = resources.use(
    new AdvisoryLock({ url: new Secret(environment.databaseUrl), name: 'claims of whoosh' }),
  );
  const claims = new OwnClaims({ bus, self, log, clock: systemClock, hasLock: () => lock.tryAcquire() });
  resources.use(supervise('own claims', (signal) => claims.run(signal), { log }));
  return resources;
}

test('WHOOSH reports what it does in each beat, and another replica continues', async () => {
  await using environment = await startTestEnvironment();
  const received: backbeat.StatusClaim[] = [];
  environment.bus.connection.subscribe(backbeat.claims.subject.at({ cluster: CLUSTER, agent: 'whoosh' }), {
    callback: (_failure, message) => void received.push(backbeat.StatusClaim.parse(message.json())),
  });
  await environment.bus.flush();
  const first = await startReplica(environment, 'one');
  await using _second = await startReplica(environment, 'two');
  environment.pulse.start();
  await until(() => received.some(({ state }) => state === 'idle'), { describe: 'an idle claim' });

  const council = councilView({ id: newId(), status: 'forming', project_name: 'acme/rocket' });
  await environment.publishEvent(councils.councilForming, council);
  const id = `round:${council.id}`;
  const latest = () => received.findLast(({ task_id: task }) => task === id);
  await until(() => latest()?.state === 'planning', { describe: 'the council is reported' });
  expect(latest()).toMatchObject({
    metadata: { phase: 'started' },
    notes: 'council of acme/rocket: forming',
  });

  const beatsOfCouncil = () =>
    received.filter(({ task_id: task }) => task === id).map(({ beat_index: beat }) => beat);
  await until(() => new Set(beatsOfCouncil()).size >= 5, { describe: 'five beats with the council' });

  await first.disposeAsync();
  await environment.publishEvent(councils.councilCompleted, { ...council, status: 'completed', revision: 2 });
  await until(() => latest()?.state === 'completed', { describe: 'the other replica reports the end' });
  // Both replicas follow the events, but only one sends claims.
  const sent = received.map(({ beat_index: beat, task_id: task }) => `${beat} ${task}`);
  expect(new Set(sent).size).toBe(sent.length);
  expect(received.filter(({ task_id: task, state }) => task === id && state === 'completed')).toHaveLength(1);
});

test('the user of the orchestrator may read the events and send the claims', async () => {
  await using nats = await startAgentsOnNats();
  await using setup = await nats.connectService('setup');
  await setup.ensureStreams(['WHOOSH_EVENTS']);
  await using pulseBus = await nats.connectService('pulse');
  await using gateway = await nats.connectService('gateway');
  await using council = await nats.connectService('council');
  const received: backbeat.StatusClaim[] = [];
  gateway.connection.subscribe(backbeat.claims.subject.at({ cluster: CLUSTER, agent: 'whoosh' }), {
    callback: (_failure, message) => void received.push(backbeat.StatusClaim.parse(message.json())),
  });
  await gateway.flush();
  const bus = nats.orchestrator;
  await using self = await connect({ bus, clusterId: CLUSTER, agentId: 'whoosh' });
  const log = quietLog();
  const claims = new OwnClaims({ bus, self, log, clock: systemClock, hasLock: () => Promise.resolve(true) });
  await using _loop = supervise('own claims', (signal) => claims.run(signal), { log });
  using pulse = new TestPulse({ connection: pulseBus.connection, clusterId: CLUSTER, tempoBpm: 300 });
  pulse.start();
  const view = councilView({ id: newId(), status: 'forming' });
  const data = { ...view, change: { from: null, to: 'forming', reason: 'test', by: 'test' } };
  const event = cloudEventOf(councils.councilForming, {
    id: newId(),
    subject: view.id,
    revision: 1,
    data,
    time: new Date().toISOString(),
  });
  await council.publishToStream(councils.councilForming.subject.at({ id: view.id }), event, { id: event.id });
  await until(() => received.some(({ task_id: task }) => task === `round:${view.id}`), {
    describe: 'the claim about the council',
  });
});
