import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { refusedConnections } from './refused-connections.ts';

test.for([
  ['the reasons', '{"refused":[{"reason":"a"},{"reason":"b"},{"reason":"a"}]}', ['a', 'b']],
  ['another page', '<html>', []],
  ['another object', '{}', []],
] as const)('reads %s of a proxy', async ([, body, expected]) => {
  const paths: string[] = [];
  const server = createServer((request, response) => {
    paths.push(request.url ?? '');
    response.end(body);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const proxy = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  expect(await refusedConnections(performance.now() - 5_000, proxy)).toEqual(expected);
  expect(paths[0]).toMatch(/^\/refused\?within=\d+$/);
  server.close();
  server.closeAllConnections();
});

test('asks nobody without a proxy', async () => {
  expect(await refusedConnections(0, '')).toEqual([]);
});
