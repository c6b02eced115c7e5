import { TestPulse } from '@whoosh/backbeat-sdk/testing';
import { connectBus } from '@whoosh/bus';
import { backbeat } from '@whoosh/contracts';
import { newRegistry } from '@whoosh/lifecycle/telemetry';
import { quietLog, startNats, until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { startHost } from './start-host.ts';
import { TestGateway } from './test-gateway.ts';

const PATIENT = { timeoutMs: 60_000 };
/** Work does not wait for the beat. */
const NO_NATS = 'nats://127.0.0.1:1';

const HELLO = {
  title: 'Add a greeting',
  body: 'Write `docs/hello.md`:\n\n```md\n# Hello\n```\n\nThis fixes #3, thanks @dev.',
};

test('the built-in agent writes the file of the issue, and the host pushes it and submits the result', async () => {
  await using gateway = await TestGateway.start(HELLO);
  await using host = await startHost(gateway, { natsUrl: NO_NATS });
  const [result] = await until(() => gateway.results.length > 0 && gateway.results, PATIENT);
  const { branch } = gateway.task;
  expect(result).toMatchObject({
    attempt: 1,
    round: 1,
    outcome: 'done',
    agent: 'builtin',
    title: 'Add docs/hello.md',
    head: gateway.git('rev-parse', branch),
  });
  expect(gateway.read(branch, 'docs/hello.md')).toBe('# Hello\n');
  expect(gateway.git('rev-list', '--count', `main..${branch}`)).toBe('1');
  expect(gateway.git('log', '-1', '--format=%an', branch)).toBe('whoosh');
  expect(host.child.exitCode).toBeNull();
  host.child.kill('SIGTERM');
  expect(await host.exited).toEqual([0, null]);
});

test('heartbeats report the work while NATS only has the last beat of a stopped pulse', async () => {
  await using nats = await startNats();
  const registry = newRegistry('test');
  const log = quietLog();
  await using bus = await connectBus({ servers: nats.url, service: 'test', profile: 'beat', log, registry });
  await bus.ensureStreams(['BACKBEAT_BEATS']);
  new TestPulse({ connection: bus.connection, clusterId: 'c' }).beat();
  await bus.flush();
  await using gateway = await TestGateway.start(HELLO);
  await using _host = await startHost(gateway, { natsUrl: nats.url });
  const heartbeat = 'PUT /api/v1/agents/team-executor/status';
  await until(() => gateway.requests.includes(heartbeat), PATIENT);
});

test('StatusClaims report the work, and `completed` until the host is stopped', async () => {
  await using nats = await startNats();
  const registry = newRegistry('test');
  const log = quietLog();
  await using bus = await connectBus({ servers: nats.url, service: 'test', profile: 'beat', log, registry });
  await bus.ensureStreams(['BACKBEAT_BEATS', 'BACKBEAT_CLAIMS']);
  const states: string[] = [];
  let counted = 0;
  bus.connection.subscribe('backbeat.c.claim.*', {
    callback: (_, message) => {
      const claim = backbeat.StatusClaim.parse(message.json());
      expect(claim).toMatchObject({ agent_id: 'team-executor', task_id: gateway.task.task_id });
      states.push(claim.state);
      if (claim.state === 'completed' && claim.metadata?.['uncounted'] !== true) counted += 1;
    },
  });
  using pulse = new TestPulse({ connection: bus.connection, clusterId: 'c', tempoBpm: 300 });
  pulse.start();
  await using gateway = await TestGateway.start({ title: 'Improve it', body: 'Make it better.' });
  await using host = await startHost(gateway, { natsUrl: nats.url });
  const [result] = await until(() => gateway.results.length > 0 && gateway.results, PATIENT);
  expect(result).toMatchObject({ outcome: 'question', head: null });
  expect(result?.summary).toContain('Which file');
  await until(() => states.filter((state) => state === 'completed').length >= 3, PATIENT);
  host.child.kill('SIGTERM');
  expect(await host.exited).toEqual([0, null]);
  expect(new Set(states.slice(states.indexOf('completed')))).toEqual(new Set(['completed']));
  expect(counted).toBe(1);
  expect(gateway.requests.at(-1)).toBe('PUT /api/v1/agents/team-executor/status');
});
