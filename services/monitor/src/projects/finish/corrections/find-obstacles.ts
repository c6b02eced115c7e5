/** Finds a conflict and failed checks of the result, and the step that repairs them. */
import { type briefs, type work } from '@whoosh/contracts';
import { type ForgeRepository, type PullRequest } from '@whoosh/forge';
import { type CiReader } from '../../../pull-requests/ci/ci-reader.ts';
import { type ConflictReader } from '../../../pull-requests/ci/conflict-reader.ts';
import { checksReport } from '../../../pull-requests/ci/domain/failed-checks.ts';
import { type CiState } from '../../../pull-requests/domain/pull-request-state.ts';
import { type Need } from '../../domain/facts.ts';
import { conflictNeed, redCiNeed } from '../domain/result-pull.ts';
import { checksStep, conflictStep, type CorrectionStep, mayRepair } from './domain/correction.ts';

export interface ObstacleDeps {
  readonly conflicts: ConflictReader;
  readonly ci: CiReader;
}

interface Head {
  readonly pull: PullRequest;
  readonly ci: CiState;
  /** Those of WHOOSH. */
  readonly checks: readonly work.CheckResult[];
  readonly steps: readonly briefs.StepView[];
  readonly isActive: boolean;
}

export interface Obstacles {
  readonly repair?: CorrectionStep;
  /** What no agent will repair. */
  readonly needs: readonly Need[];
  /** Gitea still searches for a conflict. */
  readonly isChecking?: boolean;
}

/** The conflict comes first, because its merge can change the outcome of the checks. */
export async function findObstacles(
  deps: ObstacleDeps,
  remote: ForgeRepository,
  { pull, ci: { toRepair = [], failingOnBase }, checks, steps, isActive }: Head,
): Promise<Obstacles> {
  const { headCommit: head } = pull;
  const needs: Need[] = [];
  const merge = await deps.conflicts.read(remote, pull);
  if (merge.state === 'conflict') {
    const mayMerge = await remote.merging.allowsMergeCommits();
    if (isActive && mayMerge && mayRepair('conflict', head, steps))
      return { needs, repair: conflictStep(pull) };
    needs.push(conflictNeed(pull, merge.files, mayMerge));
  }
  const own = checks
    .filter(({ status }) => status === 'failed')
    .map(({ name }) => ({ name, description: 'A check of WHOOSH', url: '' }));
  const names = [...toRepair, ...own].map(({ name }) => name);
  if (names.length === 0) return { needs, isChecking: merge.state === 'checking' };
  if (!isActive || !mayRepair('checks', head, steps)) return { needs: [...needs, redCiNeed(pull, names)] };
  const failed = [...(await deps.ci.withLogs(remote, head, toRepair)), ...own];
  return { needs, repair: checksStep(pull, names, checksReport(head, { failed, failingOnBase })) };
}
