/** The first process of a sandbox. It starts all others, so that they share its isolation. The sandbox ends with it. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { connect, createServer, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { FILE_OPERATIONS } from './file-operations.ts';
import { encode, type Exit, type Operations, type Request, unwrap } from './protocol.ts';
import { acceptsConnections, joinSockets } from './sockets.ts';

const [, , socketPath = ''] = process.argv;
// Scripts end their servers with `pkill node`, or with `kill` for all processes.
process.title = 'whoosh-sandbox';
for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP', 'SIGUSR1']) process.on(signal, () => undefined);

// When the machine lacks memory, the kernel kills these processes before those of WHOOSH. Landlock has set it already.
await writeFile('/proc/self/oom_score_adj', '1000').catch(() => undefined);

const exits = new Map<number, Promise<Exit>>();

/** The stream is paused, because a child process may get it. */
function openStream(key: string): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connect({ path: socketPath, allowHalfOpen: true }).pause().on('error', reject);
    socket.write(key, (error) => (error ? reject(error) : resolve(socket)));
  });
}

const OPERATIONS: Operations = {
  ...FILE_OPERATIONS,
  async start({ program, args, cwd, env }, keys) {
    const streams = await Promise.all(
      keys.map(async (key) => (key === null ? undefined : await openStream(key))),
    );
    try {
      const child = spawn(program, args, {
        cwd,
        env,
        detached: true,
        stdio: streams.map((each) => each ?? 'ignore'),
      });
      const exit = new Promise<Exit>((resolve) =>
        child.on('exit', (code, signal) => resolve({ code, signal })),
      );
      await once(child, 'spawn');
      exits.set(child.pid ?? 0, exit);
      return child.pid ?? 0;
    } finally {
      for (const stream of streams) stream?.destroy();
    }
  },
  wait(pid) {
    const exit = exits.get(pid);
    exits.delete(pid);
    return exit ?? Promise.reject(new Error('no such process'));
  },
  signal: (pid, signal) => Promise.try(() => process.kill(pid, signal)).catch(() => false),
  async listen(port, key) {
    const server = createServer({ allowHalfOpen: true, pauseOnConnect: true, noDelay: true }, (client) => {
      client.on('error', () => undefined);
      openStream(key).then(
        (outside) => joinSockets(client, outside),
        () => client.destroy(),
      );
    });
    await once(server.listen(port, '127.0.0.1'), 'listening');
  },
  accepts: acceptsConnections,
};

createInterface({ input: process.stdin })
  .on('line', (line) => {
    const { id, name, args } = JSON.parse(line) as Request;
    const operation = OPERATIONS[name] as (...args: unknown[]) => Promise<unknown>;
    void Promise.try(operation, ...args.map(unwrap))
      .then(
        (value) => ({ id, value }),
        (error: Error) => ({ id, error: error.message }),
      )
      .then((reply) => process.stdout.write(encode(reply)));
  })
  .on('close', () => process.exit());
