/** A network namespace without a way out, in which servers of the test stand for the internet and for a private network. */
import { once } from 'node:events';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';

/** Only `machine` belongs to an interface. */
export const ADDRESSES = { public: '11.0.0.1', machine: '11.0.1.1', private: '10.0.7.1' };

const SET_UP = `set -e; PATH=$PATH:/usr/sbin:/sbin
ip link set lo up; ip address add ${ADDRESSES.machine}/24 dev lo
for address in ${ADDRESSES.public} ${ADDRESSES.private}; do ip route add local $address dev lo; done
mount --bind "$0/hosts" /etc/hosts
exec "$@"`;
/** Passes each address to a socket of the test, and then starts the command. */
const FORWARD = `const [folder, addresses, ...command] = process.argv.slice(1);
const listening = addresses.split(' ').map((address) => {
  const [host, port] = address.split(':');
  return events.once(net.createServer((client) => {
    const server = net.connect(folder + '/' + address);
    stream.pipeline(client, server, client, () => {});
  }).listen(port, host), 'listening');
});
Promise.all(listening).then(() =>
  child_process.spawn('setpriv', ['--pdeathsig', 'KILL', ...command], { stdio: 'inherit' }).on('exit', process.exit));`;

/** Connects a client with a server of the test. */
export function forward(client: Socket, port: number): void {
  const server = connect({ host: '127.0.0.1', port, allowHalfOpen: true });
  client.on('error', () => server.destroy()).pipe(server);
  server.on('error', () => client.destroy()).pipe(client);
}

/** Listens on a free port of the real loopback until the end of the test. */
export async function serve(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

/**
 * Returns the command that starts a program in the namespace.
 *
 * @param ports of the test's servers, by their `address:port` in the namespace
 * @param names the lines of its `/etc/hosts`
 */
export async function openNetwork(
  ports: Readonly<Record<string, number>>,
  names: readonly string[],
): Promise<string[]> {
  const folder = mkdtempSync('/tmp/whoosh-network-');
  chmodSync(folder, 0o755);
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'hosts'), ['127.0.0.1 localhost', ...names, ''].join('\n'));
  for (const [address, port] of Object.entries(ports)) {
    const server = createServer({ allowHalfOpen: true }, (client) => forward(client, port));
    await once(server.listen({ path: join(folder, address), writableAll: true }), 'listening');
    onTestFinished(() => void server.close());
  }
  const program = [
    process.execPath,
    '--input-type=commonjs',
    '-e',
    FORWARD,
    folder,
    Object.keys(ports).join(' '),
  ];
  return ['unshare', '--map-root-user', '--net', '--mount', 'sh', '-c', SET_UP, folder, ...program];
}
