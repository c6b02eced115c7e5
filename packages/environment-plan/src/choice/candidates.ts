import { canonicalJson, sha256Hex } from '@whoosh/stdx';
import { type RulesFile } from '@whoosh/repository-rules';
import { planEnvironment } from '../merge/plan-environment.ts';
import { type EnvironmentPlan, type LeftOut, type RepositoryFiles } from '../plan/plan.ts';
import { planFromWorkflows } from '../merge/plan-from-workflows.ts';

export const WORKFLOW_FOLDERS = ['.gitea/workflows', '.forgejo/workflows', '.github/workflows'];

/** The environment plans of one commit. The keys of `.whoosh.yaml` count in both. */
export interface Candidates {
  readonly guess: EnvironmentPlan;
  readonly translation: EnvironmentPlan | undefined;
  readonly leftOut: readonly LeftOut[];
}

export function planCandidates(file: RulesFile, files: RepositoryFiles, today: string): Candidates {
  const { plan, leftOut } = planFromWorkflows(file, files, today);
  // Nobody has entrusted the secrets to the commands of a workflow. Only the file's own install keeps them.
  const translation = plan && (file.install === undefined ? { ...plan, secrets: [] } : plan);
  return { guess: planEnvironment(file, files, today), translation, leftOut };
}

/** Returns the names of the builds and further tests that only the translation has. */
export function extraChecks({ guess, translation }: Candidates): string[] {
  return (translation?.checks ?? []).flatMap(({ name, run, isExtra }) =>
    isExtra && !guess.checks.some((it) => it.run === run) ? name : [],
  );
}

/** The digest changes with what the plans run, but not with names, sources or left-out steps. */
export function digestOfPlans(...plans: readonly EnvironmentPlan[]): string {
  const steps = plans.map(({ tools, install, services, setup, checks, env, path }) => [
    tools.map(({ spec, probe }) => `${spec} ${probe ?? ''}`).toSorted(),
    [install?.run, services, setup?.run, env, path],
    checks.map(({ prepare, run }) => [prepare, run]),
  ]);
  return sha256Hex(canonicalJson(steps));
}
