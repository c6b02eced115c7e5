import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { type NatsServer, startNatsServer } from '@whoosh/servers';
import { freePort } from '@whoosh/servers/processes';
import { temporaryDirectory } from '@whoosh/servers/testing';
import { until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { natsClusterConfiguration } from '../src/stack/nats-configuration.ts';

/** The reconnection of a route takes a second. */
const CONNECTED_MS = 5_000;

/** Starts two NATS servers that check the first of their passwords. Does a message reach a subscriber of the other server? */
async function areConnected(first: readonly string[], second: readonly string[]): Promise<boolean> {
  await using directory = await temporaryDirectory();
  await using started = new AsyncDisposableStack();
  const ports = [await freePort(), await freePort()];
  const start = async (passwords: readonly string[], at: number) => {
    const config = natsClusterConfiguration(passwords, ['127.0.0.1'])
      .replace('port: 6222', `listen: "127.0.0.1:${ports[at]}"`)
      .replaceAll('6222', String(ports[1 - at]));
    const server = await startNatsServer({
      directory: join(directory.path, String(at)),
      jetstream: false,
      config: `server_name: n${at}\n${config}`,
    });
    started.defer(async () => void (await server.process.stop()));
    return server;
  };
  const [sender, receiver] = [client(await start(first, 0)), client(await start(second, 1))];
  started.defer(() => [sender, receiver].forEach((socket) => socket.destroy()));
  let received = '';
  receiver.on('data', (chunk) => (received += chunk.toString()));
  receiver.write('SUB probe 1\r\n');
  const isReceived = () => {
    sender.write('PUB probe 0\r\n\r\n');
    return Promise.resolve(received.includes('MSG probe'));
  };
  return await until(isReceived, { timeoutMs: CONNECTED_MS }).catch(() => false);
}

function client({ port }: NatsServer): Socket {
  const socket = connect(port, '127.0.0.1');
  socket.write('CONNECT {"verbose":false}\r\n');
  return socket;
}

test('servers with the former and the new password of routes are connected while it changes', async () => {
  expect(await areConnected(['old', 'new'], ['new', 'old'])).toBe(true);
  expect(await areConnected(['old'], ['new'])).toBe(false);
});
