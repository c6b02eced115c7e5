import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { getCACertificates, setDefaultCACertificates } from 'node:tls';
import { Worker } from 'node:worker_threads';
import { expect, test } from 'vitest';
import { forwardAsset } from './forward-asset.ts';

const KEY_AND_CERTIFICATE =
  'req -x509 -newkey rsa:2048 -nodes -subj /CN=test -addext subjectAltName=IP:127.0.0.1 -keyout -';
/** A thread of its own, so that the host answers while the proxy is blocked. */
const HOST = `const { parentPort, workerData: pem } = require('worker_threads');
const server = require('https').createServer({ key: pem, cert: pem }, (_, response) => response.end('h1 {}'));
server.listen(0, '127.0.0.1', () => parentPort.postMessage(server.address().port));`;

test.each([
  { isTrusted: true, text: 'h1 {}' },
  { isTrusted: false, text: 'DEPTH_ZERO_SELF_SIGNED_CERT' },
])('a host that answers the TLS handshake at once gives $text', async ({ isTrusted, text }) => {
  const pem = execFileSync('openssl', KEY_AND_CERTIFICATE.split(' '), { encoding: 'utf8', stdio: 'pipe' });
  using restore = new DisposableStack();
  restore.adopt(getCACertificates(), setDefaultCACertificates);
  if (isTrusted) setDefaultCACertificates([pem]);
  await using host = new Worker(HOST, { eval: true, workerData: pem });
  const [port] = (await once(host, 'message')) as [number];
  const target = { host: '127.0.0.1', port };
  const dial = async () => {
    const socket = connect(target);
    await once(socket, 'connect');
    process.nextTick(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200));
    return socket;
  };
  await using proxy = createServer((_, response) => {
    forwardAsset({ url: new URL(`https://127.0.0.1:${port}/`), target }, response, dial).catch(
      (cause: NodeJS.ErrnoException) => response.end(cause.code),
    );
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const answer = await fetch(`http://127.0.0.1:${(proxy.address() as AddressInfo).port}`);
  expect(await answer.text()).toBe(text);
});
