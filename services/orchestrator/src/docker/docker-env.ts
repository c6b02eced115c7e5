import * as z from 'zod';
import { flag, integer, list, number, secret } from '@whoosh/lifecycle/config';
import { isImageListEntry } from '@whoosh/repository-rules';

const MIB = 1_024 * 1_024;

/** Settings of agents in a Docker Swarm. */
export const dockerEnv = {
  /**
   * The images that `image` in a .whoosh.yaml may name, such as
   * registry.example.com/android:3,registry.example.com/ios:*,registry.example.com/team/* A name without a tag means latest. Only an
   * entry with * or with the digest allows a digest.
   */
  WHOOSH_REPOSITORY_IMAGES: list().refine(
    (entries) => entries.every(isImageListEntry),
    'each entry must have the form host/name:tag, host/name@sha256:…, host/name:* or host/path/*, with the name in lower case',
  ),
  /**
   * Your images that are built from this release's image of agents, by their exact names. In a swarm, only their hosts start as root, run all
   * else as other users, and get the cache of the node, which has the installs of all repositories. A stack adds its own image.
   *
   * @example registry.example.com/whoosh-goose:2
   */
  WHOOSH_DOCKER_TRUSTED_IMAGES: list(),
  /** false: WHOOSH does not use Docker, so agents run as processes in development, and otherwise not at all. */
  WHOOSH_DOCKER_ENABLED: flag(true),
  /**
   * The Docker Engine (or DOCKER_HOST), and the network of agents with or without the name of its stack.
   * @example unix:///var/run/docker.sock
   */
  WHOOSH_DOCKER_HOST: z.string().min(1).optional(),
  DOCKER_HOST: z.string().min(1).optional(),
  WHOOSH_DOCKER_NETWORK: z.string().min(1).default('chorus_net'),
  /**
   * The proxy for outgoing connections of agents, see egress below. Without it, agents have none.
   * @example http://egress:3128
   */
  WHOOSH_AGENT_PROXY: z.url({ protocol: /^http$/ }).optional(),
  /** Where in the swarm agents run, such as node.labels.agents==true. Default: on workers, if there are any. */
  WHOOSH_DOCKER_PLACEMENT: list(),
  /** Gives agents the Docker socket. Any program in an agent then has root on its node. */
  WHOOSH_DOCKER_MOUNT_SOCKET: flag(false),
  /** The registry of the image, if it needs a login. Docker gets it only for images whose name begins with this address. */
  WHOOSH_REGISTRY_ADDRESS: z.string().min(1).optional(),
  WHOOSH_REGISTRY_USERNAME: z.string().min(1).optional(),
  WHOOSH_REGISTRY_TOKEN: secret().optional(),
  /** What one agent may use in a container, and what a node of a swarm must have free for it. In Compose, its default memory is 2048. */
  WHOOSH_AGENT_CPUS_MAX: number(1, { min: 0.01 }),
  WHOOSH_AGENT_MEMORY_MAX_MIB: integer(1_024, { min: 64 }),
  WHOOSH_AGENT_PROCESSES_MAX: integer(1_024, { min: 16 }),
  WHOOSH_AGENT_CPUS_RESERVED: number(0.5, { min: 0 }),
  WHOOSH_AGENT_MEMORY_RESERVED_MIB: integer(512, { min: 4 }),
};
export type DockerEnv = z.infer<z.ZodObject<typeof dockerEnv>>;

/** Undefined: the default of the Docker client. */
export function dockerAddress(env: DockerEnv): string | undefined {
  return env.WHOOSH_DOCKER_HOST ?? env.DOCKER_HOST;
}

/** A login needs all three settings. */
export function registryProblems(env: Partial<DockerEnv>): string[] {
  const parts = [env.WHOOSH_REGISTRY_ADDRESS, env.WHOOSH_REGISTRY_USERNAME, env.WHOOSH_REGISTRY_TOKEN];
  const given = parts.filter((part) => part !== undefined).length;
  return given === 0 || given === parts.length
    ? []
    : ['WHOOSH_REGISTRY_ADDRESS, WHOOSH_REGISTRY_USERNAME and WHOOSH_REGISTRY_TOKEN must be set together'];
}

/** The Docker socket gives root on the node anyway, and without a sandbox the code of a repository would have the user of its host. */
export function imagesWithUsers(
  env: DockerEnv & { readonly WHOOSH_DOCKER_SANDBOX?: string },
): readonly string[] {
  const isOff = env.WHOOSH_DOCKER_MOUNT_SOCKET || env.WHOOSH_DOCKER_SANDBOX === 'off';
  return isOff ? [] : env.WHOOSH_DOCKER_TRUSTED_IMAGES;
}

export function swarmSettings(env: DockerEnv) {
  const { WHOOSH_REGISTRY_ADDRESS: address, WHOOSH_REGISTRY_USERNAME: username } = env;
  // A token from a file often ends with a line break, which registries reject.
  const token = env.WHOOSH_REGISTRY_TOKEN?.reveal().trim();
  const { WHOOSH_DOCKER_PLACEMENT: placement } = env;
  return {
    network: env.WHOOSH_DOCKER_NETWORK,
    constraints: placement.length === 0 ? undefined : placement,
    mountsDockerSocket: env.WHOOSH_DOCKER_MOUNT_SOCKET,
    imagesWithUsers: imagesWithUsers(env),
    registry:
      address === undefined || username === undefined || token === undefined
        ? undefined
        : { serveraddress: address, username, password: token },
    resources: {
      cpus: env.WHOOSH_AGENT_CPUS_MAX,
      memoryBytes: env.WHOOSH_AGENT_MEMORY_MAX_MIB * MIB,
      pidsMax: env.WHOOSH_AGENT_PROCESSES_MAX,
      reservedCpus: env.WHOOSH_AGENT_CPUS_RESERVED,
      reservedMemoryBytes: env.WHOOSH_AGENT_MEMORY_RESERVED_MIB * MIB,
    },
  };
}
