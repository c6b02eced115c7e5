/** Turns the stack of one machine into a project of Docker Compose. */

type Mapping = Readonly<Record<string, unknown>>;

export interface Service extends Mapping {
  readonly image?: string;
  readonly environment?: Readonly<Record<string, string>>;
  readonly secrets?: readonly (string | { readonly source: string })[];
  readonly ports?: readonly string[];
  readonly deploy?: {
    readonly replicas?: number | string;
    readonly restart_policy?: { readonly condition: string };
    readonly resources?: { readonly limits: { readonly memory: string } };
  };
}

export interface Project extends Mapping {
  readonly name: string;
  readonly services: Readonly<Record<string, Service>>;
  readonly volumes: Mapping;
}

export interface ProjectOptions {
  readonly name: string;
  /** The address and port of the gateway on this machine. */
  readonly listen: string;
  readonly natsListen: string | undefined;
  readonly agents: {
    readonly image: string;
    readonly count: number;
    readonly memoryMib: number;
    readonly cpus: number;
    readonly processes: number;
    readonly capabilities: readonly string[];
    /** Where their containers have the cache that they share. */
    readonly cacheFolder: string;
  };
  /** The secrets that have no value. */
  readonly unset: readonly string[];
  /** Returns a text that changes with the value of each of these secrets. */
  readonly secretsVersion: (names: readonly string[]) => string;
}

export const AGENT_SERVICES = ['agent', 'install'] as const;
const INSTALL_CONTAINERS = 2;
/** The orchestrator is in this group, and no agent is. */
const SOCKETS_GROUP = '7420';
const SOCKETS = { type: 'volume', source: 'supervisors', target: '/supervisors', volume: { nocopy: true } };
const ONLY_IN_SWARM =
  /^(?:DOCKER_HOST|WHOOSH_METRICS_RELAY|WHOOSH_DOCKER_TRUSTED_IMAGES|WHOOSH_(?:DOCKER|DISCOVERY)_NETWORK|WHOOSH_AGENT_\w+_RESERVED\w*)$/;
/** These connect to servers of the operator. */
const REACH_THIS_MACHINE = new Set([
  'setup',
  'reverb',
  'monitor',
  'composer',
  'council',
  'orchestrator',
  'gateway',
  'egress',
]);
const COMMON = {
  security_opt: ['no-new-privileges:true'],
  // Unlike the default driver, this one limits the size of a log.
  logging: { driver: 'local' },
};

const sourceName = (secret: string | { readonly source: string }): string =>
  typeof secret === 'string' ? secret : secret.source;

/** @param stack has no variables any more */
export function composeProject(stack: Project, options: ProjectOptions): Project {
  const own = Object.entries(stack.services)
    .filter(([name, { deploy }]) => name !== 'docker-proxy' && String(deploy?.replicas) !== '0')
    .map(([name, service]) => [name, convertService(name, service, options)] as const);
  const agents = AGENT_SERVICES.map((name) => [name, agentService(name, options)] as const);
  const secrets = own.flatMap(([, service]) => service.secrets?.map(sourceName) ?? []).toSorted();
  return {
    name: options.name,
    services: Object.fromEntries([...own, ...agents]),
    networks: {
      whoosh: {},
      chorus_net: {
        internal: true,
        enable_ipv6: false,
        driver_opts: { 'com.docker.network.bridge.inhibit_ipv4': 'true' },
      },
      internet: {},
      subscribers: {},
    },
    volumes: {
      ...stack.volumes,
      agent_cache: {},
      supervisors: {
        driver_opts: { type: 'tmpfs', device: 'tmpfs', o: `size=1m,uid=0,gid=${SOCKETS_GROUP},mode=0770` },
      },
    },
    secrets: Object.fromEntries(secrets.map((name) => [name, { file: `secrets/${name}` }])),
  };
}

function convertService(name: string, { deploy, ...service }: Service, options: ProjectOptions): Service {
  const secrets = service.secrets?.filter((secret) => !options.unset.includes(sourceName(secret)));
  return {
    image: '',
    restart: deploy?.restart_policy?.condition === 'on-failure' ? 'on-failure' : 'unless-stopped',
    mem_limit: deploy?.resources?.limits.memory,
    ...COMMON,
    ...service,
    // Compose replaces a container when a label changes, and not when a file does.
    ...(secrets && {
      secrets,
      labels: { 'whoosh.secrets': options.secretsVersion(secrets.map(sourceName)) },
    }),
    ...(REACH_THIS_MACHINE.has(name) && { extra_hosts: ['host.docker.internal:host-gateway'] }),
    ...(name === 'gateway' && {
      ports: [`${options.listen}:8080`],
      environment: { ...service.environment, WHOOSH_STARTED_BY: 'compose' },
    }),
    ...(name === 'nats' && options.natsListen && { ports: [`${options.natsListen}:4222`] }),
    ...(name === 'orchestrator' && orchestratorChanges(service, options)),
  };
}

function orchestratorChanges({ environment = {} }: Service, { agents }: ProjectOptions): Service {
  return {
    networks: ['whoosh'],
    group_add: [SOCKETS_GROUP],
    volumes: [{ ...SOCKETS, read_only: true }],
    environment: {
      ...Object.fromEntries(Object.entries(environment).filter(([name]) => !ONLY_IN_SWARM.test(name))),
      WHOOSH_AGENT_RUNTIME: 'compose',
      WHOOSH_DOCKER_ENABLED: 'false',
      WHOOSH_STATE_DIR: SOCKETS.target,
      WHOOSH_AGENT_MEMORY_MAX_MIB: String(agents.memoryMib),
    },
  };
}

function agentService(name: (typeof AGENT_SERVICES)[number], { agents }: ProjectOptions): Service {
  return {
    image: agents.image,
    command: ['supervisor', SOCKETS.target, name],
    deploy: { replicas: name === 'agent' ? agents.count : INSTALL_CONTAINERS },
    restart: 'unless-stopped',
    mem_limit: `${agents.memoryMib}M`,
    memswap_limit: `${agents.memoryMib}M`,
    cpus: agents.cpus,
    pids_limit: agents.processes,
    ...COMMON,
    read_only: true,
    init: true,
    user: 'root',
    cap_drop: ['ALL'],
    cap_add: agents.capabilities,
    networks: ['chorus_net'],
    dns: ['127.0.0.1'],
    dns_opt: ['timeout:1', 'attempts:2'],
    tmpfs: ['/tmp:size=256m,mode=1777', '/run/secrets:size=1m,mode=0755'],
    volumes: ['/opt/whoosh/work', `agent_cache:${agents.cacheFolder}`, SOCKETS],
    healthcheck: { disable: true },
  };
}
