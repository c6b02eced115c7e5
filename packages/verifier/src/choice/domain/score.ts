import { planChoices, type work } from '@whoosh/contracts';
import { describeTests, isPassed, isUndecided } from '@whoosh/contracts/check-verdicts';
import { type Check, type Score } from '@whoosh/environment-plan';
import { beginningOf, pathList } from '@whoosh/stdx';
import { endOfOutput } from '@whoosh/workspace/domain';
import { judgeAlone } from '../../checks/domain/judge-alone.ts';
import { isPass } from '../../checks/domain/judge-run.ts';
import { countTests, mentionsSkips } from '../../checks/domain/outcome.ts';
import { describeStepWithOutput, findBlockingStep } from '../../checks/domain/preparation.ts';
import { isStaticCheck } from '../../checks/domain/static-checks.ts';
import { type CommitRun } from '../../checks/types.ts';

type Tried = Pick<CommitRun, 'outcomes' | 'texts' | 'missing' | 'failedSteps'>;

/** Sums up the run of one plan on a base commit. */
export function scoreRun(checks: readonly Check[], run: Tried, uncovered: readonly string[]): Score {
  const { outcomes, texts, missing, failedSteps } = run;
  const results = checks
    .filter(({ isLinter, isExtra }) => !isLinter && !isExtra)
    .map((check) => judgeAlone(check, outcomes.get(check), missing, findBlockingStep(failedSteps)));
  const problems = results.filter(
    ({ status, has_rewritten: hasRewritten }) => status !== 'passed' && !hasRewritten,
  );
  const tests = checks.filter((check) => !isStaticCheck(check));
  const hasSkipped = tests.some((check) => mentionsSkips(texts.get(check) ?? ''));
  const counted = countPassed(tests, run);
  const [finding] = [
    ...failedSteps.map(describeStepWithOutput),
    ...problems.map(describeResult),
    ...(uncovered.length > 0 ? [`No check covers ${pathList(uncovered)}.`] : []),
    ...(counted.passed === 0 ? ['No test runs.'] : []),
    `${counted.isUncounted ? 'The checks' : `${counted.passed} of the tests`} passed${hasSkipped ? ', and some tests were skipped' : ''}.`,
  ];
  return {
    ...counted,
    failed: problems.reduce((sum, result) => sum + (result.tests?.failed || 1), failedSteps.length),
    isBlocked: results.some(isUndecided),
    hasSkipped,
    uncovered: uncovered.length,
    finding:
      finding.length > planChoices.PLAN_ITEM_CHARACTERS_MAX
        ? `${beginningOf(finding, planChoices.PLAN_ITEM_CHARACTERS_MAX - 1)}…`
        : beginningOf(finding, planChoices.PLAN_ITEM_CHARACTERS_MAX),
  };
}

/** A workflow can run the same tests twice, and they count once. */
function countPassed(checks: readonly Check[], { outcomes }: Tried): Pick<Score, 'passed' | 'isUncounted'> {
  const seen = new Set<string>();
  let [passed, isUncounted] = [0, false];
  for (const outcome of checks.flatMap((check) => outcomes.get(check) ?? [])) {
    const { names = [], isCoarse = false } = outcome.inFiles ?? outcome.inOutput ?? {};
    const count = countTests(outcome)?.passed;
    passed += Math.max(0, (count ?? Number(isPass(outcome))) - names.filter((name) => seen.has(name)).length);
    isUncounted ||= count === undefined ? isPass(outcome) : isCoarse;
    for (const name of names) seen.add(name);
  }
  return { passed, isUncounted };
}

/** Describes a result that is no plain pass. */
function describeResult(result: work.CheckResult): string {
  const { name, status, tests, note, output } = result;
  const hasFailed = status === 'failed' || isPassed(result);
  const end = endOfOutput(output);
  const detail = note ?? (end && `The end of its output: “${end}”`);
  return `${pathList([name])} ${hasFailed ? 'fails' : 'is not checked'}${tests ? ` (${describeTests(tests)})` : ''}. ${detail}`.trim();
}
