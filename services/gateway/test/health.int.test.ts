import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { connectBus, type HealthReport } from '@whoosh/bus';
import { newRegistry } from '@whoosh/lifecycle/telemetry';
import { freePort, quietLog, startServiceProcess } from '@whoosh/testkit';
import { runGateway, token, type RunningGateway } from './running-gateway.ts';

/** A process of this service on the bus of the gateway, with its health report. */
async function reportAs(on: RunningGateway, service: string, health: Partial<HealthReport>) {
  const bus = await connectBus({
    servers: on.nats.url,
    service,
    profile: 'beat',
    log: quietLog(),
    registry: newRegistry(service),
  });
  bus.serveDiscovery({
    version: '9',
    description: 'a process with a database',
    health: async () => Promise.resolve({ status: 'ok', dependencies: { database: 'ok' }, ...health }),
  });
  await bus.flush();
  return bus;
}

test('is not ready and names the services when none answers', async () => {
  await using alone = await runGateway();
  const ready = await alone.fetch('/health/ready');
  expect([ready.status, ready.body]).toEqual([
    503,
    {
      status: 'not_ready',
      database: 'unknown',
      failing: Object.fromEntries(
        ['monitor', 'council', 'composer', 'orchestrator'].map((name) => [name, 'does not answer']),
      ),
    },
  ]);
});

test('is read from the reports of the processes, with every problem by name', async () => {
  await using on = await runGateway();
  await using services = new AsyncDisposableStack();
  for (const service of ['council', 'composer', 'orchestrator']) {
    services.use(await reportAs(on, service, {}));
  }
  services.use(
    await reportAs(on, 'monitor', {
      dependencies: { database: 'ok', gitea: 'connect ECONNREFUSED' },
      details: {
        database: { max_conns: 10, acquired_conns: 2, idle_conns: 3, server_max_conns: 100 },
        endpoint: 'http://gitea.example.com',
        repositories: [{ name: 'acme/orders', error: 'HTTP 404' }],
      },
    }),
  );
  const ready = await on.fetch('/health/ready');
  expect([ready.status, ready.body]).toEqual([200, { status: 'ready', database: 'connected' }]);
  const { body } = await on.fetch('/admin/health/details', { token: await token('admin') });
  expect(body).toMatchObject({
    service: 'whoosh',
    version: '1.2.3',
    timestamp: expect.any(Number),
    status: 'degraded',
    components: {
      database: {
        status: 'healthy',
        type: 'postgresql',
        statistics: { max_conns: 10, acquired_conns: 2, idle_conns: 3, server_max_conns: 100 },
      },
      gitea: { status: 'unhealthy', endpoint: 'http://gitea.example.com', note: 'connect ECONNREFUSED' },
      backbeat: { status: 'unhealthy', connected: false, current_tempo: null },
      docker_swarm: { status: 'unknown' },
    },
    missing_services: ['pulse', 'reverb'],
  });
  expect(body.problems.map(({ kind, name }: { kind: string; name: string }) => `${kind} ${name}`)).toEqual([
    'service pulse',
    'service reverb',
    'dependency gitea',
    'repository acme/orders',
  ]);
});

test('the details name the proxy of agents once it is stopped, and how WHOOSH was started', async () => {
  const port = await freePort();
  await using proxy = await startServiceProcess(
    fileURLToPath(new URL('../../egress/src/main.ts', import.meta.url)),
    {
      WHOOSH_EGRESS_PORT: String(await freePort()),
      WHOOSH_ADMIN_PORT: String(port),
      LOG_LEVEL: 'error',
    },
  );
  await using on = await runGateway({
    installation: { egress: { address: `localhost:${port}` }, startedBy: 'compose' },
  });
  const details = async () => (await on.fetch('/admin/health/details', { token: await token('admin') })).body;
  expect((await details()).missing_services).not.toContain('localhost');
  await proxy[Symbol.asyncDispose]();
  expect(await details()).toMatchObject({
    started_by: 'compose',
    missing_services: expect.arrayContaining(['localhost']),
    problems: expect.arrayContaining([
      expect.objectContaining({
        name: 'localhost',
        error: expect.stringContaining('The proxy does not answer'),
      }),
    ]),
  });
});
