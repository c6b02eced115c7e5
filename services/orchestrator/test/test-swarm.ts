/**
 * A network for agents in the Docker Engine at `DOCKER_HOST`, and the Docker proxy in front of this engine. The image of agents is `WHOOSH_AGENT_IMAGE`.
 */
import { fileURLToPath } from 'node:url';
import { newId } from '@whoosh/lifecycle';
import { newRegistry } from '@whoosh/lifecycle/telemetry';
import { freePort, quietLog, type ServiceProcess, startServiceProcess, until } from '@whoosh/testkit';
import { DockerClient } from '../src/docker/docker-client.ts';
import { DockerMetrics } from '../src/docker/docker-metrics.ts';
import { SwarmRuntime, type SwarmRuntimeOptions } from '../src/runtime/swarm/swarm-runtime.ts';

const DOCKER_PROXY = fileURLToPath(new URL('../../docker-proxy/src/main.ts', import.meta.url));
interface NamedObject {
  readonly Spec?: { readonly Name?: string };
}

const STOPPED_WITHIN_MS = 60_000;

export const AGENT_IMAGE = process.env['WHOOSH_AGENT_IMAGE'] ?? 'whoosh-agent:0.1.0';
export const RESOURCES = {
  cpus: 1,
  memoryBytes: 2 ** 30,
  pidsMax: 512,
  reservedCpus: 0.01,
  reservedMemoryBytes: 2 ** 23,
};

export interface AgentContainer {
  readonly id: string;
  /** `<deployment>.<generation>` */
  readonly attempt: string;
  readonly isRunning: boolean;
}

export interface TestSwarm extends AsyncDisposable {
  /** The engine itself, for what only a test may do. */
  readonly docker: DockerClient;
  /** The address of the proxy. */
  readonly proxyUrl: string;
  /** Without the proxy, the orchestrator has no Docker Engine. */
  stopProxy(): Promise<void>;
  startProxy(): Promise<void>;
  readonly installation: string;
  readonly network: string;
  /** A runtime that uses the proxy, like an orchestrator that has just started. */
  open(over?: Partial<SwarmRuntimeOptions>): SwarmRuntime;
  /** All containers of agents, or those of one. */
  containers(ref?: string): Promise<AgentContainer[]>;
  /** The names of all services and secrets of agents. */
  objects(): Promise<string[]>;
  /** The address of this machine for containers, unless their network is internal. */
  hostAddress(): Promise<string>;
}

/** @param options.internal whether agents reach nothing outside of their network */
export async function startTestSwarm({ installation = newId(), internal = true } = {}): Promise<TestSwarm> {
  await using resources = new AsyncDisposableStack();
  const docker = new DockerClient();
  const network = `test-${installation.slice(-12)}_chorus_net`;
  await docker.request((engine) =>
    engine.createNetwork({ Name: network, Driver: 'overlay', Internal: internal }),
  );
  resources.defer(() => docker.request((engine) => engine.getNetwork(network).remove()));
  const port = await freePort();
  let proxy: ServiceProcess | undefined;
  const stopProxy = async () => {
    await proxy?.[Symbol.asyncDispose]();
    proxy = undefined;
  };
  const startProxy = async () => {
    proxy = await startServiceProcess(DOCKER_PROXY, {
      WHOOSH_DOCKER_PROXY_ENGINE: docker.address,
      WHOOSH_DOCKER_PROXY_PORT: String(port),
      WHOOSH_ADMIN_PORT: '0',
      LOG_LEVEL: 'error',
    });
  };
  await startProxy();
  resources.defer(stopProxy);
  const proxyUrl = `tcp://127.0.0.1:${port}`;
  const open = (over: Partial<SwarmRuntimeOptions> = {}) =>
    new SwarmRuntime({
      docker: new DockerClient(proxyUrl),
      installation,
      network,
      resources: RESOURCES,
      mountsDockerSocket: false,
      // Without a gateway, an agent waits for one. For the runtime, it runs.
      environment: { WHOOSH_ENDPOINT: 'http://127.0.0.1:9', WHOOSH_OPENTELEMETRY_ENABLED: 'false' },
      metrics: new DockerMetrics(newRegistry('test')),
      log: quietLog(),
      ...over,
    });
  const containers = async (ref?: string) => {
    const label = [
      `whoosh.installation=${installation}`,
      ...(ref === undefined ? [] : [`whoosh.service=${ref}`]),
    ];
    const found = await docker.request((engine) => engine.listContainers({ all: true, filters: { label } }));
    return found.map(({ Id: id, State: state, Labels: labels }) => ({
      id,
      attempt: `${labels['whoosh.deployment']}.${labels['whoosh.generation']}`,
      isRunning: state === 'running',
    }));
  };
  resources.defer(async () => {
    await Promise.all((await open().list()).map(({ ref }) => open().remove(ref)));
    await until(async () => (await containers()).length === 0, { timeoutMs: STOPPED_WITHIN_MS });
  });
  const objects = async () => {
    const filters = { label: [`whoosh.installation=${installation}`] };
    const services = await docker.request((engine) => engine.listServices({ filters }));
    const secrets = (await docker.request((engine) => engine.listSecrets({ filters }))) as NamedObject[];
    return [...services, ...secrets].map(({ Spec: spec }) => spec?.Name ?? '');
  };
  const hostAddress = async () => {
    const bridge = await docker.request((engine) => engine.getNetwork('docker_gwbridge').inspect());
    return (bridge as { IPAM: { Config: { Gateway: string }[] } }).IPAM.Config[0]?.Gateway ?? '';
  };
  const owned = resources.move();
  return {
    docker,
    proxyUrl,
    installation,
    network,
    startProxy,
    stopProxy,
    open,
    containers,
    objects,
    hostAddress,
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}
