import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { EXIT } from '../cli-error.ts';
import { RestClient } from './rest-client.ts';

const ANSWERS = {
  ok: [200, { data: 7 }],
  late: [504, { error: 'No answer in time.' }],
  working: [503, { error: 'Try again in a few seconds.', details: { is_in_progress: true } }],
  slow: [503, { error: 'gitea is unavailable, try again later' }],
  missing: [503, { error: 'No service answers.' }],
  denied: [403, { error: 'Gitea refuses it.' }],
} as const;
type Answer = keyof typeof ANSWERS | 'cut';

/** The gateway gives these answers in turn, and then repeats the last one. The client's waits take no time. */
async function connect(...answers: Answer[]) {
  let nowMs = 0;
  const keys: unknown[] = [];
  const said: string[] = [];
  const server = createServer((request, response) => {
    const answer = answers[keys.push(request.headers['idempotency-key']) - 1] ?? answers.at(-1)!;
    if (answer === 'slow') nowMs += 5_000;
    if (answer === 'cut') request.socket.destroy();
    else response.writeHead(ANSWERS[answer][0]).end(JSON.stringify(ANSWERS[answer][1]));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const rest = new RestClient(
    { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, token: undefined, source: '' },
    {
      nowMs: () => nowMs,
      wait: (ms) => Promise.resolve(void (nowMs += ms)),
      say: (line) => void said.push(line),
    },
  );
  return { rest, keys, said, server, change: () => rest.send('POST', '/issues', {}, 'key') };
}

test.each(['late', 'working', 'slow', 'cut'] as const)(
  'a change that is %s waits with the same key, and says so once',
  async (first) => {
    const { change, keys, said } = await connect(
      first,
      'missing',
      'missing',
      'missing',
      'missing',
      first,
      'ok',
    );
    expect([await change(), new Set(keys), said.length]).toEqual([7, new Set(['key']), 1]);
  },
);

test('a change that never gets its result does not advise a second one', async () => {
  const { change } = await connect('working');
  await expect(change()).rejects.toMatchObject({
    exitCode: EXIT.unavailable,
    message: expect.stringMatching(/^WHOOSH has not confirmed the request, and may still carry it out/),
  });
});

test('a refusal ends the wait with its reason', async () => {
  await expect((await connect('late', 'denied')).change()).rejects.toThrow('Gitea refuses it.');
});

test('a change fails soon when a service or the gateway is missing', async () => {
  const { change, keys } = await connect('missing');
  await expect(change()).rejects.toThrow(/^No service answers.\nA part of the change may be done/);
  expect(keys).toHaveLength(4);
  const closed = await connect('ok');
  await closed.server[Symbol.asyncDispose]();
  await expect(closed.change()).rejects.toThrow('does not answer (ECONNREFUSED)');
});

test('a change without a key is sent once, and its outcome is called unknown', async () => {
  const { rest, keys } = await connect('late', 'ok');
  await expect(rest.send('POST', '/tokens', {})).rejects.toThrow('may still carry it out');
  expect(keys).toHaveLength(1);
});

test('a read gives up soon, unless it follows a change', async () => {
  const late = Array.from({ length: 4 }, (): Answer => 'late');
  const { rest, change } = await connect(...late, 'ok', ...late, 'ok');
  await expect(rest.get('/tasks')).rejects.toThrow('No answer in time.');
  await change();
  expect(await rest.get('/tasks')).toBe(7);
});
