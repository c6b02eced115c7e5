import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { setupProblems } from './setup-problems.ts';

/** Accepts the key `good`, as the providers do. */
const server = createServer(({ headers }, response) => {
  response.writeHead(headers['x-api-key'] === 'good' ? 200 : 401).end();
});
let address = '';
beforeAll(async () => {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
});
afterAll(() => void server.close());

const AGENT = { WHOOSH_AGENT: 'mine', WHOOSH_AGENT_PROVIDER: 'anthropic', PATH: process.env['PATH'] };

test('a run that can work has no problems', async () => {
  const env = {
    ...AGENT,
    WHOOSH_AGENT_COMMAND: 'node agent.js',
    WHOOSH_ANTHROPIC_API_KEY: 'good',
    WHOOSH_ANTHROPIC_BASE_URL: address,
  };
  expect(await setupProblems(env)).toEqual([]);
  expect(await setupProblems({})).toEqual([]);
});

test('a missing program and a rejected key are named', async () => {
  const env = {
    ...AGENT,
    WHOOSH_AGENT_COMMAND: 'no-such-agent --acp',
    WHOOSH_ANTHROPIC_API_KEY: 'bad',
    WHOOSH_ANTHROPIC_BASE_URL: address,
  };
  expect(await setupProblems(env)).toEqual([
    expect.stringContaining('no-such-agent'),
    `${address} rejects the key in WHOOSH_ANTHROPIC_API_KEY`,
  ]);
});

test('a missing key is named with its setting', async () => {
  const [problem] = await setupProblems({ ...AGENT, WHOOSH_AGENT_COMMAND: 'node agent.js' });
  expect(problem).toContain('WHOOSH_ANTHROPIC_API_KEY is missing');
});

test('a setting without effect is named', async () => {
  expect(await setupProblems({ WHOOSH_AGENT_MODEL: 'gpt-5.5' })).toEqual([
    expect.stringMatching(/^WHOOSH_AGENT_MODEL has no effect/),
  ]);
});
