import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { mcpNotices } from './mcp-notices.ts';

/** The server answers with the status in the header `x-status`, and never ends an answer. */
async function startServer() {
  const server = createServer(({ headers }, response) => {
    if (headers['x-status']) response.writeHead(Number(headers['x-status'])).flushHeaders();
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/mcp?key=secret`;
  return { url, [Symbol.dispose]: () => server.close().closeAllConnections() };
}

test('a program, and an address that answers, need no notice', async () => {
  using server = await startServer();
  const answering = (status: string) => ({ url: server.url, headers: { 'x-status': status } });
  const servers = { a: answering('200'), b: answering('405'), c: { command: ['server'] } };
  expect(await mcpNotices({ mcp_servers: servers })).toEqual([]);
});

test('a server that rejects the key, is silent or has stopped is named without its address', async () => {
  const server = await startServer();
  const noticesOf = (headers: Record<string, string>, msMax?: number) =>
    mcpNotices({ mcp_servers: { docs: { url: server.url, headers } } }, msMax);
  const notices = [...(await noticesOf({ 'x-status': '401' })), ...(await noticesOf({}, 50))];
  server[Symbol.dispose]();
  notices.push(...(await noticesOf({})));
  expect(notices).toEqual([
    expect.stringContaining('`docs` answers with the status 401'),
    expect.stringContaining('`docs` does not answer in time'),
    expect.stringContaining('`docs` cannot be reached'),
  ]);
  expect(notices.join()).not.toContain('secret');
});
