import { mkdir, mkdtemp, realpath, writeFile } from 'node:fs/promises';
import { connect, type Socket } from 'node:net';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { deleteFolder } from '@whoosh/lifecycle';
import { isInside, type Mount, sandboxArguments, USER } from './domain/mounts.ts';
import { HOST_SOCKET, type Operations } from './inside/protocol.ts';
import { joinSockets } from './inside/sockets.ts';
import { type Limits } from './limits.ts';
import { type MachineFiles } from './machine-files.ts';
import { RunningSandbox } from './running-sandbox.ts';
import { type ProcessOptions, SandboxedProcess } from './sandboxed-process.ts';

/** The port of the egress proxy in each sandbox. Tests of repositories rarely want it, unlike 3128. */
export const PROXY_PORT = 31_283;
const FOLDER = { recursive: true, mode: 0o700 } as const;

/** What all sandboxes of a round have. An addition reaches those that start afterwards. */
export interface Shared {
  readonly bubblewrap: string;
  readonly machine: MachineFiles;
  readonly limits: Limits;
  /** Each start gets a new folder in it. */
  readonly temporaryFolder: string;
  readonly readable: Set<string>;
  /** Ports of the machine's loopback. */
  readonly ports: Set<number>;
  /** The texts of files in `/tmp`, by name. */
  readonly texts: Map<string, string>;
  readonly toProxy: (stream: Socket) => void;
}

export interface OwnFiles {
  /** Its own files. */
  readonly writable: readonly string[];
  /** Files of the operator's home folder. With them, the sandbox has an otherwise empty folder at its path. */
  readonly login?: readonly Mount[] | undefined;
}

interface Start {
  readonly running: Promise<RunningSandbox>;
  /** Also after its temporary files are deleted. */
  readonly ended: Promise<unknown>;
  readonly readable: number;
}

/** The only place where the files of some folders are used. It starts when it is needed, and again after it has ended. */
export class Sandbox {
  readonly #shared: Shared;
  readonly #own: OwnFiles;
  readonly #ports = new Set<number>();
  /** Also the real paths. */
  readonly #folders: readonly string[];
  #start: Start | undefined;
  /** The ports on which the present start listens. */
  readonly #listening = new Set<number>();

  private constructor(shared: Shared, own: OwnFiles, folders: readonly string[]) {
    this.#shared = shared;
    this.#own = own;
    this.#folders = folders;
  }

  static async create(shared: Shared, own: OwnFiles): Promise<Sandbox> {
    await Promise.all(own.writable.map((folder) => mkdir(folder, FOLDER)));
    const real = await Promise.all(own.writable.map((folder) => realpath(folder)));
    return new Sandbox(shared, own, [...new Set([...own.writable, ...real])]);
  }

  has(path: string): boolean {
    return this.#folders.some((folder) => isInside(path, folder));
  }

  async call<Name extends keyof Operations>(
    name: Name,
    ...args: Parameters<Operations[Name]>
  ): Promise<Awaited<ReturnType<Operations[Name]>>> {
    return await (await this.#running()).call(name, ...args);
  }

  spawn(options: ProcessOptions): SandboxedProcess {
    return new SandboxedProcess(this.#running(), options);
  }

  /** Opens a port of the machine's loopback under the same number, until dispose. */
  async forward(port: number): Promise<Disposable> {
    const running = await this.#running();
    this.#ports.add(port);
    await this.#listen(running, port);
    return { [Symbol.dispose]: () => void this.#ports.delete(port) };
  }

  /** Call it before anything runs that must last. */
  async includeShared(): Promise<void> {
    if (this.#start?.readable !== this.#shared.readable.size) await this.stop();
  }

  /** Afterwards no process can change its files. */
  async stop(): Promise<void> {
    const start = this.#start;
    this.#start = undefined;
    await start?.running.then(
      (running) => running[Symbol.asyncDispose](),
      () => undefined,
    );
    await start?.ended;
  }

  async #running(): Promise<RunningSandbox> {
    const start = (this.#start ??= this.#begin());
    const running = await start.running;
    if (!running.hasEnded) return running;
    if (this.#start === start) this.#start = this.#begin();
    return await (this.#start ??= this.#begin()).running;
  }

  #begin(): Start {
    const resources = new AsyncDisposableStack();
    const running = this.#run(resources);
    const ended = running
      .then(({ ended: end }) => end)
      .catch(() => undefined)
      .then(() => resources.disposeAsync())
      .catch(() => undefined);
    return { running, ended, readable: this.#shared.readable.size };
  }

  async #run(resources: AsyncDisposableStack): Promise<RunningSandbox> {
    const { bubblewrap, machine, limits, temporaryFolder, readable, ports, texts, toProxy } = this.#shared;
    const { writable, login } = this.#own;
    this.#listening.clear();
    const create = async (prefix: string) => resources.adopt(await mkdtemp(prefix), deleteFolder);
    await mkdir(temporaryFolder, FOLDER);
    // Bubblewrap creates mount points in these folders, so they must not contain the links of an earlier start.
    const folder = await create(`${temporaryFolder}/`);
    // The path of a socket has at most 107 bytes.
    const socket = join(await create('/tmp/whoosh-sandbox-'), 'socket');
    const etc = {
      passwd: `${USER.name}:x:${USER.id}:${USER.id}::${writable[0]}/home:/bin/sh\n`,
      group: `${USER.name}:x:${USER.id}:\n`,
      hosts: '127.0.0.1 localhost\n::1 localhost\n',
    };
    const empty = Object.entries({
      tmp: '/tmp',
      shm: '/dev/shm',
      var: '/var/tmp',
      ...(login && { home: homedir() }),
    });
    await Promise.all(empty.map(([name]) => mkdir(join(folder, name))));
    const written = [
      ...Object.entries(etc),
      ...[...texts].map(([name, text]) => [`tmp/${name}`, text] as const),
    ];
    await Promise.all(written.map(([name, text]) => writeFile(join(folder, name), text)));
    const mounts: Mount[] = [
      ...machine.mounts,
      ...[...readable].map((path): Mount => ({ path, access: 'read' })),
      ...Object.keys(etc).map((name): Mount => ({
        path: `/etc/${name}`,
        access: 'read',
        source: join(folder, name),
      })),
      ...empty.map(([name, path]): Mount => ({ path, access: 'write', source: join(folder, name) })),
      { path: HOST_SOCKET, access: 'read', source: socket },
      ...(login ?? []),
      ...this.#folders.map((path): Mount => ({ path, access: 'write' })),
    ];
    const running = resources.use(
      new RunningSandbox({ bubblewrap, arguments: sandboxArguments(mounts, machine.links), socket, limits }),
    );
    await Promise.all([
      running.call('listen', PROXY_PORT, running.expect(toProxy)),
      ...[...ports, ...this.#ports].map((port) => this.#listen(running, port)),
    ]);
    return running;
  }

  /** Another program of the machine can get a port after the host has closed it. */
  async #listen(running: RunningSandbox, port: number): Promise<void> {
    if (this.#listening.has(port)) return;
    this.#listening.add(port);
    const pass = (stream: Socket) => {
      if (!this.#ports.has(port) && !this.#shared.ports.has(port)) stream.destroy();
      else joinSockets(stream, connect({ host: '127.0.0.1', port, allowHalfOpen: true, noDelay: true }));
    };
    await running.call('listen', port, running.expect(pass));
  }
}
