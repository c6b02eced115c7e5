import { type RulesFile } from '@whoosh/repository-rules';
import { planEnvironment } from './merge/plan-environment.ts';
import { planFromWorkflows } from './merge/plan-from-workflows.ts';
import { type EnvironmentPlan, type PlanOptions, type RepositoryFiles } from './plan/plan.ts';
import { MANIFESTS_ONLY } from './repair/next-repairs.ts';

/** Returns the one plan of a commit. `files` must have the texts of `neededFiles`. */
export function planRepository(
  file: RulesFile,
  files: RepositoryFiles,
  { today, isIsolated, repairs = [] }: PlanOptions,
): EnvironmentPlan {
  const { plan, leftOut } = planFromWorkflows(file, files, today);
  if (plan && isIsolated && !repairs.includes(MANIFESTS_ONLY.id))
    return { ...plan, leftOut, secrets: file.install === undefined ? [] : plan.secrets };
  const reason = isIsolated ? 'repaired' : 'not_isolated';
  const unused = (plan?.workflows?.files ?? []).map(
    (path) => ({ text: 'all jobs', file: path, reason }) as const,
  );
  return {
    ...planEnvironment(file, files, today),
    leftOut: [...unused, ...leftOut],
    repairs: plan && isIsolated ? [MANIFESTS_ONLY] : [],
  };
}
