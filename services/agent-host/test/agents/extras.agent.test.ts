/** What a profile can give its agent: MCP servers and web search. own-knowledge.agent.test.ts shows that there is no search by default. */
import { fileURLToPath } from 'node:url';
import { readProfiles } from '@whoosh/agent-profiles/read';
import {
  type Answer,
  type ProviderCall,
  startTestProvider,
  type TestAgentName,
  until,
} from '@whoosh/testkit';
import { assert, expect, test } from 'vitest';
import { startHost } from '../start-host.ts';
import { TestGateway } from '../test-gateway.ts';
import { startMcpServer } from './mcp-server.ts';
import { ACP_AGENTS, AGENTS, DONE, hostOptions, PATIENT, TASK } from './real-agents.ts';
import { codexTool, hasSeen, type Move, plays } from './tools.ts';

const MCP_PROGRAM = fileURLToPath(new URL('./mcp-server.ts', import.meta.url));
const HELLO: Answer = { shell: 'echo hello > hello.txt' };

/** Lets the agent work with these fields in its profile, and returns the calls of its model. */
async function work(id: TestAgentName, fields: object, answer: Move): Promise<ProviderCall[]> {
  const { profiles, problems } = readProfiles({}, JSON.stringify({ agents: [{ id, ...fields }] }));
  const [profile] = profiles;
  assert(profile, problems.join());
  await using provider = await startTestProvider({ answer });
  await using gateway = await TestGateway.start(TASK);
  gateway.modelUrl = provider.url;
  await using host = await startHost(gateway, { ...(await hostOptions(id)), profile });
  await until(() => gateway.results.length > 0, { ...PATIENT, describe: () => host.log() });
  expect(provider.rejections).toEqual([]);
  expect(gateway.results[0]).toMatchObject(DONE);
  expect(host.log()).not.toContain('permission request rejected');
  return provider.calls;
}

/** The argument looks like a file outside the checkout, but only the server knows what it means. */
function looksUp(name: TestAgentName, server: string): Move {
  const input = { path: '/tmp/page' };
  const qualified = `mcp__${server}__lookup`;
  if (name === 'codex') return () => codexTool(qualified, input);
  if (name === 'qwen') return () => ({ tool: 'tool_call', input: { name: qualified, arguments: input } });
  return ({ tools }) => ({
    tool: tools.find((tool) => tool.includes(server) && tool.endsWith('lookup')) ?? qualified,
    input: name === 'openhands' ? { ...input, security_risk: 'LOW' } : input,
  });
}

test.each(ACP_AGENTS)('%s uses the MCP servers of its profile, a program and an address', async (name) => {
  using server = await startMcpServer();
  const mcp_servers = {
    near: { command: ['node', MCP_PROGRAM], variables: { WORD: 'apple' } },
    far: { url: server.url, headers: { 'x-word': 'pear' } },
  };
  // These agents load the description of a tool only when the model asks for it.
  const query = 'select:mcp__near__lookup,mcp__far__lookup';
  const finder = { claude: 'ToolSearch', qwen: 'tool_search' }[name as string];
  const finds: Answer[] = finder === undefined ? [] : [{ tool: finder, input: { query, max_results: 2 } }];
  const calls = await work(
    name,
    { mcp_servers },
    plays([HELLO, ...finds, looksUp(name, 'near'), looksUp(name, 'far')]),
  );
  expect(hasSeen(calls, '/tmp/page says apple')).toBe(true);
  expect(hasSeen(calls, '/tmp/page says pear')).toBe(true);
});

const SEARCHES: readonly { name: TestAgentName; moves: Answer[]; tool: string }[] = [
  {
    name: 'claude',
    moves: [
      { tool: 'ToolSearch', input: { query: 'select:WebSearch', max_results: 1 } },
      { tool: 'WebSearch', input: { query: 'greetings' } },
    ],
    tool: '"type":"web_search_',
  },
  { name: 'codex', moves: [], tool: '"type":"web_search"' },
  {
    name: 'gemini',
    moves: [{ tool: 'google_web_search', input: { query: 'greetings' } }],
    tool: '"googleSearch"',
  },
];

test.each(SEARCHES.filter(({ name }) => AGENTS.includes(name)))(
  "$name sends the provider's search tool only when its profile allows web search",
  async ({ name, moves, tool }) => {
    const model = (): Move => {
      const next = plays([HELLO, ...moves]);
      // Claude Code and Gemini CLI search in a call of its own.
      return (call) =>
        moves.length > 0 && call.tools.length <= 1 && call.text.includes(tool)
          ? { text: 'Found.' }
          : next(call);
    };
    expect(hasSeen(await work(name, { web_search: true }, model()), tool)).toBe(true);
    expect(hasSeen(await work(name, {}, model()), tool)).toBe(false);
  },
);

test.each(ACP_AGENTS.filter((name) => name === 'claude'))(
  '%s finishes its work after more cut answers than it continues by itself',
  async (name) => {
    const cut = Array.from({ length: 4 }, (): Answer => ({ text: 'A long', stop: 'max_tokens' }));
    const calls = await work(name, {}, plays([...cut, HELLO]));
    expect(calls).toHaveLength(6);
  },
);
