import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import { type AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { expect, onTestFinished, test } from 'vitest';
import { exchange, type HttpRequest } from './exchange.ts';
import { networkProblem } from './network-problem.ts';

const JSON_TYPE = { 'content-type': 'application/json;charset=utf-8' };
const MIB = 1_048_576;

async function serve(listener: RequestListener) {
  const server = createServer(listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const limits = { signals: [], timeoutMs: 60_000, bytesMax: MIB, read: undefined };
  const send = (request: Partial<HttpRequest> = {}) =>
    exchange({ method: 'GET', url, headers: {}, body: undefined, ...limits, ...request });
  return { url, send };
}

test.each([
  ['JSON', JSON_TYPE, '{"a":"ä"}', { a: 'ä' }],
  ['JSON with a NUL and half of a character', JSON_TYPE, String.raw`["a\u0000","\uD83D"]`, ['a', '\uFFFD']],
  ['broken JSON as text', JSON_TYPE, '{"a', '{"a'],
  ['text that looks like JSON as text', { 'content-type': 'text/plain' }, '1\0', '1'],
  ['packed JSON', { ...JSON_TYPE, 'content-encoding': 'gzip' }, gzipSync('[1]'), [1]],
])('reads %s', async (_name, headers, body, data) => {
  const { send } = await serve((_request, response) => response.writeHead(200, headers).end(body));
  expect((await send()).data).toEqual(data);
});

test('sends the body of a DELETE, and uses its connection again', async () => {
  const ports = new Set<number | undefined>();
  const { send } = await serve((request, response) => {
    ports.add(request.socket.remotePort);
    void text(request).then((body) => response.writeHead(200, JSON_TYPE).end(body));
  });
  for (const body of [{ a: 'ä' }, [2]]) expect((await send({ method: 'DELETE', body })).data).toEqual(body);
  expect(ports.size).toBe(1);
});

test('rejects a response that is too large after unpacking', async () => {
  const body = gzipSync(Buffer.alloc(MIB + 1));
  const { send } = await serve((_request, response) =>
    response.writeHead(200, { 'content-encoding': 'gzip' }).end(body),
  );
  expect(await send()).toMatchObject({ status: 413, data: { message: 'the response is larger than 1 MiB' } });
});

test('rejects a response that stalls, is cut, or is no longer wanted', async () => {
  const stop = new AbortController();
  const { url, send } = await serve((request, response) => {
    response.writeHead(200, JSON_TYPE).write('[', () => {
      if (request.url === '/cut') request.socket.destroy();
      if (request.url === '/stop') stop.abort();
    });
  });
  await expect(send({ timeoutMs: 50 })).rejects.toThrow('timeout after 0.05 s');
  await expect(send({ url: `${url}/cut` })).rejects.toMatchObject({ code: 'ECONNRESET' });
  await expect(send({ url: `${url}/stop`, signals: [stop.signal] })).rejects.toThrow('cancelled');
});

test('an https address of a plain server gives the advice to change it', async () => {
  const { url, send } = await serve((_request, response) => response.end());
  const error = await send({ url: url.replace('http', 'https') }).catch((cause: unknown) => cause);
  expect(networkProblem(error, url).reason).toContain('does not use https');
});
