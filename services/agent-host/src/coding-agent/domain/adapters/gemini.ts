import { type Adapter } from './adapter.ts';

export const gemini: Adapter = {
  name: 'gemini-cli',
  program: 'gemini',
  mode: 'default',
  settingsFile: '.gemini/settings.json',
  launch: ({ profile, home, temporary }) => {
    const path = `${home}/.whoosh/gemini-policy.toml`;
    // The provider runs `web_fetch` too.
    const denied = [
      'web_fetch',
      'enter_plan_mode',
      ...(profile.web_search === true ? [] : ['google_web_search']),
    ];
    const rules = [
      ['toolName = "*"', 'decision = "ask_user"', 'priority = 997'],
      // Without a pattern, Gemini CLI runs the commands that it considers safe.
      ['toolName = "run_shell_command"', 'argsPattern = "."', 'decision = "ask_user"', 'priority = 998'],
      [`toolName = ${JSON.stringify(denied)}`, 'decision = "deny"', 'priority = 999'],
    ];
    return {
      // Only the policy of an administrator has priority over the settings of the repository. The file tools refuse folders that are not named.
      arguments: [
        '--admin-policy',
        path,
        ...[`${home}/tmp`, `${home}/attachments`, temporary ?? []]
          .flat()
          .flatMap((folder) => ['--include-directories', folder]),
      ],
      files: { [path]: rules.map((rule) => `[[rule]]\n${rule.join('\n')}\n`).join('') },
    };
  },
};
