/** Checks and proof belong to a head, a base and an environment. These rules say when they no longer count for the same head. */
import { type work } from '@whoosh/contracts';
import { isUndecided } from '@whoosh/contracts/check-verdicts';
import { type Instant } from '@whoosh/stdx';

export interface CheckInputs {
  readonly baseBranch: string;
  readonly baseCommit: string;
  /** See `environmentDigest`. */
  readonly environment: string;
  /** The head has commits of a former base that this one lacks. */
  readonly isForeign: boolean;
  readonly at: Instant;
}

export interface CheckedWith {
  readonly inputs: CheckInputs;
  /** Undefined while they run. */
  readonly checks: readonly work.CheckResult[] | undefined;
}

/** What has happened since the checks began. */
export interface LaterEvents {
  /** The base no longer has the commit that it had then. */
  readonly isRewritten: boolean;
  /** A setup run has passed. Only this shows that an operator has repaired the machine. */
  readonly hasPassedSetupRun: boolean;
}

/** Whether something outside of the pull request has prevented a verdict. */
export function awaitsRepair(checks: CheckedWith['checks'] = []): boolean {
  return checks.some((check) => isUndecided(check) && check.cause !== 'broken_step');
}

/** A new commit on the base outdates only checks without a verdict. The merge queue checks all others together with the base. */
export function isOutdated({ inputs, checks }: CheckedWith, now: CheckInputs, since: LaterEvents): boolean {
  if (inputs.environment !== now.environment) return true;
  if (checks?.length === 0) return false;
  if (inputs.baseBranch !== now.baseBranch || inputs.isForeign !== now.isForeign || since.isRewritten)
    return true;
  return awaitsRepair(checks) && (inputs.baseCommit !== now.baseCommit || since.hasPassedSetupRun);
}
