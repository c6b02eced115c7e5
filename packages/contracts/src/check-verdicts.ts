/** What the result of a check means. The agent host, the monitor, the web UI and the command line all decide with it. It loads no schema. */

export const CHECK_STATUSES = ['passed', 'failed', 'failed_before', 'could_not_run'] as const;

interface CauseRule {
  /**
   * - `environment`: the base commit has the same problem, so the repository is not set up, and no change is to blame. The pull request
   *   becomes ready when CI has decided the check.
   * - `no_check`: WHOOSH has no check for this code. CI can stand in, and the pull request becomes ready without it.
   * - `run`: the check exists, and this run has decided nothing.
   * - `ci`: WHOOSH could run the check, and does so when CI does not decide it.
   */
  readonly scope: 'environment' | 'no_check' | 'run' | 'ci';
  /** This clause can follow the word "because". */
  readonly reason: string;
  /** Markdown for a maintainer. */
  readonly nextStep: string;
}

/** Why a check has no verdict. */
export const CHECK_CAUSES = {
  preparation: {
    scope: 'environment',
    reason: 'the checkout cannot be prepared',
    nextStep: 'Repair the failed step on the base branch, or set it in `.whoosh.yaml`.',
  },
  program: {
    scope: 'environment',
    reason: 'a program or package is missing',
    nextStep: 'Provide it with `tools` or `install` in `.whoosh.yaml`.',
  },
  service: {
    scope: 'environment',
    reason: 'a database or another server cannot be reached',
    nextStep: 'Start it with `services` in `.whoosh.yaml`.',
  },
  setting: {
    scope: 'environment',
    reason: 'a variable or a file is missing',
    nextStep:
      'If it is a secret, let a CI run these tests. Provide anything else with `env` or `setup` in `.whoosh.yaml`.',
  },
  killed: {
    scope: 'environment',
    reason: 'a process was killed',
    nextStep: 'Give the agents more memory, or let the check start fewer workers.',
  },
  machine: {
    scope: 'environment',
    reason: 'the machine refuses something that the check needs',
    nextStep: 'Show the error to the operator of WHOOSH.',
  },
  network: {
    scope: 'environment',
    reason: 'the proxy of WHOOSH refuses an internal address that the install needs',
    nextStep: 'An operator can add its network to `WHOOSH_AGENT_EGRESS_NETWORKS`.',
  },
  time: {
    scope: 'environment',
    reason: 'the time limit is reached',
    nextStep:
      'Raise `limits.check_minutes` in `.whoosh.yaml`, within the limit of the operator, or name a shorter check there.',
  },
  nothing_passes: {
    scope: 'environment',
    reason: 'nothing passes on the base commit',
    nextStep: 'Repair the check on the base branch, or add what it needs to `.whoosh.yaml`.',
  },
  ignored: {
    scope: 'environment',
    reason: 'the command ignores the result of its tests',
    nextStep: 'Let a failed test fail the command, or name the tests alone under `checks` in `.whoosh.yaml`.',
  },
  incomplete: {
    scope: 'run',
    reason: 'the check stops before its end',
    nextStep:
      'Repair what stops it on the base branch, or split it into separate `checks` in `.whoosh.yaml`.',
  },
  tests_not_run: {
    scope: 'run',
    reason: 'the tests are skipped or not found',
    nextStep: 'Remove what skips them, or set `checks` and `env` in `.whoosh.yaml` so that they run.',
  },
  broken_step: {
    scope: 'run',
    reason: 'the change breaks the preparation of the checkout',
    nextStep: 'Repair the failed step in this pull request.',
  },
  run_failed: {
    scope: 'run',
    reason: 'WHOOSH could not finish the run',
    nextStep: 'Push a commit to start the checks again.',
  },
  no_tests: {
    scope: 'no_check',
    reason: 'no test has run',
    nextStep: 'Add a test, or name the right command under `checks` in `.whoosh.yaml`.',
  },
  docker: {
    scope: 'no_check',
    reason: 'tests need Docker, which WHOOSH does not give them',
    nextStep: 'Let a CI run these tests, or run them yourself before the merge.',
  },
  uncovered: {
    scope: 'no_check',
    reason: 'no check covers this changed code',
    nextStep: 'List the checks of the whole repository under `checks` in `.whoosh.yaml`.',
  },
  left_out: {
    scope: 'no_check',
    reason: 'WHOOSH cannot run this part of the tests',
    nextStep: 'Let a CI run these tests, or run them yourself before the merge.',
  },
  slow: {
    scope: 'ci',
    reason: 'it is slow, and CI runs it anyway',
    nextStep: 'To run it here too, set `slow_check_minutes: false` in `.whoosh.yaml`.',
  },
} as const satisfies Record<string, CauseRule>;
/** This sentence can follow the next step of a repository that is not set up. */
export const SETUP_OFFER = 'Or comment `@whoosh setup`, and an agent proposes the file.';

export type CheckCause = keyof typeof CHECK_CAUSES;

export const CI_VERDICTS = ['passed', 'failed', 'awaited', 'not_passed', 'unrelated', 'edited'] as const;

/**
 * What CI says about a check that WHOOSH could not run. The first three states leave the check to CI. With the others, CI decides nothing:
 * - `not_passed`: a deciding status is missing, skipped, or fails on the base too.
 * - `unrelated`: no status is known to run these tests.
 * - `edited`: CI has passed, but the change edits how tests are started.
 */
