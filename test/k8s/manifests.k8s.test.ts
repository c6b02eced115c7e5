/** The tests build on each other: apply, create the Secret, then start the containers of the pods as processes. */
import { cp, mkdtempDisposable, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from '@nats-io/transport-node';
import * as config from '@whoosh/lifecycle/config';
import { IMAGES } from '@whoosh/launcher';
import { natsServerBinary, repositoryRoot } from '@whoosh/servers';
import { freePort } from '@whoosh/testkit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type ControlPlane, startControlPlane } from './control-plane.ts';
import { containersOf, dataOf, list, mountVolumes, portOf, variablesOf } from './pods.ts';
import { type Container, type Pod, type PodContainer, type Service } from './pods.ts';
import { type Program, ProgramGroup } from './program-group.ts';

const MANIFESTS = join(repositoryRoot, 'deploy/k8s');
const POD_COUNT = 7;

const resources = new AsyncDisposableStack();
const group = new ProgramGroup();
let folder: string;
let plane: ControlPlane;
let containers: PodContainer[];
let configMaps: Awaited<ReturnType<typeof dataOf>>;
let secrets: typeof configMaps;

const apply = (...args: string[]) =>
  plane.kubectl('apply', '--validate=strict', '--warnings-as-errors', ...args);
const named = (...names: string[]) => containers.filter(({ container }) => names.includes(container.name));
const programOf = ({ image }: Container) =>
  IMAGES.find(({ name }) => image === `${name}:v1.0.0`)?.buildArguments['PROGRAM'] ?? `no image ${image}`;
const load = async <Module>(...path: string[]) => (await import(join(repositoryRoot, ...path))) as Module;

beforeAll(async () => {
  folder = resources.use(await mkdtempDisposable(join(tmpdir(), 'whoosh-k8s-'))).path;
  plane = await startControlPlane(folder, resources.use(group));
  await apply('-f', MANIFESTS);
  const pods = await group.until('the pods', async () => {
    const created = await list<Pod>(plane, 'pods');
    return created.length === POD_COUNT && created;
  });
  containers = pods.flatMap(containersOf);
  configMaps = await dataOf(plane, 'configmaps');
});
afterAll(() => resources.disposeAsync());

test('one apply gives pods with limits, and a volume for NATS and each pulse', async () => {
  const names = containers.map(({ container }) => container.name);
  expect(names.join(' ')).toBe('agent-sim create-secret nats pulse pulse pulse setup reverb');
  const claims = (await list<Pod>(plane, 'pvc')).map(({ metadata }) => metadata.name);
  expect(claims).toEqual(['data-nats-0', 'data-pulse-0', 'data-pulse-1', 'data-pulse-2']);
  for (const { pod, container } of containers) {
    expect(Object.keys(container.resources.limits ?? {})).toEqual(['cpu', 'memory']);
    expect(container.securityContext.readOnlyRootFilesystem).toBe(true);
    expect(pod.spec.enableServiceLinks).toBe(false);
  }
});

test('each Service leads to a port of a pod, and pulses find each other before they are ready', async () => {
  const services = await list<Service>(plane, 'services');
  for (const { selector, ports } of services.map(({ spec }) => spec)) {
    const { pod, container } = named(selector['app.kubernetes.io/name'] ?? '')[0]!;
    expect(pod.metadata.labels).toMatchObject(selector);
    for (const { port, targetPort } of ports) expect(portOf(container, targetPort)).toBe(port);
  }
  const raft = services.find(({ metadata }) => metadata.name === named('pulse')[0]?.pod.spec.subdomain);
  expect(raft?.spec).toMatchObject({ clusterIP: 'None', publishNotReadyAddresses: true });
});

test.each([
  ['a misspelt field', 'livenessProbe', 'livenesProbe', /unknown field/],
  ['a pod that runs as root', 'runAsUser: 1000', 'runAsUser: 0', /violate PodSecurity "restricted/],
])('%s is refused', async (_name, right, wrong, message) => {
  const file = join(folder, 'broken.yaml');
  await writeFile(file, (await readFile(join(MANIFESTS, 'reverb.yaml'), 'utf8')).replace(right, wrong));
  await expect(apply('--dry-run=server', '-f', file)).rejects.toThrow(message);
});

async function runSecretJob(): Promise<string> {
  const job = named('create-secret')[0]!;
  const local = await mountVolumes(job, folder, configMaps);
  const account = local('/var/run/secrets/kubernetes.io/serviceaccount');
  const token = await plane.kubectl('create', 'token', job.pod.spec.serviceAccountName, '-n', 'backbeat');
  await writeFile(join(account, 'token'), token);
  await writeFile(join(account, 'namespace'), 'backbeat');
  await cp(plane.certificateFile, join(account, 'ca.crt'));
  const own = Object.entries(variablesOf(job, new Map())).map(
    ([name, value]) => [name, local(value)] as const,
  );
  const server = { KUBERNETES_SERVICE_HOST: '127.0.0.1', KUBERNETES_SERVICE_PORT: String(plane.port) };
  const args = job.container.command!.slice(1).map(local);
  const env = { ...Object.fromEntries(own), ...server };
  const program = await group.start('create-secret', { file: process.execPath, args, env });
  const { code } = await program.process.exited;
  return `${code}: ${program.output()}`;
}

test('the Job creates the Secret, which a second apply and a second run keep', async () => {
  expect((await dataOf(plane, 'secrets')).size).toBe(0);
  expect(await runSecretJob()).toBe('0: The Secret backbeat is created.\n');
  secrets = await dataOf(plane, 'secrets');
  expect(new Set(Object.values(secrets.get('backbeat') ?? {})).size).toBe(8);

  const generations = () => plane.kubectl('get', 'sts,deploy,job', '-A', '-o=jsonpath={..generation}');
  await apply('-f', MANIFESTS);
  expect(await generations()).toBe('1 1 1 1 1');
  expect(await runSecretJob()).toBe('0: The Secret backbeat exists and stays as it is.\n');
  expect(await dataOf(plane, 'secrets')).toEqual(secrets);
});

test('the Kustomization has all objects, and gives each of our images the registry', async () => {
  const namesOf = async (flag: string) =>
    (await apply('--dry-run=server', '-o=name', flag, MANIFESTS)).split('\n').toSorted();
  expect(await namesOf('-k')).toEqual(await namesOf('-f'));
  const text = await plane.kubectl('kustomize', MANIFESTS);
  for (const { container } of named('pulse', 'reverb', 'agent-sim', 'setup'))
    expect(text).toContain(`image: registry.example.com/team/${container.image}\n`);
});

interface ServiceEnvModule {
  readonly serviceSchema: (own: config.EnvSchema, portVariable: string) => config.EnvSchema;
  readonly adminPortVariable: (service: string) => string;
  readonly adminPortOf: (env: object, portVariable: string, service: string) => number;
}

test.each([
  ['pulse', 'PulseEnv', 'pulseProblems'],
  ['reverb', 'Env', 'problems'],
  ['agent-sim', 'Env', 'problems'],
])('%s accepts its unchanged settings, and listens on the port of its probes', async (name, shape, rules) => {
  const lifecycle = await load<ServiceEnvModule>('packages/lifecycle/src/service-env.ts');
  const portVariable = lifecycle.adminPortVariable(name);
  for (const one of named(name)) {
    const { container } = one;
    const own = await load<Record<string, unknown>>(programOf(container), 'src/config.ts');
    const schema = lifecycle.serviceSchema(own[shape] as config.EnvSchema, portVariable);
    const variables = variablesOf(one, secrets);
    expect(Object.keys(schema.shape)).toEqual(expect.arrayContaining(Object.keys(variables)));
    const check = own[rules] as (env: object) => string[];
    const env = config.readEnv(schema, variables, { argv: container.args ?? [], check });
    for (const probe of [container.startupProbe, container.livenessProbe, container.readinessProbe])
      expect(portOf(container, probe!.httpGet.port)).toBe(lifecycle.adminPortOf(env, portVariable, name));
  }
});

/** Starts a container's program. Its addresses become free ports of 127.0.0.1, and its volumes become folders. */
async function startContainer(one: PodContainer, ports: ReadonlyMap<string, number>, httpPort: number) {
  const { pod, container } = one;
  const mounted = await mountVolumes(one, folder, configMaps);
  const portAt = (address: string) => ports.get(address) ?? expect.unreachable(`no pod has ${address}`);
  const local = (text: string) =>
    mounted(text)
      .replace(/^(?=:\d+$)/, `${pod.metadata.name}.${pod.spec.subdomain}`)
      .replaceAll(/[a-z][\w.-]*:\d+/g, (address) => `127.0.0.1:${portAt(address)}`);
  const variables = Object.entries(variablesOf(one, secrets));
  const env = Object.fromEntries(variables.map(([name, value]) => [name, local(value)]));
  const given = (container.args ?? []).map(local);
  if (container.name === 'nats') {
    const args = given.map((word) => (word === String(portOf(container, 'monitor')) ? `${httpPort}` : word));
    args.push('--addr', '127.0.0.1', '--port', String(portAt('backbeat-nats:4222')));
    return await group.start('nats', { file: await natsServerBinary(), args, env });
  }
  // At the tempo of the manifest, a bar lasts two minutes.
  const tempo = container.name === 'pulse' ? { BACKBEAT_BPM: '120' } : {};
  return await group.start(`${pod.metadata.name} ${container.name}`, {
    file: process.execPath,
    args: ['src/main.ts', ...given],
    cwd: join(repositoryRoot, programOf(container)),
    env: { ...env, ...tempo, NODE_ENV: 'production', WHOOSH_ADMIN_PORT: String(httpPort) },
  });
}

test('as processes, the containers pass their probes, and give beats and a BarReport', async () => {
  const ports = new Map([['backbeat-nats:4222', await freePort()]]);
  for (const { pod, container } of named('pulse'))
    ports.set(`${pod.metadata.name}.${pod.spec.subdomain}:${portOf(container, 'raft')}`, await freePort());
  const probes: string[] = [];
  const programs: Program[] = [];
  for (const one of [...named('nats'), ...named('pulse', 'agent-sim', 'setup', 'reverb')]) {
    const httpPort = await freePort();
    const program = await startContainer(one, ports, httpPort);
    programs.push(program);
    const { name, startupProbe, livenessProbe, readinessProbe } = one.container;
    if (name === 'setup') await group.until('setup', async () => (await program.process.exited).code === 0);
    else
      for (const probe of [startupProbe, livenessProbe, readinessProbe])
        probes.push(`http://127.0.0.1:${httpPort}${probe!.httpGet.path}`);
  }
  for (const url of probes) await group.until(url, async () => (await fetch(url)).ok);

  const servers = `127.0.0.1:${ports.get('backbeat-nats:4222')}`;
  await expect(connect({ servers })).rejects.toThrow(/authorization/i);
  const pass = variablesOf(named('nats')[0]!, secrets)['NATS_PASSWORD_OPERATOR']!;
  const operator = await connect({ servers, user: 'operator', pass });
  resources.defer(() => operator.close());
  const beats = operator.subscribe('backbeat.chorus-production.beat', { callback: () => {} });
  const reports: { agents_reporting: number }[] = [];
  operator.subscribe('backbeat.chorus-production.report', {
    callback: (_error, message) => void reports.push(message.json()),
  });
  await group.until('beats, and a BarReport with agents', () =>
    Promise.resolve(beats.getReceived() >= 4 && reports.some((report) => report.agents_reporting > 0)),
  );
  expect(programs.map(({ output }) => output()).join('')).not.toMatch(/unknown environment|Violation/);
});
