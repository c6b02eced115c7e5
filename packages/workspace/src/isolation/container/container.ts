/** Keeps the sandboxes of a container from its secrets, the verifier and each other. It needs no namespace and no mount. */
import assert from 'node:assert';
import { type ChildProcessWithoutNullStreams, execFile, spawn } from 'node:child_process';
import { realpathSync } from 'node:fs';
import { type Duplex } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { LANDLOCK_ABI as ABI } from '@whoosh/lifecycle/container-host';
import { FIRST_PROCESS, type ProcessTree, type SandboxBackend, type SandboxFiles } from '../backend.ts';
import { allExcept } from './all-except.ts';
import { type Confinement, REAPER } from './confinement.ts';
import { killProcessesOf, SandboxUsers } from './users.ts';

const CONFINE = [
  '--experimental-ffi',
  '--no-warnings',
  fileURLToPath(new URL('./confine.ts', import.meta.url)),
];
const SECRETS = '/run/secrets';
/** Without mounts, a sandbox cannot have its own. The rest of a container is read-only. */
const SHARED = ['/tmp', '/dev'];

export interface ContainerOptions {
  /** It exists, and has all files of the verifier. */
  readonly workFolder: string;
  /** From `landlockAbi`. Without users, it must limit signals. */
  readonly abi: number;
  /** With the cache of its node, this process is root, and sandboxes run as other users. */
  readonly nodeFolder?: string | undefined;
}

/** The ABI of Landlock that sandboxes can use, or 0. */
export async function landlockAbi(abiMax: number = Infinity): Promise<number> {
  const printed = await promisify(execFile)(process.execPath, CONFINE, { env: {} }).catch(() => undefined);
  const abi = Math.min(Number(printed?.stdout), abiMax);
  return abi >= ABI.files ? abi : 0;
}

/** Why Landlock alone cannot do it here. Undefined when it can. */
export async function landlockProblem(abiMax?: number): Promise<string | undefined> {
  if ((await landlockAbi(abiMax)) >= ABI.signals) return undefined;
  return 'This node needs Linux 6.12 or later, with Landlock turned on.';
}

export function containerBackend({ workFolder, abi, nodeFolder }: ContainerOptions): SandboxBackend {
  const work = realpathSync(workFolder);
  const hidden = [SECRETS, work, nodeFolder ?? []].flat();
  const limitsSignals = abi >= ABI.signals;
  const users =
    nodeFolder === undefined ? undefined : new SandboxUsers({ work, nodeFolder, areApart: !limitsSignals });
  return {
    socketFolder: workFolder,
    link: users?.link,
    addUser: async (own) => await users?.add(own),
    start(files) {
      users?.letIn(files);
      return start(files, {
        abi,
        limitsSignals,
        readable: [...allExcept('/', hidden), ...files.readable],
        writable: [...SHARED.flatMap((folder) => allExcept(folder, hidden)), ...files.writable],
        command: [process.execPath, FIRST_PROCESS, files.socket],
      });
    },
  };
}

function start({ userId }: SandboxFiles, confinement: Confinement): ProcessTree {
  const { abi, limitsSignals, command } = confinement;
  const args = abi === 0 ? command.slice(1) : [...CONFINE, JSON.stringify(confinement)];
  const child = spawn(process.execPath, args, {
    env: {},
    cwd: '/',
    detached: true,
    uid: userId,
    gid: userId,
    stdio: ['pipe', 'pipe', 'pipe', limitsSignals ? 'pipe' : 'ignore'],
  }) as ChildProcessWithoutNullStreams;
  const kill = (): void => void child.kill('SIGKILL');
  if (!limitsSignals) {
    assert(userId, 'without users, Landlock limits signals');
    // A process that is left can hold the output of the first one open, so this does not wait for its end.
    const killed = new Promise((resolve) => child.on('exit', resolve).on('error', resolve)).then(() =>
      killProcessesOf(userId),
    );
    return { child, kill, untilEmpty: () => killed };
  }
  const reaper = child.stdio[REAPER.descriptor] as Duplex;
  let said = '';
  reaper.on('error', () => undefined).on('data', (chunk: Buffer) => (said += chunk.toString()));
  child.on('exit', () => reaper.end());
  return { child, kill, untilEmpty: () => Promise.resolve(said !== REAPER.started) };
}