export interface CiVerdict {
  readonly state: (typeof CI_VERDICTS)[number];
  /** The statuses, without their event. With `edited`, the files. */
  readonly names: string[];
}

interface Result {
  /** Only the monitor adds it. */
  readonly ci?: CiVerdict | undefined;
  readonly is_hook?: boolean | undefined;
  readonly status: (typeof CHECK_STATUSES)[number];
  readonly cause?: CheckCause | undefined;
  readonly has_no_tests?: boolean | undefined;
  readonly is_ignored?: boolean | undefined;
  readonly is_left_out?: boolean | undefined;
  readonly is_network?: boolean | undefined;
  readonly is_not_needed?: boolean | undefined;
  readonly is_slow?: boolean | undefined;
  readonly is_obstructed?: boolean | undefined;
}

export const NOT_NEEDED = 'not needed for the changed files';

/** A check that no changed file concerns has neither passed nor left a gap. */
export function isNeeded(check: Result): boolean {
  return check.is_not_needed !== true;
}

/** Returns undefined for a check with a verdict or without need, and when an agent of an earlier release names no cause. */
export function causeOf(check: Result): CheckCause | undefined {
  const { status, cause, has_no_tests: hasNoTests } = check;
  if (status === 'passed' && hasNoTests === true) return 'no_tests';
  // A service of an earlier release would reject the causes `ignored`, `left_out`, `network` and `slow`.
  if (isSlow(check)) return 'slow';
  if (status === 'could_not_run' && cause === 'nothing_passes' && check.is_ignored === true) return 'ignored';
  if (status === 'could_not_run' && cause === 'machine' && check.is_network === true) return 'network';
  if (status === 'could_not_run' && cause === 'uncovered' && check.is_left_out === true) return 'left_out';
  return status === 'could_not_run' && isNeeded(check) ? cause : undefined;
}

/** Whether the check has not run here, only because CI runs it too. */
export function isSlow(check: Result): boolean {
  return check.status === 'could_not_run' && check.is_slow === true;
}

/** Whether tests pass, beside others that lack something here on both sides. Without a CI that passes those, they are known failures. */
export function isPartlyChecked(check: Result): boolean {
  return check.status === 'failed_before' && check.is_obstructed === true;
}

function hasScope(check: Result, scope: CauseRule['scope']): boolean {
  const cause = causeOf(check);
  return cause !== undefined && CHECK_CAUSES[cause].scope === scope;
}

/** Whether the check has passed, at most beside failures that the base commit has too. */
export function isPassed(check: Result): boolean {
  return (check.status === 'passed' || check.status === 'failed_before') && causeOf(check) === undefined;
}

/** Whether the result stands for code for which WHOOSH has no check. */
export function lacksCheck(check: Result): boolean {
  return hasScope(check, 'no_check');
}

/** Whether CI may decide in the place of WHOOSH, because the change is not the cause. CI runs no git hook. */
export function needsCi(check: Result): boolean {
  if (check.is_hook === true) return false;
  if (isSlow(check) || isPartlyChecked(check)) return true;
  return lacksCheck(check) || hasScope(check, 'environment') || causeOf(check) === 'incomplete';
}

/** Whether CI has decided the check, or is about to. */
export function isLeftToCi({ ci }: Result): boolean {
  return ci?.state === 'passed' || ci?.state === 'failed' || ci?.state === 'awaited';
}

/** Whether a pull request cannot become ready before CI has passed this check. */
export function awaitsCi(check: Result): boolean {
  // A check that has lacked Docker waits while its job can still report. A job that was left out may not start for pull requests at all.
  if (causeOf(check) === 'docker' && check.is_left_out !== true) return check.ci?.state === 'awaited';
  return (isLeftToCi(check) || isSlow(check)) && check.ci?.state !== 'passed' && !lacksCheck(check);
}

/** Whether a check exists, and has no verdict. */
export function isUndecided(check: Result): boolean {
  if (isPartlyChecked(check)) return check.ci !== undefined && !isLeftToCi(check);
  // Either CI decides a slow check, or a run replaces its result.
  if (isSlow(check)) return false;
  return check.status === 'could_not_run' && isNeeded(check) && !lacksCheck(check) && !isLeftToCi(check);
}

/** Whether the result keeps a pull request from becoming ready and from being merged. */
export function isBlocking(check: Result): boolean {
  return check.status === 'failed' || isUndecided(check);
}

/** Whether the result shows that the repository is not set up. */
export function isSetupProblem<Check extends Result>(check: Check): check is Check & { cause: CheckCause } {
  return hasScope(check, 'environment');
}

/** Why the author of a change could give no proof. Each clause can follow the word "because". */
export const PROOF_CAUSES = {
  not_checked: 'the checks cannot run the tests of this code',
  no_test_check: 'no check of this repository runs tests',
  first_code: 'the base has no code to compare with',
  configuration: 'only dependencies, configuration and tooling change',
  presentation: 'only styles, media and translations change',
} as const;

/** Returns a text such as "12 passed, 1 failed, 3 skipped". */
export function describeTests({
  passed,
  failed,
  skipped,
}: {
  readonly passed: number;
  readonly failed: number;
  readonly skipped?: number | undefined;
}): string {
  return [`${passed} passed`, failed && `${failed} failed`, skipped && `${skipped} skipped`]
    .filter(Boolean)
    .join(', ');
}
