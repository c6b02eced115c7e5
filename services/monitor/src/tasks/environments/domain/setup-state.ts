/** What a result says about the setup of its repository. Only trusted code on the tip of the default branch says anything. */
import { type tasks, type work } from '@whoosh/contracts';
import {
  causeOf,
  type CheckCause,
  isBlocking,
  isPassed,
  isSetupProblem,
  isNeeded,
} from '@whoosh/contracts/check-verdicts';
import { type Run } from './run.ts';

export interface SetupState {
  readonly branch: string;
  /** Null when the checks can run. */
  readonly cause: CheckCause | null;
}

interface Round {
  readonly outcome: tasks.RoundResult['outcome'];
  readonly checks: readonly work.CheckResult[];
  readonly hasChecks: boolean;
  readonly base?: work.RoundBase | undefined;
}

/** A step of a project can bring its own environment, and the pull request of a person can have any base commit. */
export function setupAfterRound(
  { outcome, checks, hasChecks, base }: Round,
  task: {
    readonly baseBranch: string;
    readonly isStep: boolean;
    readonly isOnPull: boolean;
    readonly writesEnvironment?: boolean;
  },
): SetupState | undefined {
  if (task.isStep || task.isOnPull || base?.is_empty === true) return undefined;
  // The checks of a proposed environment say nothing about the base.
  if (task.writesEnvironment)
    return outcome === 'no_change' ? judge(task.baseBranch, checks, checks.length > 0) : undefined;
  return judge(
    base?.branch ?? task.baseBranch,
    checks,
    outcome === 'done' && (checks.length > 0 || !hasChecks),
  );
}

export function setupAfterRun({
  kind,
  head,
  report,
}: Pick<Run, 'kind' | 'head' | 'report'>): SetupState | undefined {
  if (kind !== 'setup' || report === null || report.base_state !== undefined) return undefined;
  const { branch, checks, steps } = report;
  if (head !== undefined) {
    const isIgnored =
      head.pull?.is_trusted === false ||
      head.acceptance !== undefined ||
      head.is_setup === true ||
      head.search !== undefined;
    // A run on the tip itself reports no checks, although the repository has some.
    return isIgnored ? undefined : judge(head.base_branch, checks, head.branch !== head.base_branch);
  }
  const isUnprepared = steps.some(({ status, is_guessed: isGuessed }) => status === 'failed' && !isGuessed);
  // A setup run gives no cause to a failure that pull requests go on with, such as that of a recognised linter.
  const deciding = checks.some(isPassed) ? checks.filter(({ cause }) => cause !== undefined) : checks;
  return (
    judge(branch, deciding, !isUnprepared) ?? (isUnprepared ? { branch, cause: 'preparation' } : undefined)
  );
}

function judge(
  branch: string,
  checks: readonly work.CheckResult[],
  isComplete: boolean,
): SetupState | undefined {
  const problem = checks.find(isSetupProblem);
  if (problem !== undefined) return { branch, cause: causeOf(problem) ?? problem.cause };
  // A check that has not run can still have the problem.
  return isComplete && checks.every(isNeeded) && checks.every(hasWorked)
    ? { branch, cause: null }
    : undefined;
}

/** A failed test beside passing ones is a defect of the code, and not of the setup. */
function hasWorked(check: work.CheckResult): boolean {
  return !isBlocking(check) || (check.status === 'failed' && (check.tests?.passed ?? 0) > 0);
}
