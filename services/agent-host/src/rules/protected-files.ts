import { matchesAny, PROTECTED_FILES } from '@whoosh/agent-profiles';
import { type project } from '@whoosh/contracts';
import { isPlanFile } from '@whoosh/repository-rules/plans';
import { RULES_FILE } from '@whoosh/repository-rules';
import { type RepositoryRules } from './repository-rules.ts';

export { isInstruction } from '@whoosh/agent-profiles';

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

/** A person has asked for a change of this one file, so no rule protects it. */
export function whyHeldBackInSetup(path: string): 'beyondSetup' | undefined {
  return path === RULES_FILE ? undefined : 'beyondSetup';
}
