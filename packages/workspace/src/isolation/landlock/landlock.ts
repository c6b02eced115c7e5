/** Keeps the sandboxes of a container from its secrets, the verifier and each other. It needs no capability and no namespace. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { type Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { type ProcessTree, FIRST_PROCESS, isInside, type SandboxBackend } from '../backend.ts';
import { type Confinement, REAPER } from './confinement.ts';

const CONFINE = fileURLToPath(new URL('./confine.ts', import.meta.url));
const SECRETS = '/run/secrets';
/** Without mounts, a sandbox cannot have its own. The rest of a container is read-only. */
const SHARED = ['/tmp', '/dev'];

/** Why this kernel or this Node cannot do it. Undefined when they can. */
export async function landlockProblem(): Promise<string | undefined> {
  const { child } = confine({ readable: ['/'], writable: [], command: ['/bin/sh', '-c', ':'] });
  const [errors] = await Promise.all([text(child.stderr), text(child.stdout), once(child, 'close')]);
  return child.exitCode === 0 ? undefined : errors.trim();
}

/** @param workFolder exists, and has all files of the verifier */
export function landlock(workFolder: string): SandboxBackend {
  const hidden = [SECRETS, realpathSync(workFolder)];
  return {
    socketFolder: workFolder,
    start: ({ readable, writable, socket }) =>
      confine({
        readable: [...allExcept('/', hidden), ...readable],
        writable: [...SHARED.flatMap((folder) => allExcept(folder, hidden)), ...writable],
        command: [process.execPath, FIRST_PROCESS, socket],
      }),
  };
}

function confine(confinement: Confinement): ProcessTree {
  const flags = ['--experimental-ffi', '--no-warnings'];
  const child = spawn(process.execPath, [...flags, CONFINE, JSON.stringify(confinement)], {
    env: {},
    cwd: '/',
    detached: true,
    stdio: ['pipe', 'pipe', 'pipe', 'pipe'],
  });
  const reaper = child.stdio[REAPER.descriptor] as Duplex;
  let said = '';
  reaper.on('error', () => undefined).on('data', (chunk: Buffer) => (said += chunk.toString()));
  child.on('exit', () => reaper.end());
  return {
    child,
    kill: () => void child.kill('SIGKILL'),
    untilEmpty: () => Promise.resolve(said !== REAPER.started),
  };
}

/** Landlock can only allow. So a folder with a hidden one in it is replaced by its other entries. A link gets the rights of its target. */
function allExcept(path: string, hidden: readonly string[]): string[] {
  if (hidden.some((folder) => isInside(path, folder))) return [];
  if (!hidden.some((folder) => isInside(folder, path))) return [path];
  return readdirSync(path, { withFileTypes: true })
    .filter((entry) => !entry.isSymbolicLink())
    .flatMap(({ name }) => allExcept(join(path, name), hidden));
}
