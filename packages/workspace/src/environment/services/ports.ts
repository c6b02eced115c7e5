import { randomInt } from 'node:crypto';
import { createServer, type Server } from 'node:net';

/** Below the ports that the system gives to outgoing connections. */
const PORT_MIN = 10_000;
const PORT_COUNT = 5_000;
const LOCK_PORT_MIN = 20_000;
/** A prime gives different locks to ports such as 5432 and 15432. */
const LOCK_PORT_COUNT = 4_999;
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

/** Returns undefined while other work of WHOOSH in this network has the lock of this port. The lock is a port too, so it ends with its process. */
export async function lockPort(port: number): Promise<Disposable | undefined> {
  const lock = await listen(LOCK_PORT_MIN + (port % LOCK_PORT_COUNT));
  return lock && { [Symbol.dispose]: () => void lock.close() };
}

function listen(port: number): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy()).unref();
    server.on('error', () => resolve(undefined)).listen(port, '127.0.0.1', () => resolve(server));
  });
}
