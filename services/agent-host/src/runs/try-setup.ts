import { join } from 'node:path';
import { proposedRulesFile } from '@whoosh/repository-rules';
import { runChecksAlone } from '../checks/run-checks.ts';
import { createEnvironment } from '../environment/environment.ts';
import { trustedInstalls } from '../environment/trusted-installs.ts';
import { type RunResult } from './domain/run-result.ts';
import { setupResult } from './domain/setup-result.ts';
import { emptyReport, type OpenRun } from './open-run.ts';

/** Prepares a checkout as a task would, and runs all checks once. Its install is a run of its own, so this process never has a secret. */
export async function trySetup(run: OpenRun): Promise<RunResult> {
  const { session, commit, rules, options } = run;
  const { plan, folder, cache, signal, log } = options;
  await using environment = createEnvironment({
    ...options,
    defaultBranch: { commit, plan },
    installs: trustedInstalls({ session, signal, log }),
  });
  const place = { ...options, environment, folder: join(folder, 'checks') };
  const tried = await runChecksAlone(place, { commit, checks: plan.checks });
  await cache.trim(signal);
  const report = { ...emptyReport(run), proposed_file: proposedRulesFile(rules.source, plan) ?? null };
  return setupResult(report, plan.checks, tried);
}
