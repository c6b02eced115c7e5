import { type acceptance, type untested } from '@whoosh/contracts';
import { findUntested } from '@whoosh/verifier';
import { type WorkRepository } from '../git/work-repository.ts';
import { finishedSearch } from '../results/untested-search.ts';
import { failedRun, type RunResult } from './domain/run-result.ts';
import { emptyReport, type OpenRun } from './open-run.ts';

/** Searches for the changes that no test needs. */
export async function searchUntested(
  run: OpenRun,
  repository: WorkRepository,
  { head, order }: { readonly head: string; readonly order: acceptance.AcceptanceOrder | undefined },
  { mode, stable }: untested.Search,
): Promise<RunResult> {
  const { rules } = run.pipeline;
  const verifier = await run.pipeline.verifierForChange(head, order !== undefined);
  const base = await repository.mergeBase(rules.commit, head);
  const limitMs = rules.file.untested_minutes && rules.file.untested_minutes * 60_000;
  // It measures the suite itself. At this priority, the duration from the round would give timeouts that are too short.
  const found = await findUntested(verifier, { base, head, order, stable, limitMs });
  if (found === undefined) return failedRun('No test has passed with the whole change.');
  const search = finishedSearch(mode, found);
  return { outcome: 'passed', reason: null, report: { ...emptyReport(run), commit: head, search } };
}
