/** What the container of an agent needs, so that its host can run all other programs as other users. */
import { readFileSync } from 'node:fs';

/** By their numbers in Linux. With the last one, the host finds the processes of a command by their environment. */
export const HOST_CAPABILITIES = {
  CHOWN: 0,
  DAC_OVERRIDE: 1,
  FOWNER: 3,
  KILL: 5,
  SETGID: 6,
  SETUID: 7,
  SYS_PTRACE: 19,
} as const;

/** The volume that all such containers of a node have. deploy/Dockerfile creates the folder for root. */
export const NODE_CACHE = '/opt/whoosh/cache';

/** The name of that volume in a swarm. A stack has its own network of agents, and so its own cache. */
export function nodeCacheVolume(network: string): string {
  return `${network}_cache`;
}

/** The first ABI of Landlock that can do something. Before `files`, no program could move a file to another folder. */
export const LANDLOCK_ABI = { files: 2, signals: 6 } as const;

/** Whether this process is root, with the capabilities that sandboxes with users need. */
export function canManageUsers(): boolean {
  if (process.getuid?.() !== 0) return false;
  const [, mask = '0'] = /^CapEff:\s*(\w+)/m.exec(readFileSync('/proc/self/status', 'utf8')) ?? [];
  return Object.values(HOST_CAPABILITIES).every((bit) => (BigInt(`0x${mask}`) & (1n << BigInt(bit))) !== 0n);
}
