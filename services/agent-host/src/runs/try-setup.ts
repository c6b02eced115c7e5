import { CHECK_CAUSES } from '@whoosh/contracts/check-verdicts';
import { isOnlyProposed, planView, proposedRulesFile } from '@whoosh/repository-rules';
import { pathList } from '@whoosh/stdx';
import { listUncovered, openVerifier } from '@whoosh/verifier';
import { type WorkRepository } from '../git/work-repository.ts';
import { type RunResult } from './domain/run-result.ts';
import { setupResult } from './domain/setup-result.ts';
import { emptyReport, type OpenRun } from './open-run.ts';
import { chooseForRun, verifierOptions } from './choose-for-run.ts';

/** Prepares a checkout as a task would, and runs all checks once. This fills the caches, and is the first task's result of the base. */
export async function trySetup(opened: OpenRun, repository: WorkRepository): Promise<RunResult> {
  const run = await chooseForRun(opened, repository);
  const {
    commit,
    rules,
    options: { plan, cache, signal },
  } = run;
  await using verifier = openVerifier(await verifierOptions(run, repository, plan));
  const tried =
    run.tried ??
    (await verifier.checks.runOn({ commit, checks: plan.checks, isBase: true }, verifier.background));
  await cache.trim(signal);
  const offered = (isOnlyProposed(rules.choice) && rules.candidates.translation) || plan;
  const uncovered = listUncovered(offered, await repository.paths(commit), tried);
  // Declared checks count for the whole repository, so they would make unchecked code green.
  const proposed = proposedRulesFile(
    rules.source,
    uncovered.length === 0 ? offered : { ...offered, checks: [] },
  );
  const report = {
    ...emptyReport(run),
    plan: planView(rules),
    proposed_file: proposed ?? null,
    ...(offered !== plan && { is_proposal_untried: true }),
  };
  if (uncovered.length > 0)
    report.notices.push(
      `No check covers ${pathList(uncovered)}, so WHOOSH does not propose \`checks\`. ${CHECK_CAUSES.uncovered.nextStep}`,
    );
  return setupResult(report, plan.checks, tried);
}
