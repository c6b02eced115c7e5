import { createServer } from 'node:http';
import { type AddressInfo } from 'node:net';
import { ForbiddenAddressError, parseNetwork } from '@whoosh/lifecycle/allowed-addresses';
import { expect, test } from 'vitest';
import { postToAgent } from './post-to-agent.ts';

const LOOPBACK = ['127.0.0.0/8', '::1/128'].map(parseNetwork);

async function startServer(status: number, headers: Record<string, string> = {}) {
  const paths: string[] = [];
  const server = createServer((request, response) => {
    paths.push(request.url ?? '');
    response.writeHead(status, headers).end();
  });
  await new Promise<void>((resolve) => {
    server.listen(0, '127.0.0.1', resolve);
  });
  const { port } = server.address() as AddressInfo;
  return {
    port,
    paths,
    async [Symbol.asyncDispose]() {
      server.closeAllConnections();
      await new Promise((resolve) => {
        server.close(resolve);
      });
    },
  };
}

const options = { body: {}, signal: AbortSignal.timeout(10_000) };

test.for(['127.0.0.1', 'localhost', '2130706433', '[::ffff:127.0.0.1]'])(
  'sends nothing to %s while its network is not allowed',
  async (host) => {
    await using server = await startServer(200);
    const url = new URL(`http://${host}:${server.port}/`);
    await expect(postToAgent(url, { ...options, networks: [] })).rejects.toThrow(ForbiddenAddressError);
    expect(server.paths).toEqual([]);
  },
);

test.for(['127.0.0.1', 'localhost'])('posts to %s when its network is allowed', async (host) => {
  await using server = await startServer(202);
  const url = new URL(`http://${host}:${server.port}/offers`);
  expect(await postToAgent(url, { ...options, networks: LOOPBACK })).toBe(202);
  expect(server.paths).toEqual(['/offers']);
});

test('does not follow a redirect', async () => {
  await using server = await startServer(307, { location: '/elsewhere' });
  const url = new URL(`http://127.0.0.1:${server.port}/`);
  expect(await postToAgent(url, { ...options, networks: LOOPBACK })).toBe(307);
  expect(server.paths).toEqual(['/']);
});
