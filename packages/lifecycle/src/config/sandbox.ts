import { totalmem } from 'node:os';
import * as z from 'zod';
import { integer, list, PORT_MAX, requiredInteger } from './variable-types.ts';

export const sandboxEnv = {
  /** on: agents that run as processes, and the code of repositories, run only in a sandbox. It needs Linux and bubblewrap. */
  WHOOSH_SANDBOX: z.enum(['on', 'off']).default('off'),
  /** The program of bubblewrap. `whoosh up` installs one when the machine has none. */
  WHOOSH_SANDBOX_PROGRAM: z.string().min(1).default('bwrap'),
  /** More files and folders that a sandbox may read, such as /opt/sdk. Code from forks does not get them. */
  WHOOSH_SANDBOX_PATHS: list().refine(
    (paths) => paths.every((path) => path.startsWith('/')),
    'each entry must be an absolute path',
  ),
  /** Ports on 127.0.0.1 of the machine that a sandbox may reach, such as 5432. Code from forks does not get them. */
  WHOOSH_SANDBOX_PORTS: list().refine(
    (ports) => ports.every((port) => /^\d+$/.test(port) && Number(port) >= 1_024 && Number(port) <= PORT_MAX),
    'each entry must be a port from 1024',
  ),
  /** A sandbox whose processes need more memory is ended, and the task says so. 0: half of the machine's memory. */
  WHOOSH_SANDBOX_MEMORY_MAX_MIB: integer(0, { min: 0 }),
  /** The same for the number of its processes and threads. */
  WHOOSH_SANDBOX_PROCESSES_MAX: integer(4_096, { min: 32 }),
};

export const containerSandboxEnv = {
  /**
   * Keeps the programs in an agent's container from the token and the files of its host, with other users and Landlock. auto uses what the
   * node has. on fails the task unless the node has Landlock, from Linux 5.19, or 6.12 for an image without the second user. off also turns
   * off the cache of the node.
   */
  WHOOSH_DOCKER_SANDBOX: z.enum(['auto', 'on', 'off']).default('auto'),
  /**
   * Uses no newer ABI of Landlock, to try what holds on an older kernel. 0 uses none.
   *
   * @example 2
   */
  WHOOSH_DOCKER_LANDLOCK_ABI_MAX: requiredInteger({ min: 0 }).optional(),
};

export function sandboxMemoryMib(setting: number): number {
  return setting || Math.floor(totalmem() / 2 ** 21);
}
