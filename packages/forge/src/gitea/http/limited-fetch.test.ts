import { createServer } from 'node:http';
import { type AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { limitedFetch } from './limited-fetch.ts';

const MIB = 1_048_576;
const server = createServer((request, response) => {
  const bytes = Number(request.url?.slice(1));
  response.writeHead(bytes === 0 ? 204 : 200, { 'x-total-count': '3' });
  response.end(Buffer.alloc(bytes, 'a'));
});
let url = '';
beforeAll(async () => {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
});
afterAll(() => void server.close());

test.each([0, 1, MIB])('returns a response of %i bytes with its headers', async (bytes) => {
  const response = await limitedFetch(MIB)(`${url}/${bytes}`);
  expect([response.ok, response.headers.get('x-total-count')]).toEqual([true, '3']);
  expect((await response.text()).length).toBe(bytes);
});

test('rejects a larger response, and names the limit', async () => {
  const response = await limitedFetch(MIB)(`${url}/${MIB + 1}`);
  expect(response.status).toBe(413);
  expect(await response.json()).toEqual({ message: 'the response is larger than 1 MiB' });
});
