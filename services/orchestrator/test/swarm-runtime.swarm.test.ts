import { newId } from '@whoosh/lifecycle';
import { newRegistry } from '@whoosh/lifecycle/telemetry';
import { until } from '@whoosh/testkit';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { DockerClient } from '../src/docker/docker-client.ts';
import { DockerMetrics } from '../src/docker/docker-metrics.ts';
import { AgentSecrets } from '../src/runtime/swarm/agent-secrets.ts';
import { type SwarmRuntime } from '../src/runtime/swarm/swarm-runtime.ts';
import { newSpec, SLOW, testRuntimeContract, untilRunning } from './runtime-contract.ts';
import { AGENT_IMAGE, startTestSwarm, type TestSwarm } from './test-swarm.ts';

let swarm: TestSwarm;
beforeAll(async () => {
  swarm = await startTestSwarm();
});
afterEach(async () => {
  const runtime = swarm.open();
  await Promise.all((await runtime.list()).map(({ ref }) => runtime.remove(ref)));
});
afterAll(() => swarm[Symbol.asyncDispose]());

describe('every runtime, with Docker Swarm', () => {
  testRuntimeContract(
    {
      open: () => Promise.resolve(swarm.open()),
      kill: async (ref) => {
        for (const { id } of await swarm.containers(ref)) {
          await swarm.docker.request((engine) => engine.getContainer(id).kill());
        }
      },
      isAlive: async (ref) => (await swarm.containers(ref)).some(({ isRunning }) => isRunning),
    },
    AGENT_IMAGE,
  );
});

interface Container {
  readonly Config: { readonly Env: readonly string[]; readonly User: string };
  readonly HostConfig: {
    readonly ReadonlyRootfs: boolean;
    readonly CapDrop: readonly string[];
    readonly Memory: number;
    readonly NanoCpus: number;
    readonly PidsLimit: number;
  };
  readonly Mounts: readonly { readonly Type: string; readonly Name?: string; readonly Destination: string }[];
}

async function inspect(ref: string): Promise<Container> {
  const [container] = await swarm.containers(ref);
  const engine = swarm.docker;
  return (await engine.request((one) =>
    one.getContainer(container?.id ?? '').inspect(),
  )) as unknown as Container;
}

/** Runs a program in the container of an agent, and returns what it prints. */
async function run(ref: string, script: string): Promise<string> {
  const [container] = await swarm.containers(ref);
  const options = { Cmd: ['sh', '-c', script], AttachStdout: true, AttachStderr: true, Tty: true };
  const exec = await swarm.docker.request((one) => one.getContainer(container?.id ?? '').exec(options));
  const stream = await swarm.docker.request(() => exec.start({ Tty: true }));
  const chunks: Buffer[] = [];
  for await (const chunk of stream as AsyncIterable<Buffer>) chunks.push(chunk);
  return Buffer.concat(chunks).toString().trim();
}

async function secretNames(): Promise<string[]> {
  const filters = { label: [`whoosh.installation=${swarm.installation}`] };
  const secrets = (await swarm.docker.request((engine) => engine.listSecrets({ filters }))) as {
    Spec: { Name: string };
  }[];
  return secrets.map(({ Spec: { Name: name } }) => name).toSorted();
}

test('an agent has few rights, gets its secrets as files, and leaves nothing', async () => {
  const runtime = swarm.open();
  const spec = newSpec({ image: AGENT_IMAGE });
  await runtime.deploy(spec);
  const ref = await untilRunning(runtime, spec);
  const { Config: config, HostConfig: host, Mounts: mounts } = await inspect(ref);
  expect(host).toMatchObject({ ReadonlyRootfs: true, Memory: 2 ** 30, NanoCpus: 1e9, PidsLimit: 512 });
  expect(config.Env.join()).not.toContain(spec.joinToken);
  expect(await secretNames()).toEqual([`${ref}-key`, `${ref}-token`]);
  expect(await run(ref, 'id -u; cat /run/secrets/agent_token; ls -l /run/secrets/agent_token')).toMatch(
    /^1000\s+a-join-token-r--------/,
  );
  expect(await run(ref, 'grep -E "CapEff|CapBnd" /proc/1/status')).toMatch(
    /CapBnd:\s+0+\s+.*|CapEff:\s+0+\b/,
  );
  expect(await run(ref, 'for folder in /work /tmp /app; do cd $folder && touch a && echo ok; done')).toMatch(
    /^ok\s+ok\s+touch: .*Read-only file system$/,
  );
  const volume = mounts.find(({ Destination: target }) => target === '/work')?.Name ?? '';
  const volumeExists = async () =>
    (await swarm.docker.requestIfExists((engine) => engine.getVolume(volume).inspect())) !== undefined;
  expect(await volumeExists()).toBe(true);
  await runtime.remove(ref);
  expect(await secretNames()).toEqual([]);
  await until(async () => !(await volumeExists()), SLOW);
});

