/** The answers are those of a real Docker Engine. The tests of the project `swarm` use one. */
import { createServer, type RequestListener } from 'node:http';
import { once } from 'node:events';
import { type AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { isTemporary } from '../runtime/agent-runtime.ts';
import { DockerClient } from './docker-client.ts';
import { findNetwork } from './find-network.ts';

async function withEngine(
  answer: RequestListener,
  use: (docker: DockerClient) => Promise<void>,
): Promise<void> {
  const server = createServer(answer);
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  try {
    await use(new DockerClient(`tcp://127.0.0.1:${(server.address() as AddressInfo).port}`));
  } finally {
    server.closeAllConnections();
    server.close();
  }
}

const json =
  (status: number, body: unknown): RequestListener =>
  (_request, response) => {
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  };

test('names the address when no engine answers', async () => {
  const docker = new DockerClient('unix:///nowhere/docker.sock');
  await expect(docker.request((engine) => engine.listServices())).rejects.toMatchObject({
    problem: 'unreachable',
    message: 'no Docker Engine answers at unix:///nowhere/docker.sock',
  });
});

test('says how a node becomes a manager', async () => {
  const message = 'This node is not a swarm manager. Use "docker swarm init" …';
  await withEngine(json(503, { message }), async (docker) => {
    await expect(docker.request((engine) => engine.listServices())).rejects.toMatchObject({
      problem: 'not_a_manager',
      message: expect.stringContaining('`docker swarm init`') as string,
    });
  });
});

test('gives up on an engine that never answers', async () => {
  await withEngine(
    () => undefined,
    async (docker) => {
      await expect(docker.request((engine) => engine.listServices(), 20)).rejects.toMatchObject({
        problem: 'unreachable',
      });
    },
  );
});

test('a missing object is no error where it may be missing', async () => {
  await withEngine(json(404, { message: 'service x not found' }), async (docker) => {
    expect(await docker.requestIfExists((engine) => engine.getService('x').remove())).toBeUndefined();
  });
  await withEngine(json(500, { message: 'disk full' }), async (docker) => {
    await expect(docker.requestIfExists((engine) => engine.getService('x').remove())).rejects.toThrow(
      'disk full',
    );
  });
});

test.each([
  ['its exact name', ['chorus_net', 'a_chorus_net'], 'chorus_net'],
  ['the name of its stack before it', ['old-chorus_net', 'a_chorus_net'], 'a_chorus_net'],
] as const)('finds a network by %s', async (_how, names, expected) => {
  await withEngine(
    json(
      200,
      names.map((name) => ({ Name: name, Id: name })),
    ),
    async (docker) => {
      expect(await findNetwork(docker, 'chorus_net')).toBe(expected);
    },
  );
});

test.each([
  ['missing', ['old-chorus_net'], /does not exist/],
  ['ambiguous', ['a_chorus_net', 'b_chorus_net'], /a_chorus_net, b_chorus_net/],
] as const)('rejects a network that is %s', async (_how, names, message) => {
  await withEngine(
    json(
      200,
      names.map((name) => ({ Name: name, Id: name })),
    ),
    async (docker) => {
      await expect(findNetwork(docker, 'chorus_net')).rejects.toThrow(message);
    },
  );
});

test('sends the oldest API version that suits agents and the engine, also after an upgrade of the engine', async () => {
  let oldest = '1.12';
  const answer: RequestListener = (request, response) => {
    const version = /^\/v(1\.\d+)\//.exec(request.url ?? '')?.[1] ?? '';
    if (request.url === '/version') json(200, { MinAPIVersion: oldest })(request, response);
    else if (version < oldest) json(400, { message: 'client version is too old' })(request, response);
    else json(200, [version])(request, response);
  };
  await withEngine(answer, async (docker) => {
    const list = () => docker.request((engine) => engine.listServices());
    expect(await list()).toEqual(['1.41']);
    oldest = '1.44';
    await expect(list()).rejects.toThrow('too old');
    expect(await list()).toEqual(['1.44']);
  });
});

test.each([
  [503, 'Swarm is encrypted and needs to be unlocked', true],
  [500, 'rpc error: code = Unavailable desc = connection error', true],
  [403, 'not allowed', false],
  [400, 'invalid reference format', false],
])('after the answer %i "%s", an agent keeps its attempt: %s', async (status, message, expected) => {
  await withEngine(json(status, { message }), async (docker) => {
    const cause = await docker
      .requestIfExists((engine) => engine.listServices())
      .catch((error: unknown) => error);
    expect(cause).toMatchObject({ message: expect.stringContaining(message) as string });
    expect(isTemporary(cause)).toBe(expected);
  });
});
