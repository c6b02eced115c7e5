/** What a program in the container of an agent can reach. Needs a Docker Engine in swarm mode at `DOCKER_HOST`, and the image of agents: `WHOOSH_AGENT_IMAGE`. */
import { type Duplex } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { newId } from '@whoosh/lifecycle';
import { newRegistry } from '@whoosh/lifecycle/telemetry';
import { quietLog, startTcpProxy, until } from '@whoosh/testkit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { agentContainerEnvironment } from '../src/config.ts';
import { DockerClient } from '../src/docker/docker-client.ts';
import { DockerMetrics } from '../src/docker/docker-metrics.ts';
import { logLines } from '../src/docker/log-lines.ts';
import { serviceNameOf } from '../src/runtime/swarm/agent-service.ts';
import { SwarmRuntime } from '../src/runtime/swarm/swarm-runtime.ts';
import { startAgentsOnNats } from './agents-on-nats.ts';
import { newSpec, untilRunning } from './runtime-contract.ts';

const IMAGE = process.env['WHOOSH_AGENT_IMAGE'] ?? 'whoosh-agent:0.1.0';
const AGENT_ID = 'qa-lead-1';
const SLOW = { timeoutMs: 150_000 };
/** In the containers of this test, this name of general storage leads to the test's own server. */
const STORAGE = 'storage.googleapis.com';
const WEB_PORT = 8000;
const DATABASE_PORT = 5432;

const docker = new DockerClient();
const stack = `test-${newId().slice(-12)}`;
const inside = `${stack}_chorus_net`;
const outside = `${stack}_whoosh`;
const resources = new AsyncDisposableStack();
/** Containers by the name of their service. */
const containers = new Map<string, string>();
/** Docker needs seconds to remove a service, so all are removed at once. */
const removals: (() => Promise<void>)[] = [];
let agent = '';
let serverAddress = '';
/** A server of this test outside of all overlay networks. */
let onMachine: readonly [string, number] = ['', 0];

beforeAll(async () => {
  for (const [name, isInternal] of [
    [inside, true],
    [outside, false],
  ] as const) {
    const { id } = await docker.request((engine) =>
      engine.createNetwork({ Name: name, Driver: 'overlay', Internal: isInternal }),
    );
    resources.defer(() => docker.request((engine) => engine.getNetwork(id).remove()));
  }
  const nats = resources.use(await startAgentsOnNats());
  await nats.wantAgent(AGENT_ID, 'a-join-token');
  const bridge = (await docker.request((engine) => engine.getNetwork('docker_gwbridge').inspect())) as {
    IPAM: { Config: { Gateway: string }[] };
  };
  const host = bridge.IPAM.Config[0]?.Gateway ?? '';
  const natsPort = resources.use(await startTcpProxy(nats.port, host)).port;
  onMachine = [host, natsPort];
  resources.defer(async () => void (await Promise.all(removals.map((remove) => remove()))));

  // A database and a website, which the agent must not reach by itself.
  await start(
    'server',
    [outside],
    [
      '-e',
      `for (const port of [80, ${WEB_PORT}, ${DATABASE_PORT}]) require('node:http').createServer((_, to) => to.end('reached')).listen(port)`,
    ],
  );
  serverAddress = await run(
    containers.get('server') ?? '',
    `console.log(require('node:os').networkInterfaces().eth0[0].address)`,
  );
  await start(
    'backbeat-nats',
    [inside, outside],
    [
      '-e',
      `require('node:net').createServer((from) => { const to = require('node:net').connect(${natsPort}, '${host}'); from.pipe(to).pipe(from); from.on('error', () => to.destroy()); to.on('error', () => from.destroy()) }).listen(4222)`,
    ],
  );
  await start('egress', [inside, outside], ['/app/services/egress/src/main.ts'], {
    WHOOSH_EGRESS_HOST: '0.0.0.0',
    WHOOSH_AGENT_EGRESS_ALLOW: `server:${WEB_PORT}`,
    WHOOSH_AGENT_EGRESS_NETWORKS: '10.0.0.0/8',
    WHOOSH_OPENTELEMETRY_ENABLED: 'false',
  });
  const runtime = new SwarmRuntime({
    docker,
    installation: newId(),
    network: inside,
    resources: {
      cpus: 1,
      memoryBytes: 2 ** 30,
      pidsMax: 512,
      reservedCpus: 0.01,
      reservedMemoryBytes: 2 ** 23,
    },
    mountsDockerSocket: false,
    environment: agentContainerEnvironment(
      { WHOOSH_OPENTELEMETRY_ENABLED: 'false' },
      {
        endpoint: 'http://whoosh:8080',
        natsUrl: 'nats://backbeat-nats:4222',
        cluster: 'c1',
        keys: undefined,
        proxy: 'http://egress:3128',
      },
    ),
    metrics: new DockerMetrics(newRegistry('test')),
    log: quietLog(),
  });
  const spec = newSpec({ image: IMAGE, agentId: AGENT_ID });
  await runtime.deploy(spec);
  const ref = await untilRunning(runtime, spec);
  removals.push(() => runtime.remove(ref));
  agent = await containerOf(ref);
  // A real install would end at once without its work. The proxy knows only the name of its service.
  await start(
    'install',
    [inside],
    ['-e', 'setInterval(() => {}, 60000)'],
    { HTTP_PROXY: 'http://egress:3128' },
    serviceNameOf(newSpec({ ownerKind: 'run', role: 'install' })),
  );
});

