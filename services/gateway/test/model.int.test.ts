import { createServer, type Server } from 'node:http';
import { type AddressInfo, Socket } from 'node:net';
import { RELAY_ERROR_HEADER } from '@whoosh/agent-profiles';
import { CallError, type RequestOf, usage } from '@whoosh/contracts';
import { type Answer, startTestProvider, type TestProvider, until } from '@whoosh/testkit';
import { afterAll, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest';
import { agentToken, type AgentWork, serveAgentWork } from './agent-work.ts';
import { runGateway, type RunningGateway, token } from './running-gateway.ts';

const KEY = 'the-key-of-the-operator';
const resources = new AsyncDisposableStack();
let model: TestProvider;
let modelAnswer: Answer;
let run: RunningGateway;
let work: AgentWork;
let agent: string;
/** What the gateway reserved and settled. */
const reserved: RequestOf<typeof usage.reserveUsage>[] = [];
const settled: RequestOf<typeof usage.settleUsage>[] = [];
let isExhausted = false;

beforeAll(async () => {
  model = resources.use(await startTestProvider({ key: KEY, answer: () => modelAnswer }));
  run = resources.use(
    await runGateway({
      providers: {
        anthropic: { baseUrl: model.url, key: KEY },
        openai: { baseUrl: `${model.url}/v1`, key: KEY },
        google: { baseUrl: model.url, key: KEY },
      },
    }),
  );
  run.other.serve(usage.reserveUsage, async (request) => {
    if (isExhausted) throw new CallError('budget_exhausted', 'The budget of this task is used up.');
    const isRepeated = reserved.some(({ id }) => id === request.id);
    if (!isRepeated) reserved.push(request);
    return Promise.resolve({ reserved_usd: 0, is_repeated: isRepeated });
  });
  run.other.serve(usage.settleUsage, async (request) => {
    settled.push(request);
    return Promise.resolve({ cost_usd: 0 });
  });
  work = await serveAgentWork(run);
  agent = await agentToken('model');
});
beforeEach(() => {
  isExhausted = false;
  reserved.length = 0;
  settled.length = 0;
  model.calls.length = 0;
  modelAnswer = { text: TEXT, usage: { input: 30, output: 70 } };
});
afterAll(() => resources.disposeAsync());

const settlement = async () => {
  await until(() => settled.length > 0, { describe: 'the call is settled' });
  expect(settled.map(({ id }) => id)).toEqual(reserved.map(({ id }) => id));
  return settled[0]?.tokens;
};

test('a call that is repeated with its idempotency key does not reach the provider again', async () => {
  const send = async (key: string) => {
    const answer = await fetch(`${run.url}/model/openai/v1/chat/completions`, {
      method: 'POST',
      headers: { Authorization: `Bearer ${agent}`, 'Idempotency-Key': key },
      body: JSON.stringify({ model: 'gpt-5.4', messages: [{ role: 'user', content: 'Once' }] }),
    });
    await answer.arrayBuffer();
    return answer.headers.get(RELAY_ERROR_HEADER);
  };
  expect([await send('first'), await send('first'), await send('second')]).toEqual([
    null,
    'bad_gateway',
    null,
  ]);
  expect(model.calls).toHaveLength(2);
  await until(() => settled.length === 2);
});

test('an administrator sees which providers answer and accept their keys', async () => {
  const rejecting = createServer((_request, response) => response.writeHead(401).end()).listen(
    0,
    '127.0.0.1',
  );
  resources.defer(() => void rejecting.close());
  await until(() => rejecting.listening);
  const baseUrl = `http://127.0.0.1:${(rejecting.address() as AddressInfo).port}`;
  // Port 9 has no listener.
  const google = { baseUrl: 'http://127.0.0.1:9', key: KEY };
  const providers = {
    anthropic: { baseUrl, key: KEY },
    openai: { baseUrl: `${model.url}/v1`, key: KEY },
    google,
  };
  await using on = await runGateway({ providers });
  const answer = await on.fetch('/api/v1/model-providers', { token: await token('admin') });
  expect(answer.body.data.items).toEqual([
    { provider: 'anthropic', state: 'key_rejected', url: baseUrl },
    { provider: 'openai', state: 'ok', url: model.url },
    { provider: 'google', state: 'no_answer', url: google.baseUrl },
  ]);
  expect((await on.fetch('/api/v1/model-providers', { token: await token('user') })).status).toBe(403);
});

const TEXT = 'A text of several words, so that it arrives in pieces.';
const messages = [{ role: 'user', content: 'hello' }];
const APIS = [
  {
    name: 'the Messages API',
    path: '/model/anthropic/v1/messages',
    key: 'x-api-key',
    body: { model: 'claude-opus-5', max_tokens: 100, stream: true, messages },
    overloaded: 529,
  },
  {
    name: 'chat completions',
    path: '/model/openai/v1/chat/completions',
    key: 'authorization',
    body: { model: 'gpt-5.4', stream: true, messages },
    overloaded: 503,
  },
  {
    name: 'the Responses API',
    path: '/model/openai/v1/responses',
    key: 'authorization',
    body: { model: 'gpt-5.4', stream: true, input: 'hello' },
    overloaded: 503,
  },
  {
    name: 'Gemini',
    path: '/model/google/v1beta/models/gemini-3.8-flash:streamGenerateContent?alt=sse',
    key: 'x-goog-api-key',
    body: { contents: [{ role: 'user', parts: [{ text: 'hello' }] }] },
    overloaded: 503,
  },
];

describe.each(APIS)('$name', ({ path, key, body, overloaded }) => {
  const ask = async (bearer = agent) =>
    run.fetch(path, {
      method: 'POST',
      headers: {
        [key]: key === 'authorization' ? `Bearer ${bearer}` : bearer,
        'anthropic-version': '2023-06-01',
      },
      json: body,
    });

  test('streams the answer with the key of the operator, and settles the tokens', async () => {
    const answer = await ask();
    expect([answer.status, answer.headers.get('content-type')]).toEqual([
      200,
      expect.stringContaining('text/event-stream'),
    ]);
    expect(answer.text.split('\n').filter((line) => line.startsWith('data:')).length).toBeGreaterThan(2);
    expect(await settlement()).toEqual({ input: 30, cache_read: 0, cache_write: 0, output: 70 });
    expect(reserved[0]).toMatchObject({ task_id: work.task.id, repository: 'acme/orders' });
    const [forwarded] = model.calls;
    expect(JSON.stringify(forwarded?.headers)).not.toContain(agent);
  });

  test('returns the error of the provider, which costs nothing', async () => {
    modelAnswer = { failure: 'overloaded' };
    const answer = await ask();
    expect([answer.status, answer.text]).toEqual([
      overloaded,
      expect.stringMatching(/overloaded|high demand/),
    ]);
    expect(answer.headers.get(RELAY_ERROR_HEADER)).toBeNull();
    expect(await settlement()).toEqual({ input: 0, cache_read: 0, cache_write: 0, output: 0 });
  });

  test('returns 402 in its own form when the budget is used up', async () => {
    isExhausted = true;
    const answer = await ask();
    expect([answer.status, answer.body.error.message]).toEqual([402, 'The budget of this task is used up.']);
    expect(answer.headers.get(RELAY_ERROR_HEADER)).toBe('budget_exhausted');
    expect(model.calls).toEqual([]);
  });

  test('accepts only the model token of an agent whose work is wanted', async () => {
    const [ownToken, admin] = await Promise.all([agentToken('agent'), token('admin')]);
    expect((await ask(ownToken)).status).toBe(401);
    expect((await ask(admin)).status).toBe(401);
    work.seat = { ...work.seat, has_ended: true };
    const answer = await ask();
    work.seat = { ...work.seat, has_ended: false };
    expect([answer.status, answer.body.error.message]).toEqual([403, 'The work of this agent has ended.']);
  });
});

test('a model token is valid only for models', async () => {
  expect((await run.fetch('/api/v1/tasks', { token: agent })).status).toBe(401);
});

describe('with a provider that answers when the test wants', () => {
  let provider: Server;
  let other: RunningGateway;
  /** Sends the rest of each open response. */
  let finish: (() => void)[] = [];
  let disconnected = 0;
  /** When it is set, the provider calls it instead of answering. */
  let silence: (() => void) | undefined;
  const seen: { url: string | undefined; authorization: string | undefined }[] = [];

  beforeAll(async () => {
    provider = createServer((request, response) => {
      seen.push({ url: request.url, authorization: request.headers.authorization });
      request.resume();
      if (silence) {
        request.once('end', silence);
        return;
      }
      response.once('close', () => (disconnected += response.writableEnded ? 0 : 1));
      response.writeHead(200, { 'content-type': 'text/event-stream' });
      response.write('data: {"choices":[]}\n\n');
      finish.push(() => response.end('data: {"usage":{"prompt_tokens":3,"completion_tokens":4}}\n\n'));
    }).listen(0, '127.0.0.1');
    const { promise, resolve } = Promise.withResolvers<void>();
    provider.once('listening', resolve);
    await promise;
    const { port } = provider.address() as AddressInfo;
    other = await runGateway({
      providers: { openai: { baseUrl: `http://127.0.0.1:${port}/base`, key: KEY } },
    });
    await serveAgentWork(other);
    other.other.serve(usage.reserveUsage, async (request) => {
      reserved.push(request);
      return Promise.resolve({ reserved_usd: 0 });
    });
    other.other.serve(usage.settleUsage, async (request) => {
      settled.push(request);
      return Promise.resolve({ cost_usd: 0 });
    });
    await other.other.flush();
  });
  afterAll(async () => {
    await other[Symbol.asyncDispose]();
    provider.closeAllConnections();
    provider.close();
  });

  const start = async (signal?: AbortSignal) =>
    fetch(`${other.url}/model/openai/v1/chat/completions`, {
      method: 'POST',
      headers: { Authorization: `Bearer ${agent}`, 'Content-Type': 'application/json' },
      body: JSON.stringify({ model: 'gpt-5.4', stream: true, messages }),
      ...(signal && { signal }),
    });

  test('each event arrives before the next one is sent, and an agent has at most 8 calls at once', async () => {
    const calls = await Promise.all(Array.from({ length: 8 }, async () => start()));
    for (const call of calls) {
      const { value } = (await call.body?.getReader().read()) ?? {};
      expect(new TextDecoder().decode(value)).toContain('choices');
    }
    const ninth = await start();
    expect([ninth.status, ninth.headers.get('retry-after')]).toEqual([429, '1']);
    for (const end of finish) end();
    finish = [];
    await until(() => settled.length === 8, { describe: 'all calls are settled' });
    expect(seen[0]).toEqual({ url: '/base/chat/completions', authorization: `Bearer ${KEY}` });
  });

  /** Much more than the estimate before the call, because an agent must not save budget by ending its calls. */
  const wholeRequest = { cache_read: 0, cache_write: 0, input: expect.any(Number), output: 1_000 };

  test('a call that the agent ends is ended at the provider too, and costs its whole request', async () => {
    const agentStops = new AbortController();
    const call = await start(agentStops.signal);
    expect(call.status).toBe(200);
    agentStops.abort();
    expect(await settlement()).toEqual(wholeRequest);
    await until(() => disconnected === 1, { describe: 'the provider sees the end' });
  });

  test('a call that the agent ends before the provider answers is not free of charge', async () => {
    const agentStops = new AbortController();
    silence = () => agentStops.abort();
    await expect(start(agentStops.signal)).rejects.toThrow('aborted');
    silence = undefined;
    expect(await settlement()).toEqual(wholeRequest);
    expect(settled[0]?.tokens.input).toBeGreaterThan(10);
  });

  test('a call without an answer of the provider costs its whole request, so it is not "unavailable"', async () => {
    silence = () => provider.closeAllConnections();
    const answer = await start();
    silence = undefined;
    expect([answer.status, answer.headers.get(RELAY_ERROR_HEADER)]).toEqual([502, 'bad_gateway']);
    expect(await settlement()).toEqual(wholeRequest);
  });

  test('returns 502 when the provider stays silent, because the host repeats a call after a closed connection', async () => {
    using timeouts = vi.spyOn(Socket.prototype, 'setTimeout');
    // Lets the limit of several minutes expire that would end first.
    silence = () => {
      const limits = timeouts.mock.calls.map(([ms]) => (ms > 60_000 ? ms : Infinity));
      (timeouts.mock.contexts[limits.indexOf(Math.min(...limits))] as Socket).setTimeout(1);
    };
    const answer = await start().finally(() => (silence = undefined));
    expect([answer.status, answer.headers.get(RELAY_ERROR_HEADER)]).toEqual([502, 'bad_gateway']);
    expect(await settlement()).toEqual(wholeRequest);
  });

  test('a call that never reached the provider costs nothing', async () => {
    provider.closeAllConnections();
    const { port } = provider.address() as AddressInfo;
    await new Promise((resolve) => provider.close(resolve));
    expect((await start()).status).toBe(503);
    expect(await settlement()).toEqual({ input: 0, cache_read: 0, cache_write: 0, output: 0 });
    provider.listen(port, '127.0.0.1');
  });
});
