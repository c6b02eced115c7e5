import { CHECK_CAUSES } from '@whoosh/contracts/check-verdicts';
import { proposedRulesFile } from '@whoosh/repository-rules';
import { pathList } from '@whoosh/stdx';
import { listUncovered, openVerifier } from '@whoosh/verifier';
import { type WorkRepository } from '../git/work-repository.ts';
import { trustedInstalls } from '../installs/trusted-installs.ts';
import { type RunResult } from './domain/run-result.ts';
import { setupResult } from './domain/setup-result.ts';
import { emptyReport, type OpenRun } from './open-run.ts';

/** Prepares a checkout as a task would, and runs all checks once. The install is a run of its own, so this process never has a secret. */
export async function trySetup(run: OpenRun, repository: WorkRepository): Promise<RunResult> {
  const { session, commit, rules, options } = run;
  const { plan, cache, signal, log } = options;
  await using verifier = openVerifier({
    ...options,
    repository,
    defaultBranch: { commit, plan },
    installs: trustedInstalls({ session, signal, log }),
  });
  const tried = await verifier.checks.runOn({ commit, checks: plan.checks }, verifier.background);
  await cache.trim(signal);
  const uncovered = listUncovered(plan, await repository.paths(commit), tried);
  // Declared checks count for the whole repository, so they would make unchecked code green.
  const proposed = proposedRulesFile(rules.source, uncovered.length === 0 ? plan : { ...plan, checks: [] });
  const report = { ...emptyReport(run), proposed_file: proposed ?? null };
  if (uncovered.length > 0)
    report.notices.push(
      `No check covers ${pathList(uncovered)}, so WHOOSH does not propose \`checks\`. ${CHECK_CAUSES.uncovered.nextStep}`,
    );
  return setupResult(report, plan.checks, tried);
}
