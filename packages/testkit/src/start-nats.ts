import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startNatsServer, type NatsServer, type NatsServerOptions } from '@whoosh/servers';
import { timed } from './time-use.ts';

export interface TestNats extends AsyncDisposable {
  readonly url: string;
  readonly monitoringUrl: string;
  readonly port: number;
  readonly pid: number;
  /** Returns at once for SIGSTOP and SIGCONT, and after the end of the process for every other signal. */
  kill(signal: NodeJS.Signals): Promise<void>;
  /** Starts the server again with the same port and data. Stops a running one first. `losesStore` deletes the streams in between. */
  restart(options?: { readonly losesStore: boolean }): Promise<void>;
}

type TestNatsOptions = Pick<NatsServerOptions, 'jetstream' | 'config' | 'env' | 'onOutput'>;

/** Starts a nats-server on a free port for one test. Dispose stops it and deletes its data. */
export async function startNats(options: TestNatsOptions = {}): Promise<TestNats> {
  const directory = await mkdtemp(join(tmpdir(), 'whoosh-nats-'));
  let server: NatsServer;
  try {
    server = await timed('NATS', () => startNatsServer({ directory, ...options }));
  } catch (cause) {
    await rm(directory, { recursive: true, force: true });
    throw cause;
  }
  const { url, port } = server;
  return {
    url,
    port,
    get monitoringUrl() {
      return server.monitoringUrl;
    },
    get pid() {
      return server.process.pid;
    },
    async kill(signal) {
      server.process.signal(signal);
      if (signal !== 'SIGSTOP' && signal !== 'SIGCONT') await server.process.exited;
    },
    async restart({ losesStore } = { losesStore: false }) {
      await server.process.stop();
      if (losesStore) await rm(join(directory, 'store'), { recursive: true });
      server = await startNatsServer({ directory, port, ...options });
    },
    async [Symbol.asyncDispose]() {
      await server.process.stop();
      await rm(directory, { recursive: true, force: true });
    },
  };
}
