import { randomInt } from 'node:crypto';
import { createServer, type Server } from 'node:net';

/** Below the ports that the system gives to outgoing connections. */
const PORT_MIN = 10_000;
const PORT_COUNT = 5_000;
const TRIES_MAX = 200;

export interface ReservedPort extends Disposable {
  readonly port: number;
}

/**
 * A free port that no other process gets. A service opens its port later and may restart, so this process listens on a second port, which stands
 * for the first. The system releases it when the process ends.
 */
export async function reservePort(): Promise<ReservedPort> {
  for (let tries = 0; tries < TRIES_MAX; tries += 1) {
    const port = PORT_MIN + randomInt(PORT_COUNT);
    const reservation = await listen(port + PORT_COUNT);
    if (reservation === undefined) continue;
    const probe = await listen(port);
    if (probe !== undefined) {
      await new Promise((resolve) => probe.close(resolve));
      return { port, [Symbol.dispose]: () => void reservation.close() };
    }
    reservation.close();
  }
  throw new Error(`No free port for a service was found between ${PORT_MIN} and ${PORT_MIN + PORT_COUNT}.`);
}

function listen(port: number): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy()).unref();
    server.on('error', () => resolve(undefined)).listen(port, '127.0.0.1', () => resolve(server));
  });
}
