import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type SessionUpdate } from '@agentclientprotocol/sdk';
import { type AgentProfile } from '@whoosh/agent-profiles';
import { quietLog } from '@whoosh/testkit';
import { noSandbox } from '@whoosh/workspace/isolation';
import { expect, test } from 'vitest';
import { AcpAgent } from '../src/coding-agent/acp-agent.ts';
import { scriptedProfile } from './start-host.ts';
import { type Step } from './step.ts';

const NEVER = new AbortController().signal;

function place(steps: readonly Step[], change: Partial<AgentProfile> = {}, variables = {}) {
  const folder = mkdtempDisposableSync(join(tmpdir(), 'whoosh-acp-'));
  const profile = scriptedProfile(steps, change);
  const updates: SessionUpdate[] = [];
  const start = (): Promise<AcpAgent> =>
    AcpAgent.start({
      isolation: noSandbox(),
      profile,
      command: [process.execPath, ...profile.command.slice(1)],
      environment: { ...profile.variables, ...variables, HOME: folder.path },
      checkout: folder.path,
      home: folder.path,
      onEvent: () => undefined,
      onUpdate: (update) => updates.push(update),
      log: quietLog(),
    });
  return { ...folder, start, transcript: () => JSON.stringify(updates) };
}

test('an agent that stops at a rejection gets the reason and continues, and the transcript shows it', async () => {
  using folder = place([
    { ask: 'cat ../a', stops: 'cancelled', says: '' },
    { ask: 'cat ../b', stops: 'end_turn', says: '' },
    { ask: 'cat ../c', says: 'Ready.' },
  ]);
  await using agent = await folder.start();
  expect(await agent.prompt('Work.', NEVER)).toEqual({ stop: 'ended', message: 'Ready.' });
  expect(readFileSync(join(folder.path, 'prompts/002.md'), 'utf8')).toContain('/b is outside the checkout');
  expect(folder.transcript()).toContain('Rejected: cat ../c');
  expect(folder.transcript()).toContain('WHOOSH cannot make this coding agent ask');
});

test('an agent that stops at one rejection after another fails with this reason', async () => {
  using folder = place(Array.from({ length: 21 }, () => ({ ask: 'cat ../a', stops: 'end_turn', says: '' })));
  await using agent = await folder.start();
  await expect(agent.prompt('Work.', NEVER)).rejects.toThrow(
    'stopped at a rejected request more than 20 times',
  );
});

test.each(['max_tokens', 'max_turn_requests'] as const)('the stop reason %s is a limit', async (stops) => {
  using folder = place([{ stops, says: '' }]);
  await using agent = await folder.start();
  expect((await agent.prompt('Work.', NEVER)).stop).toBe('limit');
});

test.each([
  { name: 'qwen-code', reason: 'refused the mode "default"' },
  { name: '@agentclientprotocol/codex-acp', reason: 'Codex does not run the hook' },
])('$name does not start when it cannot be made to ask', async ({ name, reason }) => {
  using folder = place([], {}, { ANNOUNCED_NAME: name });
  await expect(folder.start()).rejects.toThrow(reason);
});

test.each([
  {
    server: { url: 'http://127.0.0.1:1/mcp' },
    reason: 'cannot connect to the MCP server "docs" by its address',
  },
  {
    server: { command: ['no-such-server'] },
    reason: '"no-such-server" of the MCP server "docs" is not installed',
  },
])('an MCP server that the agent cannot use is a failure: $reason', async ({ server, reason }) => {
  using folder = place([], { mcp_servers: { docs: server } });
  await expect(folder.start()).rejects.toThrow(reason);
});

test('an agent with another version of the protocol does not start', async () => {
  using folder = place([], {}, { ANNOUNCED_VERSION: '2' });
  await expect(folder.start()).rejects.toThrow('speaks version 2 of the Agent Client Protocol');
});

test.each(['flat', 'grouped'])('an agent with its modes in a %s option is made to ask', async (form) => {
  using folder = place([], {}, { MODE_OPTION: form });
  await using _agent = await folder.start();
  expect(readFileSync(join(folder.path, 'option'), 'utf8')).toBe('approval=approve');
});

test('an agent that keeps the value of its mode option does not start', async () => {
  using folder = place([], {}, { MODE_OPTION: 'fixed' });
  await expect(folder.start()).rejects.toThrow('refused the mode "approve"');
});
