// This form of import does not load the library.
import type { ServiceSpec } from 'dockerode';
import { HOST_CAPABILITIES, NODE_CACHE } from '@whoosh/lifecycle/container-host';
import { INSTALL_SUFFIX } from '@whoosh/lifecycle/egress';
import { type AgentSpec } from '../agent-runtime.ts';

/** Limits and reservations of one agent. */
export interface AgentResources {
  readonly cpus: number;
  readonly memoryBytes: number;
  readonly reservedCpus: number;
  readonly reservedMemoryBytes: number;
  /** Processes and threads. */
  readonly pidsMax: number;
}

export interface AgentServiceOptions {
  readonly networkId: string;
  /** Such as `node.role==worker`. */
  readonly constraints: readonly string[];
  readonly resources: AgentResources;
  /** Variables of all agents. */
  readonly environment: Readonly<Record<string, string>>;
  readonly labels: Readonly<Record<string, string>>;
  readonly secrets: readonly StoredSecret[];
  /** Gives agents the Docker socket of their node, and with it root on that node. */
  readonly mountsDockerSocket: boolean;
  /** With it, the host starts as root, and gets this volume of its node. */
  readonly cacheVolume?: string | undefined;
}

export interface StoredSecret {
  readonly id: string;
  readonly name: string;
  /** Its file in `/run/secrets`. */
  readonly file: SecretFile;
}

export type SecretFile = 'agent_token' | 'agent_key';

const USER_ID = '1000';
const ROOT_ID = '0';
/**
 * An image that a repository names has only the folder `/opt/whoosh` of the agent image. A volume takes its permissions from the folder that
 * it covers, so the work folder is below it too.
 */
export const REPOSITORY_IMAGE = { program: '/opt/whoosh/agent.sh', work: '/opt/whoosh/work' };
const SECRETS = '/run/secrets';
const DOCKER_SOCKET = '/var/run/docker.sock';
const ADMIN_PORT = '8080';
/** An agent ends its child processes within 3 s. */
const STOP_GRACE_NS = 6_000_000_000;
const CPU_NS = 1_000_000_000;
const TMP_BYTES = 256 * 1024 * 1024;
/**
 * Docker's own DNS server forwards questions about other names. From an internal network, older engines do this as the node itself, so an
 * agent could send data out with its questions (CVE-2024-29018). With a server that the container cannot reach, they get no answer.
 */
const NO_FOREIGN_NAMES = { Nameservers: ['127.0.0.1'], Options: ['timeout:1', 'attempts:2'] };
const DEPLOYMENT_CHARACTERS = 20;

/** The name of the service of one attempt. A service name has at most 63 characters. */
export function serviceNameOf({ deploymentId, generation, ownerKind, role }: AgentSpec): string {
  // The egress proxy opens general storage by this name.
  const suffix = ownerKind === 'run' && role === 'install' ? INSTALL_SUFFIX : '';
  return `whoosh-agent-${deploymentId.replaceAll('-', '').slice(0, DEPLOYMENT_CHARACTERS)}-${generation}${suffix}`;
}

