import { totalmem } from 'node:os';
import * as z from 'zod';
import { integer, list, PORT_MAX } from './variable-types.ts';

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
   * Keeps the programs in an agent's container from the token and the files of its host. It needs Linux 6.12 with Landlock. On another
   * node, auto goes on with a warning in the agent's log, and on fails the task.
   */
  WHOOSH_DOCKER_SANDBOX: z.enum(['auto', 'on', 'off']).default('auto'),
};

export function sandboxMemoryMib(setting: number): number {
  return setting || Math.floor(totalmem() / 2 ** 21);
}
