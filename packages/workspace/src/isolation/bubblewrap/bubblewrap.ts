/** Gives each sandbox its own files, processes and network. It needs user namespaces. */
import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { type Readable } from 'node:stream';
import { setTimeout as wait } from 'node:timers/promises';
import { type EgressProxy } from '@whoosh/lifecycle/egress';
import { attempt } from '../attempt.ts';
import { type ProcessTree, FIRST_PROCESS, type SandboxBackend, type SandboxFiles } from '../backend.ts';
import { type Mount, sandboxArguments, USER } from './domain/mounts.ts';
import { type CommandLine, findMounter, UNSHARE, withLayers } from './layers.ts';
import { exceededLimit, type Limits } from './limits.ts';
import { type MachineFiles } from './machine-files.ts';

const PRLIMIT = '/usr/bin/prlimit';
const FIXED_PATH = '/run/whoosh-work';
const OUTSIDE_SOCKET = '/run/whoosh.sock';
/** MongoDB's memory allocator aborts without this list of processor numbers. */
const PROCESSORS = '/sys/devices/system/cpu/possible';
const NO_LAYERS =
  'This machine refuses overlay mounts, so each run copies the installed packages, which is slower. See docs/concepts/environments.md.';
const END_POLL_MS = 2;
const END_TIMEOUT_MS = 30_000;

export interface BubblewrapOptions {
  readonly program: string;
  readonly machine: MachineFiles;
  readonly limits: Limits;
  readonly proxy: EgressProxy;
  /** Is called once when the machine refuses layers, with a sentence for its operator. */
  readonly warn: (message: string) => void;
}

export function bubblewrap(options: BubblewrapOptions): SandboxBackend {
  let hasLayers: Promise<boolean> | undefined;
  let mounter: CommandLine | undefined;
  const tryLayers = async (folder: string): Promise<boolean> => {
    mounter = await findMounter(options.program, folder);
    if (mounter === undefined) options.warn(NO_LAYERS);
    return mounter !== undefined;
  };
  return {
    proxy: options.proxy,
    socketFolder: '/tmp',
    fixedPath: FIXED_PATH,
    canMountLayers: (folder) => (hasLayers ??= tryLayers(folder)),
    start: (files) => start(options, files, mounter ?? UNSHARE),
  };
}

function start(options: BubblewrapOptions, files: SandboxFiles, mounter: CommandLine): ProcessTree {
  const { program, machine, limits } = options;
  const [root = ''] = files.writable;
  const fixed: Mount = { path: FIXED_PATH, access: 'write', source: root };
  const mounts = [...machine.mounts, ...createMounts(files)];
  // Programs that use both paths get a link, because they could not move a file from one mount to another.
  const args = files.usesFixedPath
    ? sandboxArguments([...mounts, fixed], machine.links)
    : sandboxArguments(mounts, new Map(machine.links).set(FIXED_PATH, root));
  // A fork bomb is faster than the measurement. The kernel stops it, unless WHOOSH runs as root.
  const limiter = existsSync(PRLIMIT) ? [PRLIMIT, `--nproc=${2 * limits.processes}:`] : [];
  const first = [...limiter, process.execPath, FIRST_PROCESS, OUTSIDE_SOCKET];
  const { command, cwd } = withLayers([program, '--info-fd', '3', ...args, ...first], files, mounter);
  // The environment of bubblewrap is readable from inside.
  const child = spawn(command[0], command.slice(1), {
    env: {},
    cwd,
    detached: true,
    stdio: ['pipe', 'pipe', 'pipe', 'pipe'],
  });
  let info = '';
  /** The id that the first process of the namespace has on the machine. */
  let pid: number | undefined;
  (child.stdio[3] as Readable).on('data', (chunk: Buffer) => {
    pid ??= Number(/"child-pid": (\d+)\D/.exec((info += chunk.toString()))?.[1]) || undefined;
  });
  return {
    child,
    // Bubblewrap passes the signal to the first process of the namespace. The kernel kills all others, and ends that one last.
    kill: () => void child.kill('SIGKILL'),
    async untilEmpty() {
      const endMs = performance.now() + END_TIMEOUT_MS;
      while (isAlive(pid) && performance.now() < endMs) await wait(END_POLL_MS);
      return !isAlive(pid);
    },
    exceededLimit: () => (pid === undefined ? undefined : exceededLimit(pid, limits)),
  };
}

function createMounts({ folder, socket, readable, writable, login, hosts = [] }: SandboxFiles): Mount[] {
  const etc = Object.entries({
    passwd: `${USER.name}:x:${USER.id}:${USER.id}::${writable[0]}/home:/bin/sh\n`,
    group: `${USER.name}:x:${USER.id}:\n`,
    hosts: ['localhost', ...hosts].map((name) => `127.0.0.1 ${name}\n::1 ${name}\n`).join(''),
  });
  const empty = Object.entries({
    tmp: '/tmp',
    shm: '/dev/shm',
    var: '/var/tmp',
    ...(login && { home: homedir() }),
  });
  for (const [name] of empty) mkdirSync(join(folder, name));
  for (const [name, text] of etc) writeFileSync(join(folder, name), text);
  return [
    ...[PROCESSORS, ...readable].map((path): Mount => ({ path, access: 'read' })),
    ...etc.map(([name]): Mount => ({ path: `/etc/${name}`, access: 'read', source: join(folder, name) })),
    ...empty.map(([name, path]): Mount => ({ path, access: 'write', source: join(folder, name) })),
    { path: OUTSIDE_SOCKET, access: 'read', source: socket },
    ...(login ?? []),
    ...writable.map((path): Mount => ({ path, access: 'write' })),
  ];
}

function isAlive(pid: number | undefined): boolean {
  return attempt(() => !/\) [ZX] [^)]*$/.test(readFileSync(`/proc/${pid}/stat`, 'latin1'))) ?? false;
}
