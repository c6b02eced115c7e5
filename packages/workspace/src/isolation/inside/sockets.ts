import { connect, type Socket } from 'node:net';

const CONNECT_TIMEOUT_MS = 1_000;

/** Passes the bytes both ways, until both sides have ended or one has failed. Both sockets must allow half-open connections. */
export function joinSockets(one: Socket, other: Socket): void {
  const pass = (from: Socket, to: Socket) =>
    from
      .on('error', () => to.destroy())
      .on('close', () => to.destroySoon())
      .pipe(to);
  pass(one, other);
  pass(other, one);
}

export async function acceptsConnections(port: number): Promise<boolean> {
  const accepts = (host: string) =>
    new Promise<boolean>((resolve) => {
      const end = (isOpen: boolean) => () => {
        socket.destroy();
        resolve(isOpen);
      };
      const socket = connect({ host, port, timeout: CONNECT_TIMEOUT_MS });
      socket.on('connect', end(true)).on('error', end(false)).on('timeout', end(false));
    });
  return (await accepts('127.0.0.1')) || (await accepts('::1'));
}
