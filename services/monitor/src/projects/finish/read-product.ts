/** Gathers what the steps and trials have found out about the product. */
import { type ProjectBranch } from '../branch/domain/project-branch.ts';
import { isActive, type TargetDeps } from '../branch/find-target.ts';
import { type KnownOutcomes } from '../criteria/known-outcome.ts';
import { type Project } from '../domain/facts.ts';
import { type BriefContext } from '../parts.ts';
import { type JudgedStep } from '../progress/domain/progress.ts';
import { readStepResults } from '../progress/read-results.ts';
import { checkBranch } from './check-branch.ts';
import { type ProductFacts } from './domain/product.ts';

export type ProductDeps = TargetDeps & { readonly known: KnownOutcomes };

interface Sources extends Pick<ProductFacts, 'criteria' | 'isComplete' | 'amendments'> {
  readonly project: Project;
  readonly judged: readonly JudgedStep[];
  readonly branch: ProjectBranch | null;
}

/** Also returns the branch as it is stored afterwards. */
export async function readProduct(
  deps: ProductDeps,
  context: BriefContext,
  { project, judged, branch: stored, criteria, isComplete, amendments }: Sources,
): Promise<{ readonly product: ProductFacts; readonly branch: ProjectBranch | null }> {
  const { commit, branch: name } = project.target;
  const merged = judged.flatMap(({ status, task }) => (status === 'merged' && task ? task.id : []));
  const ofStep = await deps.known.findChecks(context.remote, commit, merged);
  const hasOtherCommits = stored?.state === 'open' && ofStep?.commit !== commit;
  const mustRun = hasOtherCommits && isComplete !== undefined && isActive(context);
  const branch = mustRun ? await checkBranch(deps, context, stored, project) : stored;
  const results = branch?.checked?.commit === commit ? branch.checked.results : undefined;
  const steps = await readStepResults(deps.db, judged);
  const checks = results ? { commit, results } : ofStep;
  const summary = project.plan.summary ?? null;
  return {
    branch,
    product: {
      commit,
      branch: name,
      summary,
      steps,
      criteria,
      isComplete,
      checks,
      hasOtherCommits,
      amendments,
    },
  };
}
