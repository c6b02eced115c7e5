/** What an agent in a sandbox needs to use the operator's login. */
import { type usage } from '@whoosh/contracts';

interface LoginFiles {
  /** Matches the command of the profile. */
  readonly command: RegExp;
  /** Relative to the operator's home folder. */
  readonly login: readonly string[];
  /** These settings files can name programs that the operator's own sessions start, so a task must not change them. */
  readonly settings?: readonly string[];
}

export const LOGIN_FILES: readonly LoginFiles[] = [
  { command: /\bclaude\b/, login: ['.claude/.credentials.json'] },
  { command: /\bcodex\b/, login: ['.codex/auth.json'] },
  {
    command: /\bgemini\b/,
    login: ['.gemini/oauth_creds.json'],
    settings: ['.gemini/settings.json', '.gemini/google_accounts.json'],
  },
  { command: /\bqwen\b/, login: ['.qwen/oauth_creds.json'], settings: ['.qwen/settings.json'] },
  {
    command: /\bopencode\b/,
    login: ['.local/share/opencode/auth.json'],
    settings: ['.config/opencode/opencode.json'],
  },
  // A value in the login file of pi can be a command.
  {
    command: /\bpi\b/,
    login: [],
    settings: ['.pi/agent/auth.json', '.pi/agent/settings.json', '.pi/agent/models.json'],
  },
];

export const LOGIN_HOSTS: Readonly<Record<usage.ModelProvider, readonly string[]>> = {
  anthropic: ['api.anthropic.com', 'console.anthropic.com', 'platform.claude.com', 'claude.ai'],
  openai: ['api.openai.com', 'auth.openai.com', 'chatgpt.com'],
  google: ['generativelanguage.googleapis.com', 'cloudcode-pa.googleapis.com', 'oauth2.googleapis.com'],
};
