import * as z from 'zod';
import { flag, port } from '@whoosh/lifecycle/config';

export const Env = z.object({
  WHOOSH_DOCKER_PROXY_ENGINE: z
    .string()
    .regex(/^(?:unix:\/\/\/|tcp:\/\/)./, 'must be an address such as unix:///var/run/docker.sock')
    .default('unix:///var/run/docker.sock')
    .describe('The Docker Engine behind the proxy'),
  WHOOSH_DOCKER_PROXY_HOST: z.string().min(1).default('127.0.0.1').describe('The address of the proxy'),
  WHOOSH_DOCKER_PROXY_PORT: port(2375).describe('The port of the proxy'),
  WHOOSH_DOCKER_NETWORK: z
    .string()
    .min(1)
    .default('chorus_net')
    .describe('The network of agents, with or without the name of its stack'),
  WHOOSH_DOCKER_MOUNT_SOCKET: flag(false).describe('Whether agents may get the Docker socket'),
});
export type Env = z.infer<typeof Env>;