test('an agent gets a text with the marks of Docker templates as it is', async () => {
  const text = '{{{ .Values.image }} ${{ secrets.TOKEN }} {{.Node.ID}} {{';
  const { environment } = newSpec();
  const spec = newSpec({ image: AGENT_IMAGE, environment: { ...environment, CHORUS_TASK_DESC: text } });
  const runtime = swarm.open();
  await runtime.deploy(spec);
  expect(await run(await untilRunning(runtime, spec), 'printenv CHORUS_TASK_DESC')).toBe(text);
});

test.each([
  ['its image is missing', { image: 'whoosh-missing:1' }, {}, 'ended', /No such image/i],
  [
    'no node has enough free resources',
    {},
    {
      resources: {
        cpus: 1,
        memoryBytes: 2 ** 30,
        pidsMax: 9,
        reservedCpus: 900,
        reservedMemoryBytes: 2 ** 23,
      },
    },
    'starting',
    /insufficient resources/,
  ],
  ['no node fits', {}, { constraints: ['node.labels.none==true'] }, 'starting', /no suitable node/],
] as const)('reports that %s', async (_what, spec, options, state, reason) => {
  const registry = newRegistry('test');
  const runtime = swarm.open({ ...options, metrics: new DockerMetrics(registry) });
  await runtime.deploy(newSpec({ image: AGENT_IMAGE, ...spec }));
  const find = async () => (await runtime.list())[0];
  await until(async () => (await find())?.reason !== undefined, SLOW);
  expect(await find()).toMatchObject({ state, reason: expect.stringMatching(reason) as string });
  expect(await registry.metrics()).toMatch(/whoosh_swarm_problems\{.*problem="\w+".*\} 1/);
});

test('reports an agent that Docker does not schedule, because its network has no free address', async () => {
  const name = `full-${swarm.network}`;
  // It has an address for one agent.
  const config = { Driver: 'default', Config: [{ Subnet: '10.254.254.0/30' }] };
  const options = { Name: name, Driver: 'overlay', IPAM: config };
  await swarm.docker.request((engine) => engine.createNetwork(options));
  await using resources = new AsyncDisposableStack();
  const remove = () => swarm.docker.request((engine) => engine.getNetwork(name).remove());
  // Docker rejects it until the last agent is gone.
  resources.defer(() => until(() => remove().then(() => true), SLOW).then(() => undefined));
  const runtime = swarm.open({ network: name });
  resources.defer(async () => {
    for (const { ref } of await runtime.list()) await runtime.remove(ref);
  });
  for (const spec of [newSpec({ image: AGENT_IMAGE }), newSpec({ image: AGENT_IMAGE })]) {
    await runtime.deploy(spec);
  }
  await until(
    async () => (await runtime.list()).some(({ reason }) => reason?.includes('free address')),
    SLOW,
  );
});

test('deletes a secret that a crash has left', async () => {
  const labels = { 'whoosh.managed': 'true', 'whoosh.installation': swarm.installation };
  const secret = { Name: `left-${swarm.installation}`, Labels: labels, Data: 'dG9rZW4=' };
  await swarm.docker.request((engine) => engine.createSecret(secret));
  const secrets = new AgentSecrets(new DockerClient(swarm.proxyUrl), labels);
  await secrets.clean(new Set(), Date.now());
  expect(await secretNames()).toEqual([secret.Name]);
  await secrets.clean(new Set(), Date.now() + 61_000);
  expect(await secretNames()).toEqual([]);
});

test('names the missing network, and stores no secret', async () => {
  await expect(swarm.open({ network: 'nowhere' }).deploy(newSpec())).rejects.toThrow(
    /network nowhere does not exist/,
  );
  expect(await secretNames()).toEqual([]);
});

test('an installation sees no agents of another one in the same swarm', async () => {
  const other = swarm.open({ installation: newId() });
  const spec = newSpec({ image: AGENT_IMAGE });
  await other.deploy(spec);
  expect(await swarm.open().list()).toEqual([]);
  const [agent] = await other.list();
  await other.remove(agent?.ref ?? '');
});

test('without an engine, each request says so', async () => {
  const runtime: SwarmRuntime = swarm.open({ docker: new DockerClient('tcp://127.0.0.1:9') });
  expect(await runtime.unavailable()).toBe('no Docker Engine answers at tcp://127.0.0.1:9');
  await expect(runtime.list()).rejects.toThrow('no Docker Engine answers');
  expect(await runtime.logs('agent', 10)).toEqual([]);
});
