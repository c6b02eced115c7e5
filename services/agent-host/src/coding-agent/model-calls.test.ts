import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import { type AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { RELAY_ERROR_HEADER } from '@whoosh/agent-profiles';
import { quietLog } from '@whoosh/testkit';
import { afterEach, expect, test, vi } from 'vitest';
import { ModelCalls } from './model-calls.ts';

afterEach(() => void vi.restoreAllMocks());

/** A model relay that gives these answers, one after another. */
async function startRelay(answers: ((response: ServerResponse) => void)[]) {
  const received: { key: unknown; body: string }[] = [];
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      received.push({ key: request.headers['x-api-key'], body });
      answers[received.length - 1]?.(response);
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    received,
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/model/openai`,
    [Symbol.dispose]: () => void server.close(),
  };
}

const fails = (status: number, code: string) => (response: ServerResponse) =>
  void response.writeHead(status, { [RELAY_ERROR_HEADER]: code }).end();

test('a call is repeated with the present token until the relay is available', async () => {
  vi.spyOn(Math, 'random').mockReturnValue(0);
  using relay = await startRelay([
    (response) => response.destroy(),
    fails(503, 'unavailable'),
    fails(401, 'unauthenticated'),
    (response) => response.end('hello'),
  ]);
  let renewals = 0;
  const token = () => `token-${(renewals += 1)}`;
  await using calls = await ModelCalls.start({ url: relay.url, token, log: quietLog() });
  const headers = { authorization: `Bearer ${calls.key}` };
  const answer = await fetch(`${calls.url}/v1/responses`, { method: 'POST', headers, body: 'a question' });
  expect([answer.status, await answer.text()]).toEqual([200, 'hello']);
  expect(relay.received).toEqual([1, 2, 3, 4].map((n) => ({ key: `token-${n}`, body: 'a question' })));
});

test.each<[string, (response: ServerResponse) => void]>([
  ['a closed connection', (response) => response.destroy()],
  ['the answer of a proxy', (response) => response.writeHead(502).end()],
])('a call keeps its idempotency key after %s, and only then', async (_, loseAnswer) => {
  vi.spyOn(Math, 'random').mockReturnValue(0);
  const keys: unknown[] = [];
  const answers = [
    fails(503, 'unavailable'),
    loseAnswer,
    fails(503, 'unavailable'),
    fails(502, 'bad_gateway'),
  ];
  using relay = await startRelay(
    answers.map((answer) => (response) => {
      keys.push(response.req.headers['idempotency-key']);
      answer(response);
    }),
  );
  await using calls = await ModelCalls.start({ url: relay.url, token: () => 'a-token', log: quietLog() });
  const request = { method: 'POST', headers: { 'x-api-key': calls.key }, body: 'a question' };
  expect((await fetch(`${calls.url}/v1/responses`, request)).status).toBe(502);
  expect(keys.map((key) => keys.indexOf(key))).toEqual([0, 1, 1, 1]);
});

test('only the agent that has the key can call the model', async () => {
  using relay = await startRelay([]);
  await using calls = await ModelCalls.start({ url: relay.url, token: () => 'a-token', log: quietLog() });
  expect((await fetch(`${calls.url}/v1/models`, { headers: { 'x-api-key': 'a-token' } })).status).toBe(401);
  expect(relay.received).toEqual([]);
});
