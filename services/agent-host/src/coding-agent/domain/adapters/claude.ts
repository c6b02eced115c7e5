import { type Adapter } from './adapter.ts';

export const claude: Adapter = {
  name: '@agentclientprotocol/claude-agent-acp',
  program: 'claude-agent-acp',
  mode: 'default',
  meta: ({ profile }) => ({
    claudeCode: {
      options: {
        // Without a title, a model writes one.
        title: 'WHOOSH',
        promptSuggestions: false,
        allowDangerouslySkipPermissions: false,
        disallowedTools: [
          'WebFetch',
          'EnterPlanMode',
          'ExitPlanMode',
          'EnterWorktree',
          ...(profile.web_search === true ? [] : ['WebSearch']),
        ],
        // A request does not name the folder of the shell, so each command must begin in the checkout.
        env: { CLAUDE_BASH_MAINTAIN_PROJECT_WORKING_DIR: '1' },
        // These settings have priority over the settings of the repository, whose rules and hooks could allow a tool without a request.
        settings: {
          permissions: { ask: ['*'] },
          disableAllHooks: true,
          sandbox: { autoAllowBashIfSandboxed: false },
          autoMemoryEnabled: false,
        },
      },
    },
  }),
  outputFolder: ({ environment, checkout }) => {
    const folder = environment['CLAUDE_CONFIG_DIR'] ?? `${environment['HOME']}/.claude`;
    return `${folder}/projects/${checkout.replaceAll(/[^a-zA-Z0-9]/g, '-')}`;
  },
};
