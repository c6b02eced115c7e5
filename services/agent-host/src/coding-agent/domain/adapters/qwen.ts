import { type Adapter } from './adapter.ts';

/** System settings have priority over those of the repository, and a rule that asks has priority over one that allows. */
const SETTINGS = {
  permissions: { ask: ['Bash', 'Read', 'Edit', 'zoom_image'] },
  disableAllHooks: true,
  tools: {
    disabled: ['web_fetch', 'ask_user_question', 'enter_plan_mode', 'exit_plan_mode', 'enter_worktree'],
  },
  // Each of these features calls a model after a turn, for a person's next prompt or next session.
  ui: { enableFollowupSuggestions: false },
  memory: { enableManagedAutoMemory: false, enableManagedAutoDream: false, enableAutoSkill: false },
  experimental: { emitToolUseSummaries: false },
};

/** Qwen Code drops a server that it gets over ACP after 5 seconds, which is too short on a busy machine. */
const MCP_TIMEOUT_MS = 60_000;

export const qwen: Adapter = {
  name: 'qwen-code',
  program: 'qwen',
  mode: 'default',
  settingsFile: '.qwen/settings.json',
  hasMcpAddresses: true,
  launch: ({ profile, home }) => {
    const servers = Object.entries(profile.mcp_servers ?? {}).flatMap(([name, server]): [string, object][] =>
      'url' in server
        ? [[name, { httpUrl: server.url, headers: server.headers, discoveryTimeoutMs: MCP_TIMEOUT_MS }]]
        : [],
    );
    const path = `${home}/.whoosh/qwen-settings.json`;
    return {
      variables: {
        QWEN_CODE_SYSTEM_SETTINGS_PATH: path,
        QWEN_DISABLE_AUTO_TITLE: '1',
        ENABLE_WEB_SEARCH: 'false',
      },
      files: { [path]: JSON.stringify({ ...SETTINGS, mcpServers: Object.fromEntries(servers) }) },
    };
  },
};
