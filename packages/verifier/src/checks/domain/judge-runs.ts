/** Turns the runs of all checks on a change and on its base into the results for a pull request. */
import { type work } from '@whoosh/contracts';
import { isPassed, isUndecided } from '@whoosh/contracts/check-verdicts';
import { type Check } from '@whoosh/environment-plan';
import { type Step } from '@whoosh/workspace/domain';
import { type Outcome } from './outcome.ts';
import {
  blockedResults,
  brokenSteps,
  describeStepWithOutput,
  findBlockingStep,
  findFailedSteps,
  nameMissingProgram,
} from './preparation.ts';
import { isStaticCheck } from './static-checks.ts';
import { checkResult, ignoredFailureNotices } from './verdict.ts';

const NOTHING_PASSES = 'It fails on the base commit in the same way, and no other check passes.';

export interface Side {
  readonly outcomes: ReadonlyMap<Check, Outcome>;
  /** Sentences about what is missing in its checkout and environment. */
  readonly missing: readonly string[];
  /** Undefined when the outcomes are stored ones. Then the preparation has passed. */
  readonly steps?: readonly Step[];
}

export interface Judged {
  readonly results: readonly work.CheckResult[];
  /** For the pull request: what a person should know beyond the results. */
  readonly notices: readonly string[];
  /** The failed steps that the notices name. */
  readonly namedSteps?: readonly string[];
}

export function judgeRuns(checks: readonly Check[], head: Side, base: Side): Judged {
  const failedSteps = findFailedSteps(head.steps);
  const broken = brokenSteps(failedSteps, base.steps);
  const isBroken = (step: Step): boolean => broken.some(({ name }) => name === step.name);
  const withProgram = (result: work.CheckResult) => nameMissingProgram(result, failedSteps);
  const blocking = findBlockingStep(failedSteps);
  if (blocking !== undefined) {
    const results = [...broken, ...blockedResults(checks, blocking, isBroken(blocking))];
    return { results: results.map(withProgram), notices: [], namedSteps: [] };
  }
  const all = [...head.outcomes].map(([check, outcome]) => ({
    check,
    result: checkResult(check, outcome, head.missing, { ...base, outcome: base.outcomes.get(check) }),
  }));
  const hasEvidence = all.some(({ result }) => isEvidence(result));
  const hasPassedTests = all.some(({ check, result }) => !isStaticCheck(check) && isEvidence(result));
  const hasOthers = all.some(
    ({ check, result }) => !check.isLinter || result.status === 'failed' || isEvidence(result),
  );
  const isIgnored = (check: Check, result: work.CheckResult) =>
    head.outcomes.get(check)?.gap === 'ignored' && result.status === 'could_not_run';
  // Nobody has asked for a guessed check. Where it turns out to be useless, the others decide.
  const useless = all.filter(({ check, result }) =>
    check.isLinter
      ? hasOthers && result.status === 'could_not_run'
      : check.isGuessed &&
        hasPassedTests &&
        (result.has_no_tests || isIgnored(check, result) || (check.isExtra && isUndecided(result))),
  );
  const whyUseless = (check: Check, result: work.CheckResult) => {
    if (isIgnored(check, result)) return 'ignores its exit code, and reports no test';
    return result.has_no_tests ? 'finds no test' : 'also fails on the base commit, or cannot run here';
  };
  const results = all
    .filter((each) => !useless.includes(each))
    .map(({ check, result }): work.CheckResult =>
      result.status === 'failed_before' && !hasEvidence && !(check.isLinter && hasOthers)
        ? { ...result, status: 'could_not_run', cause: 'nothing_passes', note: NOTHING_PASSES }
        : result,
    );
  const guessed = failedSteps.filter((step) => !isBroken(step));
  return {
    results: [...broken, ...results.map(withProgram)],
    notices: [
      ...guessed.map(
        (step) =>
          `The checks ran without a step that also fails on the base commit. ${describeStepWithOutput(step)}`,
      ),
      ...[...head.outcomes].flatMap(([check, outcome]) => ignoredFailureNotices(check, outcome)),
      ...useless.map(({ check, result }) => `Not checked: \`${check.name}\` ${whyUseless(check, result)}.`),
    ],
    namedSteps: guessed.map(({ name }) => name),
  };
}

/** Judges the checks of a commit that has no base, so nothing excuses a failure. */
export function judgeAlone(checks: readonly Check[], { steps, missing, outcomes }: Side): work.CheckResult[] {
  const failed = findFailedSteps(steps);
  const blocking = findBlockingStep(failed);
  const results = blocking
    ? blockedResults(checks, blocking, true).map((result) => ({ ...result, cause: 'preparation' as const }))
    : [...outcomes].map(([check, outcome]): work.CheckResult => {
        // Compared with itself, the commit gets the result that a change without effect would get.
        const base = { outcome: { ...outcome, rewritten: undefined }, missing };
        const { base_output: _, known_failures: __, ...result } = checkResult(check, outcome, missing, base);
        return result.status === 'failed_before' ? { ...result, status: 'failed' } : result;
      });
  return results.map((result) => nameMissingProgram(result, failed));
}

/** A linter that fails as on the base shows no new problem, but it does not show that anything works. */
function isEvidence(result: work.CheckResult): boolean {
  return (
    (isPassed(result) || result.cause === 'docker') &&
    (result.exit_code === 0 || (result.tests?.passed ?? 0) > 0)
  );
}
