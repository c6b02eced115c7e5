/** A real Gitea on 127.0.0.1, with SQLite. It refuses to run as root, so root's server runs as `nobody`. */
import { existsSync } from 'node:fs';
import { mkdtemp, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { generatedPassword } from '../postgres/embedded-postgres.ts';
import { freePort } from '../system/free-port.ts';
import { OwnedProcess } from '../processes/owned-process.ts';
import { type UnprivilegedUser, unprivilegedUser } from '../system/unprivileged-user.ts';
import { type GiteaFiles, type GiteaSettings } from './app-ini.ts';
import {
  ADMIN_LOGIN,
  CHEAP_PASSWORD_HASH,
  configureGitea,
  ensureDatabase,
  type GiteaProgram,
  openGiteaData,
  removeGiteaData,
  setAdminPassword,
} from './gitea-data.ts';
import { STEP_MS_MAX } from '../limits.ts';

const ANSWER_TIMEOUT_MS = 5_000;
const POLL_EVERY_MS = 50;
const PORT_ATTEMPTS_MAX = 5;
const OUTPUT_KEPT_CHARS = 8_000;
/** Each push starts Gitea's program again for each hook. With more memory, these starts need less processor time. */
const FEWER_COLLECTIONS = { GOGC: '400' };
/**
 * Gitea's queue in memory notes an item as waiting only after it has handed it over. A worker on another thread can be done by then. The
 * note then stays, and Gitea never checks this pull request again, and refuses its merge. One thread also needs less processor time.
 */
const ONE_THREAD = { GOMAXPROCS: '1' };

export interface GiteaOptions {
  /** Created when missing, and kept. Without it, the data is temporary and is deleted with the server. */
  readonly directory?: string;
  /** 0 takes a free one. */
  readonly port?: number;
  readonly settings?: GiteaSettings;
  /** The administrator's password. Without it, one is generated and kept in the folder. */
  readonly password?: string;
}

export interface GiteaAccess extends GiteaFiles {
  /** Has no slash at its end. */
  readonly url: string;
  readonly port: number;
  readonly admin: { readonly login: typeof ADMIN_LOGIN; readonly password: string };
}

export interface GiteaServer extends GiteaAccess, AsyncDisposable {
  readonly process: OwnedProcess;
}

/** A program that is ready to be started, by `startGitea` or by a supervisor. */
export interface GiteaCommand {
  readonly program: GiteaProgram & Partial<UnprivilegedUser>;
  readonly access: GiteaAccess;
}

/** Prepares the data folder and writes the configuration. */
export async function giteaCommand(
  options: GiteaOptions & { readonly directory: string },
): Promise<GiteaCommand> {
  const files = await openGiteaData(options.directory);
  const port = options.port === undefined || options.port === 0 ? await freePort() : options.port;
  const program = await configureGitea(files, port, options.settings);
  await ensureDatabase(files);
  const password = options.password ?? (await keptPassword(files.directory));
  setAdminPassword(files, password);
  return {
    program: {
      ...program,
      args: [...program.args, 'web'],
      env: { ...program.env, ...FEWER_COLLECTIONS, ...ONE_THREAD },
      ...(await unprivilegedUser()),
    },
    access: { ...files, url: `http://127.0.0.1:${port}`, port, admin: { login: ADMIN_LOGIN, password } },
  };
}

/** Resolves when the server answers. Meant for tests: by default, it hashes passwords with a single round. */
export async function startGitea(options: GiteaOptions = {}): Promise<GiteaServer> {
  const directory = options.directory ?? (await mkdtemp(join(tmpdir(), 'whoosh-gitea-')));
  const security = { PASSWORD_HASH_ALGO: CHEAP_PASSWORD_HASH, ...options.settings?.['security'] };
  await using cleanup = new AsyncDisposableStack();
  if (options.directory === undefined) cleanup.defer(() => removeGiteaData(directory));
  for (let attempt = 1; ; attempt++) {
    const { program, access } = await giteaCommand({
      ...options,
      directory,
      settings: { ...options.settings, security },
    });
    let output = '';
    const server = await OwnedProcess.start({
      ...program,
      onOutput: (chunk) => void (output = (output + chunk.toString()).slice(-OUTPUT_KEPT_CHARS)),
    });
    // Temporary data needs no orderly shutdown.
    cleanup.defer(
      async () => void (await server.stop(options.directory === undefined ? { graceMs: 0 } : {})),
    );
    if (await becomesReady(server, access)) {
      const owned = cleanup.move();
      return { ...access, process: server, [Symbol.asyncDispose]: () => owned.disposeAsync() };
    }
    await server.stop();
    // Between finding a free port and binding it, another process may have taken it.
    const retry =
      attempt < PORT_ATTEMPTS_MAX && options.port !== access.port && /address already in use/.test(output);
    if (!retry) throw new Error(`Gitea did not come up in ${access.directory}:\n${output.trim()}`);
  }
}

async function becomesReady(server: OwnedProcess, access: GiteaAccess): Promise<boolean> {
  const deadlineMs = performance.now() + STEP_MS_MAX;
  while (!server.isOver && performance.now() < deadlineMs) {
    if ((await acceptsAdmin(access)) === true) return true;
    await delay(POLL_EVERY_MS);
  }
  return false;
}

/** True, or why not. Signing in tells this server from another Gitea that took its port. */
async function acceptsAdmin({ url, admin }: GiteaAccess): Promise<true | string> {
  try {
    const response = await fetch(`${url}/api/v1/user`, {
      headers: {
        authorization: `Basic ${Buffer.from(`${admin.login}:${admin.password}`).toString('base64')}`,
      },
      signal: AbortSignal.timeout(ANSWER_TIMEOUT_MS),
    });
    await response.arrayBuffer();
    return response.ok || `it answers ${response.status}`;
  } catch {
    return 'no connection';
  }
}

async function keptPassword(directory: string): Promise<string> {
  const file = join(directory, 'admin-password');
  if (!existsSync(file)) await writeFile(file, generatedPassword(), { mode: 0o600 });
  return await readFile(file, 'utf8');
}
