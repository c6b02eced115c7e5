import { type KnownAgent, npm, PROVIDER_VARIABLES } from './known-agent.ts';

export const claude: KnownAgent = {
  protocol: 'acp',
  providers: ['anthropic'],
  install: npm('@agentclientprotocol/claude-agent-acp'),
  start: ({ model }) => ({
    command: ['claude-agent-acp'],
    variables: {
      ...PROVIDER_VARIABLES.anthropic,
      ...(model !== null && { ANTHROPIC_MODEL: model }),
      CLAUDE_CODE_DISABLE_NONESSENTIAL_TRAFFIC: '1',
    },
    files: {},
  }),
};
