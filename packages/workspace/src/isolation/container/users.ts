/**
 * Runs the sandboxes of a container as other users than its verifier, which is root. So they cannot open its secrets or the cache of the node,
 * whatever the kernel's Landlock can do.
 */
import assert from 'node:assert';
import { execFile, spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { WorkspaceError } from '../../workspace-error.ts';
import { isInside, type OwnFiles, type SandboxFiles, type SandboxUser } from '../backend.ts';
import { allExcept } from './all-except.ts';

const run = promisify(execFile);
const ROOT = 0;
/** The user of all sandboxes where Landlock keeps them apart. */
const COMMON_ID = 1_000;
/** deploy/Dockerfile gives these users names, which PostgreSQL needs. */
const OWN_IDS = Array.from({ length: 32 }, (_, index) => 60_601 + index);
/** Other containers can write the tools of the node at the same time, so each installation draws its user. */
const TOOL_IDS = [40_000, 60_000] as const;
const KILL_ATTEMPTS_MAX = 5;
const KILL_TIMEOUT_MS = 10_000;
const TEMPORARY = ['/tmp', '/dev/shm'];

interface Options {
  readonly work: string;
  readonly nodeFolder: string;
  /** Whether each sandbox needs its own user, because Landlock does not limit its signals. */
  readonly areApart: boolean;
}

export class SandboxUsers {
  readonly link: string;
  readonly #options: Options;
  readonly #taken = new Set<number>();
  #turn: { readonly id: number; readonly folder: string } | undefined;

  constructor(options: Options) {
    this.#options = options;
    this.link = join(options.work, 'current');
    // A sandbox must not plant a link where the verifier will write.
    setOwner(options.work, ROOT, 0o755);
  }

  async add({ writable, isForTools }: OwnFiles): Promise<SandboxUser> {
    const id = isForTools ? randomInt(...TOOL_IDS) : this.#nextId();
    this.#taken.add(id);
    for (const folder of writable) {
      if (fs.readdirSync(folder).length > 0) await run('chown', ['-Rh', `${id}:${id}`, folder]);
      // The launchers of other sandboxes look whether a tool is ready.
      setOwner(folder, id, isForTools ? 0o755 : 0o700);
    }
    const [folder] = writable;
    return {
      id,
      takeTurn: () => (isForTools || folder === undefined ? undefined : this.#giveTurn(id, folder)),
      [Symbol.asyncDispose]: async () => {
        const left = writable.filter((each) => fs.existsSync(each));
        if (isForTools) await publish(left);
        else for (const each of left) setOwner(each, ROOT, 0o700);
        this.#taken.delete(id);
      },
    };
  }

  /** Opens the way to the files of a sandbox, and to its socket. The folders of other sandboxes stay closed. */
  letIn({ readable, writable, socket, userId = ROOT }: SandboxFiles): void {
    const { work, nodeFolder } = this.#options;
    const isOurs = (path: string): boolean => isInside(path, work) || isInside(path, nodeFolder);
    for (const path of [...readable, ...[...writable, socket].map((each) => dirname(each))])
      for (let each = path; isOurs(each); each = dirname(each)) makeReadable(each);
    setOwner(socket, userId, 0o600);
  }

  #nextId(): number {
    if (!this.#options.areApart) return COMMON_ID;
    const id = OWN_IDS.find((each) => !this.#taken.has(each));
    if (id === undefined) throw new WorkspaceError(`A container has at most ${OWN_IDS.length} sandboxes.`);
    return id;
  }

  #giveTurn(id: number, folder: string): void {
    const last = this.#turn;
    if (last?.folder === folder && last.id === id) return;
    this.#turn = { id, folder };
    fs.rmSync(this.link, { force: true });
    fs.symlinkSync(folder, this.link);
    if (last === undefined || last.id === id) return;
    // A test that writes /tmp/report must be able to replace that of the run before it.
    const { work, nodeFolder } = this.#options;
    const paths = TEMPORARY.flatMap((each) => allExcept(each, [work, nodeFolder]));
    spawnSync('chown', ['-Rh', `--from=${last.id}`, `${id}:${id}`, ...paths], { stdio: 'ignore' });
  }
}

/**
 * Returns whether no process of this user is left. The kernel signals them all in one step, so none escapes by forking. The killer must be
 * wholly that user: with root as its real user, it would signal all of root's processes too. So they can kill it first, and it tries again.
 */
export async function killProcessesOf(id: number): Promise<boolean> {
  assert(OWN_IDS.includes(id) || (id >= TOOL_IDS[0] && id < TOOL_IDS[1]), `${id} is no user of one sandbox`);
  const script = `process.setuid(${id}); assert(process.getuid() === ${id} && process.geteuid() === ${id});
try { process.kill(-1, 'SIGKILL') } catch (cause) { if (cause.code !== 'ESRCH') throw cause }`;
  const options = { env: {}, timeout: KILL_TIMEOUT_MS, killSignal: 'SIGKILL' } as const;
  for (let attempt = 0; attempt < KILL_ATTEMPTS_MAX; attempt += 1)
    if (await run(process.execPath, ['-e', script], options).catch(() => undefined)) return true;
  return false;
}

/** Afterwards, everybody can read these folders, and only root can change them. */
async function publish(folders: readonly string[]): Promise<void> {
  if (folders.length === 0) return;
  await run('chown', ['-Rh', `${ROOT}:${ROOT}`, ...folders]);
  await run('chmod', ['-R', 'a+rX,go-w,ug-s', ...folders]);
}

function setOwner(path: string, id: number, mode: number): void {
  fs.chownSync(path, id, id);
  fs.chmodSync(path, mode);
}

function makeReadable(path: string): void {
  const status = fs.statSync(path, { throwIfNoEntry: false });
  const wanted = status?.isDirectory() ? 0o055 : 0o044;
  if (status && (status.mode & wanted) !== wanted) fs.chmodSync(path, status.mode | wanted);
}
