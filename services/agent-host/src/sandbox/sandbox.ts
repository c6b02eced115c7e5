import { mkdir, mkdtemp, realpath } from 'node:fs/promises';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { deleteFolder } from '@whoosh/lifecycle';
import { type Operations } from './inside/protocol.ts';
import { joinSockets } from './inside/sockets.ts';
import { isInside, type Isolation, type OwnFiles } from './isolation.ts';
import { RunningSandbox } from './running-sandbox.ts';
import { type ProcessOptions, SandboxedProcess } from './sandboxed-process.ts';

/** The port of the egress proxy in each sandbox. Tests of repositories rarely want it, unlike 3128. */
export const PROXY_PORT = 31_283;
const FOLDER = { recursive: true, mode: 0o700 } as const;

/** What all sandboxes of a round have. An addition reaches those that start afterwards. */
export interface Shared {
  readonly isolation: Isolation;
  /** Each start gets a new folder in it. */
  readonly temporaryFolder: string;
  readonly readable: Set<string>;
  /** Ports of the machine's loopback. */
  readonly ports: Set<number>;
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
    await running[Symbol.asyncDispose]();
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
    const { isolation, temporaryFolder, readable, ports } = this.#shared;
    this.#listening.clear();
    const create = async (prefix: string) => resources.adopt(await mkdtemp(prefix), deleteFolder);
    await mkdir(temporaryFolder, FOLDER);
    // Bubblewrap creates mount points in these folders, so they must not contain the links of an earlier start.
    const folder = await create(`${temporaryFolder}/`);
    const socket = join(await create(join(isolation.socketFolder, 'whoosh-sandbox-')), 'socket');
    const files = { ...this.#own, writable: this.#folders, readable: [...readable], folder, socket };
    const running = resources.use(new RunningSandbox(isolation, files));
    const { proxy } = isolation;
    await Promise.all([
      proxy &&
        running.call(
          'listen',
          PROXY_PORT,
          running.expect((stream) => proxy.accept(stream)),
        ),
      ...[...ports, ...this.#ports].map((port) => this.#listen(running, port)),
    ]);
    return running;
  }

  /** Another program of the machine can get a port after the host has closed it. */
  async #listen(running: RunningSandbox, port: number): Promise<void> {
    if (this.#shared.isolation.proxy === undefined || this.#listening.has(port)) return;
    this.#listening.add(port);
    const pass = (stream: Socket) => {
      if (!this.#ports.has(port) && !this.#shared.ports.has(port)) stream.destroy();
      else joinSockets(stream, connect({ host: '127.0.0.1', port, allowHalfOpen: true, noDelay: true }));
    };
    await running.call('listen', port, running.expect(pass));
  }
}
