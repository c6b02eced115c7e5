import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';

export interface Tunnel extends AsyncDisposable {
  /** On 127.0.0.1. */
  readonly port: number;
}

const PROGRAM = `
  const [host, port] = process.argv.slice(1);
  const socket = require('node:net').connect(Number(port), host);
  socket.on('close', () => process.exit());
  process.stdin.pipe(socket).pipe(process.stdout);
`;

/**
 * Leads from a port of this machine to a server that a container reaches. The network of a stack is closed for other programs. The container
 * needs Node.
 */
export async function openTunnel(
  docker: string,
  container: string,
  server: { readonly host: string; readonly port: number },
): Promise<Tunnel> {
  const sockets = new Set<Socket>();
  const listener = createServer((socket) => {
    sockets.add(socket);
    const args = ['exec', '-i', container, 'node', '-e', PROGRAM, server.host, String(server.port)];
    const child = spawn(docker, args, { stdio: ['pipe', 'pipe', 'ignore'] });
    const close = () => {
      sockets.delete(socket);
      socket.destroy();
      child.kill();
    };
    for (const stream of [socket, child, child.stdin, child.stdout]) stream.on('error', close);
    socket.on('close', close);
    child.on('exit', close);
    socket.pipe(child.stdin);
    child.stdout.pipe(socket);
  });
  listener.listen(0, '127.0.0.1');
  await once(listener, 'listening');
  return {
    port: (listener.address() as AddressInfo).port,
    async [Symbol.asyncDispose]() {
      for (const socket of sockets) socket.destroy();
      listener.close();
      await once(listener, 'close');
    },
  };
}
