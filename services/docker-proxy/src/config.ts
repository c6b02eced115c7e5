import * as z from 'zod';
import { flag, port } from '@whoosh/lifecycle/config';

export const Env = z.object({
  /** The Docker Engine behind the proxy, and where the proxy listens for the orchestrator. */
  WHOOSH_DOCKER_PROXY_ENGINE: z
    .string()
    .regex(/^(?:unix:\/\/\/|tcp:\/\/)./, 'must be an address such as unix:///var/run/docker.sock')
    .default('unix:///var/run/docker.sock'),
  WHOOSH_DOCKER_PROXY_HOST: z.string().min(1).default('127.0.0.1'),
  WHOOSH_DOCKER_PROXY_PORT: port(2375),
  /** @see services/orchestrator/src/docker/docker-env.ts */
  WHOOSH_DOCKER_NETWORK: z.string().min(1).default('chorus_net'),
  WHOOSH_DOCKER_MOUNT_SOCKET: flag(false),
});
export type Env = z.infer<typeof Env>;
