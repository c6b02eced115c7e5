import { type Choice, type KnownAgent } from './known-agent.ts';

/** OpenHands has no default for this provider. This is the first of the models that it lists as verified. */
const DEFAULT_MODEL = 'gpt-5.5';

export const openhands: KnownAgent = {
  protocol: 'acp',
  providers: ['openai'],
  install: 'uv tool install --python 3.12 openhands',
  lacks: ['web_search'],
  guides: { files: [['AGENTS.md']] },
  start: (choice) => ({
    // OpenHands asks before each action unless an argument says otherwise.
    command: ['openhands', 'acp'],
    variables: { OPENHANDS_SUPPRESS_BANNER: '1', LITELLM_LOCAL_MODEL_COST_MAP: 'True' },
    ...(choice.login === 'operator' ? { files: {} } : { files: files(choice), hasMcpServers: true }),
  }),
  calls: ({ model, api }) => {
    const name = model ?? DEFAULT_MODEL;
    return { api: api !== 'chat' && usesResponses(name) ? 'responses' : 'chat', model: name };
  },
};

/** The rule of OpenHands. */
function usesResponses(model: string): boolean {
  return /gpt-5|codex-mini-latest/i.test(model);
}

function files({ model, api, mcp_servers: servers = {} }: Choice): Record<string, string> {
  const name = model ?? DEFAULT_MODEL;
  const llm = {
    model: `openai/${name}`,
    base_url: '{model_url}/v1',
    api_key: '{model_token}',
    // OpenHands chooses the API by this name, and LiteLLM below it by the reasoning effort.
    ...(api === 'chat' &&
      usesResponses(name) && { model_canonical_name: 'openai/gpt-4.1', reasoning_effort: null }),
  };
  const mcpServers = Object.entries(servers).map(([server, settings]): [string, object] => [
    server,
    'url' in settings
      ? { ...settings, transport: 'http' }
      : { command: settings.command[0], args: settings.command.slice(1), env: settings.variables ?? {} },
  ]);
  return {
    // With ACP, OpenHands ignores its variables for the model.
    '.openhands/agent_settings.json': JSON.stringify({
      llm: { ...llm, usage_id: 'agent' },
      condenser: { kind: 'LLMSummarizingCondenser', llm: { ...llm, usage_id: 'condenser' } },
      // The tool "task" starts subagents, which act without asking.
      filter_tools_regex: '^(?!task$)',
    }),
    // OpenHands forgets the servers that it got over ACP when it loads a session.
    '.openhands/mcp.json': JSON.stringify({ mcpServers: Object.fromEntries(mcpServers) }),
    // OpenHands clones its public skills from GitHub at each start, unless this folder looks like a clone.
    '.openhands/cache/skills/public-skills/.git': '',
  };
}
