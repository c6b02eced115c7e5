import { matchesAny, PROTECTED_FILES } from '@whoosh/agent-profiles';
import { type project } from '@whoosh/contracts';
import { isPlanFile } from '@whoosh/repository-rules/plans';
import { RULES_FILE } from '@whoosh/repository-rules';
import { type RepositoryRules } from './repository-rules.ts';

/** Instructions, hooks and tool servers that coding agents load by themselves. */
const INSTRUCTIONS = [
  'AGENTS.md AGENT.md CLAUDE.md CLAUDE.local.md GEMINI.md QWEN.md CONVENTIONS.md .goosehints .cursorrules',
  '.mcp.json opencode.json opencode.jsonc .aider.conf.yml',
  '.agents/ .claude/ .codex/ .cursor/ .gemini/ .opencode/ .openhands/ .pi/ .qwen/',
].flatMap((names) => names.split(' '));

/** Whether an agent must not change this file. */
export function isHeldBack(path: string, { paths }: Pick<RepositoryRules, 'paths'>): boolean {
  if (matchesAny(path, paths.protected)) return true;
  return matchesAny(path, PROTECTED_FILES) && !matchesAny(path, paths.allowed);
}

/** Returns undefined when the agent may change this file. No rule of the repository lets the step of a project change a project plan. */
export function whyHeldBack(
  path: string,
  rules: Pick<RepositoryRules, 'paths'>,
  isStep: boolean,
  finished?: project.FinishedProject,
): 'protected' | 'plan' | 'guard' | undefined {
  if (isStep && isPlanFile(path) && finished === undefined) return 'plan';
  if (isHeldBack(path, rules)) return 'protected';
  return finished !== undefined && finished.amended_by === undefined ? 'guard' : undefined;
}

/** Whether coding agents read this file as an instruction. It comes from the base branch, never from the working branch. */
export function isInstruction(path: string): boolean {
  return matchesAny(path, INSTRUCTIONS);
}

/** A person has asked for a change of this one file, so no rule protects it. */
export function whyHeldBackInSetup(path: string): 'beyondSetup' | undefined {
  return path === RULES_FILE ? undefined : 'beyondSetup';
}