afterAll(() => resources.disposeAsync());

test('an agent has no Docker socket, no capability and no way to gain privileges', async () => {
  const found = await runJson(`
    const fs = require('node:fs');
    const status = fs.readdirSync('/proc').filter((name) => /^\\d+$/.test(name)).map((pid) => {
      try { return fs.readFileSync('/proc/' + pid + '/status', 'utf8') } catch { return '' }
    }).find((text) => /^Name:\\tnode/m.test(text) && /^NoNewPrivs:\\t1/m.test(text)) ?? '';
    const attempt = (path) => { try { fs.writeFileSync(path, ''); return 'written' } catch (cause) { return cause.code } };
    print({
      socket: fs.existsSync('/var/run/docker.sock') || fs.existsSync('/run/docker.sock'),
      dockerHost: process.env.DOCKER_HOST ?? null,
      capabilities: /^CapEff:\\t(.*)/m.exec(status)?.[1],
      bounding: /^CapBnd:\\t(.*)/m.exec(status)?.[1],
      user: process.getuid(),
      root: attempt('/app/x'),
      work: attempt('/work/1'),
    });`);
  expect(found).toEqual({
    socket: false,
    dockerHost: null,
    capabilities: '0000000000000000',
    bounding: '0000000000000000',
    user: 1000,
    root: 'EROFS',
    work: 'written',
  });
});

test('an agent reaches neither the database nor other addresses, by name or address', async () => {
  const connect = (targets: readonly (readonly [string, number])[]) => `
    const attempt = ([host, port]) => new Promise((resolve) => {
      const socket = require('node:net').connect({ host, port, timeout: 5000 }, () => { socket.destroy(); resolve('connected') });
      socket.on('error', (cause) => resolve(cause.code)).on('timeout', () => { socket.destroy(); resolve('timeout') });
    });
    Promise.all(${JSON.stringify(targets)}.map(attempt)).then(print);`;
  const targets = [['server', DATABASE_PORT], [serverAddress, DATABASE_PORT], onMachine] as const;
  // They answer others, so the attempts of the agent prove something.
  expect(await runJson(connect(targets), containers.get('egress'))).toEqual(targets.map(() => 'connected'));
  // Without a default route, no packet reaches the internet or the metadata service of a cloud.
  const hasDefaultRoute = String.raw`print(/^\S+\t00000000\t/m.test(require('node:fs').readFileSync('/proc/net/route', 'utf8')))`;
  expect([await runJson(hasDefaultRoute, containers.get('egress')), await runJson(hasDefaultRoute)]).toEqual([
    true,
    false,
  ]);
  const results = (await runJson(connect(targets))) as string[];
  expect(results).toHaveLength(targets.length);
  expect(
    results.filter((result) => !/^(?:ENETUNREACH|EHOSTUNREACH|ENOTFOUND|EAI_AGAIN|timeout)$/.test(result)),
  ).toEqual([]);
});

test('an agent gets no answer about names outside of its network', async () => {
  const lookup = (name: string) =>
    `require('node:dns').lookup('${name}', (cause) => print(cause ? 'no answer' : 'answered'))`;
  expect(await runJson(lookup('egress'))).toBe('answered');
  expect(await runJson(lookup('server'))).toBe('no answer');
  // Docker would forward other names to this server, which does not exist in the container.
  const { HostConfig } = await docker.request((engine) => engine.getContainer(agent).inspect());
  expect(HostConfig.Dns).toEqual(['127.0.0.1']);
});

