import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type CallError, deployments, type Principal, scaling } from '@whoosh/contracts';
import { compiledProgram, until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { startOrchestratorProcess } from './orchestrator-process.ts';
import { startTestGateway } from './test-gateway.ts';
import { startTestEnvironment } from './test-environment.ts';

const AGENT_HOST = pathToFileURL(
  compiledProgram(join(import.meta.dirname, '../../agent-host/src/main.ts')),
).href;
const WORKS = `await import(${JSON.stringify(AGENT_HOST)});`;
const BROKEN = `console.error('this program is broken'); process.exit(3);`;
const TIMEOUT_MS = 240_000;
const SCALE_UP = { role: 'developer', wave_size: 5, canary: true, stagger_beats: 1, min_healthy_beats: 2 };
const principal: Principal = { kind: 'user', id: 'ada', role: 'admin' };

async function open(variables: Readonly<Record<string, string>> = {}) {
  await using resources = new AsyncDisposableStack();
  const environment = resources.use(await startTestEnvironment());
  const gateway = resources.use(await startTestGateway(await environment.newBus('gateway')));
  const folder = await mkdtemp(join(tmpdir(), 'whoosh-program-'));
  resources.defer(() => rm(folder, { recursive: true, force: true }));
  const program = join(folder, 'agent.mjs');
  /** Like an image that is replaced under its name. */
  const install = (text: string) => writeFile(program, text);
  await install(WORKS);
  const orchestrator = resources.use(
    await startOrchestratorProcess(environment, gateway.url, {
      WHOOSH_AGENT: 'builtin',
      WHOOSH_AGENT_HOST_PROGRAM: program,
      ...variables,
    }),
  );
  environment.pulse.start();
  orchestrator.start();
  const bus = await environment.newBus('caller');
  await until(() => bus.call(scaling.scalingSummary, {}), { timeoutMs: 90_000 });
  const scaleUp = (request: { agents: number; wave_size?: number; stagger_beats?: number }) =>
    bus.call(scaling.scaleUp, { ...SCALE_UP, ...request }, { principal });
  const operation = (id: string) => bus.call(scaling.getScaling, { id });
  const reaches = async (id: string, isReached: (view: scaling.ScalingOperationView) => boolean) => {
    let last: scaling.ScalingOperationView | undefined;
    await until(async () => isReached((last = await operation(id))), {
      timeoutMs: 60_000,
      describe: () => JSON.stringify(last),
    });
    return await operation(id);
  };
  const ofWave = async (id: string, wave: number) => {
    const { items } = await bus.call(deployments.listDeployments, { owner_id: id, limit: 100 });
    return items.filter((one) => one.wave === wave);
  };
  return {
    resources: resources.move(),
    environment,
    orchestrator,
    bus,
    install,
    scaleUp,
    operation,
    reaches,
    ofWave,
  };
}

test(
  'a program that breaks before wave 2 of 4 stops the roll-out: wave 2 is removed, and wave 1 is untouched',
  { timeout: TIMEOUT_MS },
  async () => {
    const { resources, orchestrator, install, scaleUp, reaches, ofWave } = await open();
    await using _all = resources;
    const { id, wave_sizes: sizes } = await scaleUp({ agents: 7, wave_size: 2, stagger_beats: 20 });
    expect(sizes).toEqual([1, 2, 2, 2]);
    await reaches(id, ({ waves }) => waves[0]?.status === 'passed');
    const before = await ofWave(id, 1);
    const [first] = await orchestrator.runningAgents();
    await install(BROKEN);

    const failed = await reaches(id, ({ status }) => status !== 'running');
    expect(failed).toMatchObject({
      status: 'failed',
      waves: [{ status: 'passed' }, { status: 'rolled_back' }],
    });
    expect(failed.reason).toMatch(
      /^wave 2 of 4 was rolled back: agents: .*exited with 3: this program is broken/,
    );
    await until(async () => (await ofWave(id, 2)).every(({ status }) => status === 'removed'), {
      timeoutMs: 60_000,
    });
    expect(await ofWave(id, 2)).toHaveLength(2);
    expect(await ofWave(id, 1)).toEqual(before);
    expect(await orchestrator.runningAgents()).toEqual([first]);
  },
);

test(
  'an operation continues after the orchestrator was killed, and scale-down removes its agents',
  { timeout: TIMEOUT_MS },
  async () => {
    const { resources, environment, orchestrator, bus, scaleUp, reaches } = await open();
    await using _all = resources;
    const { id } = await scaleUp({ agents: 3, wave_size: 1 });
    await expect(scaleUp({ agents: 1 })).rejects.toMatchObject({
      code: 'conflict',
    } satisfies Partial<CallError>);
    for (const wave of [1, 2]) {
      await reaches(id, ({ waves }) => waves.length >= wave);
      await orchestrator.kill('SIGKILL');
      orchestrator.start();
      await until(() => bus.call(scaling.scalingSummary, {}), { timeoutMs: 90_000 });
    }
    const done = await reaches(id, ({ status }) => status === 'completed');
    expect(done.waves.map(({ status }) => status)).toEqual(['passed', 'passed', 'passed']);
    expect(await orchestrator.runningAgents()).toHaveLength(3);
    expect((await bus.call(scaling.scalingStatus, {})).roles).toEqual([
      { role: 'developer', agents: 3, healthy: 3, idle: 3, pool_size: 0 },
    ]);

    const request = { role: 'developer', agents: 2 };
    const once_ = { principal, idempotencyKey: 'a-key' };
    const down = await bus.call(scaling.scaleDown, request, once_);
    expect(down).toMatchObject({ direction: 'down', agents: 2, status: 'completed' });
    expect(await bus.call(scaling.scaleDown, request, once_)).toEqual(down);
    await until(async () => (await orchestrator.runningAgents()).length === 1, { timeoutMs: 60_000 });
    const rows = await environment.db
      .selectFrom('deployments')
      .select(['status', 'slot'])
      .orderBy('slot')
      .execute();
    expect(rows[0]).toEqual({ status: 'healthy', slot: 1 });
    expect(await bus.call(scaling.scalingSummary, {})).toMatchObject({
      waves: { started: 3, passed: 3, rolled_back: 0 },
      deployments: { failed_attempts: 0 },
      error_rate: 0,
    });
  },
);

test(
  'a licence server that does not respond holds a wave until an administrator decides, and one that refuses fails it',
  { timeout: TIMEOUT_MS },
  async () => {
    let status = 503;
    const server = createServer((_request, response) => void response.writeHead(status).end()).listen(
      0,
      '127.0.0.1',
    );
    await once(server, 'listening');
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const { resources, bus, scaleUp, reaches } = await open({ WHOOSH_KACHING_URL: url });
    await using _all = resources;
    resources.defer(() => void server.close());
    const { id } = await scaleUp({ agents: 2, wave_size: 1 });
    const held = await reaches(id, (view) => view.status !== 'running');
    expect(held).toMatchObject({ status: 'held', waves: [{ status: 'open' }] });
    expect(held.reason).toContain('kaching: it responded with 503');

    status = 403;
    // Only what was inconclusive is accepted.
    await bus.call(scaling.resumeScaling, { id }, { principal });
    const failed = await reaches(id, (view) => view.status !== 'running');
    expect(failed).toMatchObject({ status: 'failed', waves: [{ status: 'rolled_back' }] });
    await expect(bus.call(scaling.resumeScaling, { id }, { principal })).rejects.toMatchObject({
      code: 'failed_precondition',
    });
  },
);

test(
  'the pool keeps agents ready, and replaces those that were killed or scaled down',
  { timeout: TIMEOUT_MS },
  async () => {
    const { resources, orchestrator, bus } = await open({ WHOOSH_AGENT_POOL: 'reviewer=1' });
    await using _all = resources;
    const isReady = async () => {
      const { roles, operations } = await bus.call(scaling.scalingStatus, {});
      return operations.length === 0 && roles[0]?.idle === 1;
    };
    await until(isReady, { timeoutMs: 60_000 });
    const [first] = await orchestrator.runningAgents();
    process.kill(first?.pid ?? 0, 'SIGKILL');
    await until(
      async () => {
        const [now] = await orchestrator.runningAgents();
        return now !== undefined && now.pid !== first?.pid && (await isReady());
      },
      { timeoutMs: 60_000 },
    );
    const [second] = await orchestrator.runningAgents();
    await bus.call(scaling.scaleDown, { role: 'reviewer', agents: 1 }, { principal });
    await until(
      async () => {
        const [now] = await orchestrator.runningAgents();
        return now !== undefined && now.pid !== second?.pid && (await isReady());
      },
      { timeoutMs: 60_000 },
    );
  },
);

test('without a runtime, scaling is rejected with the reason', { timeout: TIMEOUT_MS }, async () => {
  await using environment = await startTestEnvironment();
  await using orchestrator = await startOrchestratorProcess(environment, 'http://127.0.0.1:9', {
    WHOOSH_AGENT_RUNTIME: 'none',
  });
  orchestrator.start();
  const bus = await environment.newBus('caller');
  await until(() => bus.call(deployments.listDeployments, { limit: 1 }), { timeoutMs: 90_000 });
  await expect(bus.call(scaling.scalingStatus, {})).rejects.toMatchObject({
    code: 'disabled',
    message: expect.stringContaining('WHOOSH_AGENT_RUNTIME is none') as string,
  });
});
