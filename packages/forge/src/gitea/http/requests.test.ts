import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { type AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { openLog } from '@whoosh/lifecycle/telemetry';
import { GiteaRequests } from './requests.ts';

/** A server that responds with the statuses in `answers`, and with 200 after the last one. `cut` closes the connection. */
async function serve(answers: (number | 'cut')[]) {
  const asked: string[] = [];
  const answer = (request: IncomingMessage, response: ServerResponse): void => {
    asked.push(request.method ?? '');
    const next = answers.shift() ?? 200;
    if (next === 'cut') request.socket.destroy();
    else
      response
        .writeHead(next, { 'content-type': 'application/json', 'retry-after': '0' })
        .end(JSON.stringify({ id: 7 }));
  };
  const server = createServer(answer);
  const { promise: listening, resolve } = Promise.withResolvers<void>();
  server.listen(0, '127.0.0.1', resolve);
  await listening;
  const requests = new GiteaRequests({
    connection: {
      current: {
        baseUrl: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
        token: { reveal: () => 'secret' },
      },
    },
    retriesMax: 3,
    retryDelayMs: 1,
    debugUrls: false,
    log: openLog({ service: 'test', level: 'silent', pretty: false }),
  });
  return { asked, requests, [Symbol.dispose]: () => void server.close() };
}

test.each([500, 504, 'cut'] as const)(
  'does not repeat a POST after %s: Gitea may have created the object',
  async (failure) => {
    using gitea = await serve([failure]);
    await expect(gitea.requests.send('POST', '/repos/a/b/issues/1/comments', {})).rejects.toMatchObject({
      code: 'unavailable',
    });
    expect(gitea.asked).toEqual(['POST']);
  },
);

test('repeats a POST after 429: Gitea did nothing', async () => {
  using gitea = await serve([429]);
  await expect(gitea.requests.send('POST', '/repos/a/b/issues/1/comments', {})).resolves.toMatchObject({
    data: { id: 7 },
  });
  expect(gitea.asked).toEqual(['POST', 'POST']);
});

test.each(['GET', 'PATCH', 'DELETE'])(
  'repeats a %s after 500 and after a lost connection',
  async (method) => {
    using gitea = await serve([500, 'cut']);
    await expect(gitea.requests.send(method, '/repos/a/b')).resolves.toMatchObject({ status: 200 });
    expect(gitea.asked).toEqual([method, method, method]);
  },
);

test('state shows the last request that says something about the server', async () => {
  using gitea = await serve([200, 404, 401, 404, 200, 404]);
  const states: string[] = [];
  for (const path of ['/repos/a/b', '/repos/a/b', '/user', '/repos/a/b', '/user', '/version']) {
    await gitea.requests.send('GET', path).catch(() => undefined);
    states.push(gitea.requests.state);
  }
  const rejected = expect.stringContaining('WHOOSH_GITEA_TOKEN') as string;
  expect(states).toEqual(['ok', 'ok', rejected, rejected, 'ok', expect.stringContaining('did not respond')]);
});