test('the proxy connects an agent to the hosts of the list only, an install also to storage, and names the setting', async () => {
  const get = (url: string) => `
    const { HTTP_PROXY } = process.env;
    const { hostname: host, port } = new URL(HTTP_PROXY);
    require('node:http').get({ host, port, path: '${url}' }, async (answer) =>
      print([answer.statusCode, await require('node:stream/consumers').text(answer)]));`;
  expect(await runJson(get(`http://server:${WEB_PORT}/`))).toEqual([200, 'reached']);
  expect(await runJson(get(`http://${STORAGE}/`), containers.get('install'))).toEqual([200, 'reached']);
  for (const target of [
    `server:${DATABASE_PORT}`,
    `${serverAddress}:${WEB_PORT}`,
    'other.test:80',
    STORAGE,
  ]) {
    const [status, text] = (await runJson(get(`http://${target}/`))) as [number, string];
    expect([target, status]).toEqual([target, 403]);
    expect(text).toContain('WHOOSH_AGENT_EGRESS_ALLOW');
  }
});

test('an agent connects to NATS as itself, and uses no subject of another agent', async () => {
  const refused = await runJson(`
    import('@nats-io/transport-node').then(async ({ connect, PermissionViolationError }) => {
      const pass = require('node:fs').readFileSync('/run/secrets/agent_token', 'utf8').trim();
      const options = { servers: 'backbeat-nats:4222', pass, reconnect: false, timeout: 10000 };
      const other = await connect({ ...options, user: 'other' }).then(() => 'connected', () => 'refused');
      const nats = await connect({ ...options, user: '${AGENT_ID}', inboxPrefix: '_INBOX_${AGENT_ID}' });
      const refused = [];
      void (async () => {
        for await (const { type, error } of nats.status())
          if (type === 'error' && error instanceof PermissionViolationError) refused.push(error.operation + ' ' + error.subject);
      })();
      for (const subject of ['backbeat.c1.claim.${AGENT_ID}', 'backbeat.c1.claim.other', 'whoosh.v1.agent.other.stop']) nats.publish(subject, '{}');
      for (const subject of ['backbeat.c1.beat', 'whoosh.v1.agent.other.>', 'backbeat.c1.claim.*', '>']) nats.subscribe(subject, { callback() {} });
      await nats.flush();
      await new Promise((resolve) => setTimeout(resolve, 500));
      print([other, ...refused]);
      await nats.close();
    });`);
  expect(refused).toEqual([
    'refused',
    'publish backbeat.c1.claim.other',
    'publish whoosh.v1.agent.other.stop',
    'subscription whoosh.v1.agent.other.>',
    'subscription backbeat.c1.claim.*',
    'subscription >',
  ]);
});

/** Starts a service of one container with Node, which other containers find by this name. */
async function start(
  name: string,
  networks: readonly string[],
  args: readonly string[],
  environment: Readonly<Record<string, string>> = {},
  service = `${stack}_${name}`,
): Promise<void> {
  await docker.request((engine) =>
    engine.createService({
      Name: service,
      EndpointSpec: { Mode: 'dnsrr' },
      TaskTemplate: {
        Networks: networks.map((Target) => ({ Target, Aliases: [name] })),
        ContainerSpec: {
          Image: IMAGE,
          Command: ['node', ...args],
          Env: Object.entries(environment).map(([key, value]) => `${key}=${value}`),
          Init: true,
          Hosts: serverAddress === '' ? [] : [`${serverAddress} ${STORAGE}`],
          HealthCheck: { Test: ['NONE'] },
        },
      },
    }),
  );
  removals.push(async () => {
    await docker.request((engine) => engine.getService(service).remove());
    await until(async () => (await listContainers(service)).length === 0, SLOW);
  });
  containers.set(name, await containerOf(service));
}

async function listContainers(service: string) {
  const filters = { label: [`com.docker.swarm.service.name=${service}`] };
  return await docker.request((engine) => engine.listContainers({ all: true, filters }));
}

async function containerOf(service: string): Promise<string> {
  const running = async () => (await listContainers(service)).find(({ State }) => State === 'running')?.Id;
  await until(async () => (await running()) !== undefined, SLOW);
  return (await running()) ?? '';
}

/** Runs a script in a container, and returns what it gives to `print`. */
async function runJson(script: string, container = agent): Promise<unknown> {
  return JSON.parse(
    await run(container, `const print = (value) => console.log(JSON.stringify(value)); ${script}`),
  ) as unknown;
}

async function run(container: string, script: string): Promise<string> {
  const options = { Cmd: ['node', '-e', script], WorkingDir: '/app', AttachStdout: true, AttachStderr: true };
  const exec = await docker.request((engine) => engine.getContainer(container).exec(options));
  const output: Duplex = await docker.request(() => exec.start({}));
  return logLines(await buffer(output)).join('\n');
}