/** Describes the service of one attempt: one container that is never started again, because the reconciler starts the next attempt. */
export function agentService(spec: AgentSpec, options: AgentServiceOptions): ServiceSpec {
  const { labels, constraints, cacheVolume } = options;
  const owner = cacheVolume === undefined ? USER_ID : ROOT_ID;
  // Tasks that wait for an install can have reserved all nodes. They use no processor meanwhile, so the run reserves nothing.
  const resources =
    spec.ownerKind === 'run'
      ? { ...options.resources, reservedCpus: 0, reservedMemoryBytes: 0 }
      : options.resources;
  return {
    Name: serviceNameOf(spec),
    Labels: { ...labels },
    Mode: { Replicated: { Replicas: 1 } },
    // A virtual address for each agent would exhaust the network near 100 services.
    EndpointSpec: { Mode: 'dnsrr' },
    TaskTemplate: {
      RestartPolicy: { Condition: 'none' },
      Networks: [{ Target: options.networkId }],
      Placement: { Constraints: [...constraints] },
      Resources: {
        Limits: {
          NanoCPUs: Math.round(resources.cpus * CPU_NS),
          MemoryBytes: resources.memoryBytes,
          Pids: resources.pidsMax,
        },
        Reservations: {
          NanoCPUs: Math.round(resources.reservedCpus * CPU_NS),
          MemoryBytes: resources.reservedMemoryBytes,
        },
      },
      ContainerSpec: {
        Image: spec.image,
        // Other images keep their own, because those of earlier releases have no such folder.
        ...(spec.isRepositoryImage && { Command: [REPOSITORY_IMAGE.program], User: `${USER_ID}:${USER_ID}` }),
        ...(cacheVolume && { User: `${ROOT_ID}:${ROOT_ID}`, CapabilityAdd: Object.keys(HOST_CAPABILITIES) }),
        Args: [containerCommand(spec)],
        Env: Object.entries(containerEnvironment(spec, options)).map(
          ([name, value]) => `${name}=${literal(value)}`,
        ),
        // Tasks and events of containers show these, not those of the service.
        Labels: { ...labels },
        Init: true,
        ReadOnly: true,
        CapabilityDrop: ['ALL'],
        DNSConfig: NO_FOREIGN_NAMES,
        StopGracePeriod: STOP_GRACE_NS,
        // The first StatusClaim proves that an agent works. A check would delay its start.
        HealthCheck: { Test: ['NONE'] },
        Mounts: [
          // Without a name: Docker deletes this volume with its container.
          { Type: 'volume', Target: workFolder(spec), Source: '' },
          { Type: 'tmpfs', Target: '/tmp', Source: '', TmpfsOptions: { SizeBytes: TMP_BYTES, Mode: 0o1777 } },
          ...(cacheVolume ? [{ Type: 'volume' as const, Target: NODE_CACHE, Source: cacheVolume }] : []),
          ...(options.mountsDockerSocket
            ? [{ Type: 'bind' as const, Source: DOCKER_SOCKET, Target: DOCKER_SOCKET }]
            : []),
        ],
        Secrets: options.secrets.map(({ id, name, file }) => ({
          SecretID: id,
          SecretName: name,
          File: { Name: file, UID: owner, GID: owner, Mode: 0o400 },
        })),
      },
    },
  };
}

/** Docker reads variables as Go templates. Issues contain `{{ … }}` too, and Docker would start no agent for them. */
function literal(text: string): string {
  return text.replaceAll('{{', '{{"{{"}}');
}

export function containerCommand({ ownerKind, environment }: AgentSpec): 'agent-host' | 'agent-sim' {
  const hasProfile = environment['WHOOSH_AGENT_PROFILE'] !== undefined;
  return ownerKind !== 'council' || hasProfile ? 'agent-host' : 'agent-sim';
}

function workFolder({ isRepositoryImage }: AgentSpec): string {
  return isRepositoryImage ? REPOSITORY_IMAGE.work : '/work';
}

export function containerEnvironment(
  spec: AgentSpec,
  options: Pick<AgentServiceOptions, 'environment' | 'mountsDockerSocket' | 'cacheVolume'>,
): Record<string, string> {
  const { environment, agentId, key } = spec;
  return {
    ...options.environment,
    ...environment,
    WHOOSH_ADMIN_HOST: '0.0.0.0',
    WHOOSH_ADMIN_PORT: ADMIN_PORT,
    WHOOSH_WORK_DIR: workFolder(spec),
    WHOOSH_AGENT_RUNTIME: 'swarm',
    ...(spec.isRepositoryImage && { WHOOSH_REPOSITORY_IMAGE: spec.image }),
    // The container of a pool serves many tasks, and the Docker socket gives control of the node.
    WHOOSH_AGENT_ISOLATED: String(spec.ownerKind !== 'pool' && !options.mountsDockerSocket),
    WHOOSH_AGENT_CACHE_SHARED: 'false',
    ...(options.cacheVolume && { WHOOSH_NODE_CACHE_DIR: NODE_CACHE }),
    WHOOSH_AGENT_TOKEN_FILE: `${SECRETS}/agent_token`,
    NATS_USER: agentId,
    NATS_PASSWORD_FILE: `${SECRETS}/agent_token`,
    ...(key && { BACKBEAT_SIGNING_KEY_FILE: `${SECRETS}/agent_key`, BACKBEAT_SIGNING_KEY_NAME: key.name }),
    ...(options.mountsDockerSocket && { DOCKER_HOST: `unix://${DOCKER_SOCKET}` }),
  };
}
