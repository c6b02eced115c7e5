import { matchesAny } from './path-patterns.ts';

/** The files in which a repository writes down its rules for agents. `@whoosh remember` extends the first one that exists. */
export const GUIDE_FILES: readonly string[] = [
  ...'AGENTS.md AGENT.md CLAUDE.md GEMINI.md QWEN.md CONVENTIONS.md .goosehints .cursorrules'.split(' '),
  '.github/copilot-instructions.md',
];

/** Begins the section of a guide file that has the rules of `@whoosh remember`. */
export const REMEMBERED_HEADING = '## Rules from reviews';

/** Instructions, hooks and tool servers that coding agents load by themselves. */
const INSTRUCTIONS = [
  ...GUIDE_FILES,
  ...'CLAUDE.local.md .mcp.json opencode.json opencode.jsonc .aider.conf.yml'.split(' '),
  ...'.agents/ .claude/ .codex/ .cursor/ .gemini/ .opencode/ .openhands/ .pi/ .qwen/'.split(' '),
];

/** Whether coding agents read this file as an instruction. It comes from the base branch, never from the working branch. */
export function isInstruction(path: string): boolean {
  return matchesAny(path, INSTRUCTIONS);
}
