import { CHECK_CAUSES } from '@whoosh/contracts/check-verdicts';
import { planView, proposedRulesFile } from '@whoosh/environment-plan';
import { pathList } from '@whoosh/stdx';
import { listUncovered } from '@whoosh/verifier';
import { type RunResult } from './domain/run-result.ts';
import { setupResult } from './domain/setup-result.ts';
import { emptyReport, type OpenRun } from './open-run.ts';

/** Prepares a checkout as a task would, and runs all checks once. This fills the caches, and is the first task's result of the base. */
export async function trySetup(run: OpenRun): Promise<RunResult> {
  const { pipeline } = run;
  await pipeline.plan({ anew: true });
  const tried = await pipeline.checkBase();
  const { rules } = pipeline;
  const { plan, commit } = rules;
  const view = planView(plan);
  const offered = view.reason === 'not_isolated' ? rules.planWith(true) : plan;
  const uncovered = listUncovered(offered, await pipeline.options.repository.paths(commit), tried);
  // Declared checks count for the whole repository, so they would make unchecked code green.
  const proposed = proposedRulesFile(
    rules.source,
    uncovered.length === 0 ? offered : { ...offered, checks: [] },
  );
  const report = {
    ...emptyReport(run),
    plan: view,
    proposed_file: proposed ?? null,
    ...(offered !== plan && { is_proposal_untried: true }),
  };
  if (uncovered.length > 0)
    report.notices.push(
      `No check covers ${pathList(uncovered)}, so WHOOSH does not propose \`checks\`. ${CHECK_CAUSES.uncovered.nextStep}`,
    );
  if (pipeline.maySkip)
    report.notices.push(
      'Tests may skip themselves because of a repaired step, so pull requests wait for CI.',
    );
  return setupResult(report, plan.checks, tried);
}
