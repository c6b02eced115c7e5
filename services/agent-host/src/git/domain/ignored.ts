import { IGNORED_PATTERNS } from '@whoosh/ecosystems';

/** What coding agents write into the checkout for themselves. */
const AGENT_FILES = ['/.aider.*', '!/.aider.conf.yml'];

/** The content of `.git/info/exclude`. Tracked files, `git add --force` and a negation in `.gitignore` override it. */
export const EXCLUDED = `${[...AGENT_FILES, ...IGNORED_PATTERNS].join('\n')}\n`;

export function isAgentFile(path: string): boolean {
  return path.startsWith('.aider.');
}
