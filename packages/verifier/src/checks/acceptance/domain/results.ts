/** Turns the outcomes of single acceptance tests into one result for each criterion. */
import { acceptance } from '@whoosh/contracts';
import { digestOfTests } from '@whoosh/repository-rules/plans';
import { beginningOf, endOf } from '@whoosh/stdx';
import { hasNoTests, isPass } from '../../domain/judge-run.ts';
import { type Outcome } from '../../domain/outcome.ts';

export type TestOutcome = Pick<acceptance.CriterionResult, 'criterion' | 'status' | 'output'>;

const COMMAND_CHARACTERS_MAX = 500;

/** @param notes what may have caused a failure, apart from the product */
export function outcomeOfTest(
  { criterion, run }: acceptance.AcceptanceTest,
  outcome: Outcome,
  notes: readonly string[],
): TestOutcome {
  const { exitCode, output } = outcome;
  if (isPass(outcome)) return { criterion, status: 'passed', output: '' };
  const despite = hasNoTests(outcome) ? ', but no test has run' : ', but not all tests have passed';
  const end =
    exitCode === null
      ? 'Stopped at its time limit.'
      : `Exit code ${exitCode}${exitCode === 0 ? despite : ''}.`;
  const command = `$ ${beginningOf(run, COMMAND_CHARACTERS_MAX)}\n`;
  const rest = [output.trimEnd(), ...[end, ...notes].map((line) => `[${line}]`)].join('\n').trimStart();
  return {
    criterion,
    status: 'failed',
    output: command + endOf(rest, acceptance.EVIDENCE_CHARACTERS_MAX - command.length),
  };
}

/**
 * A criterion passes only when each of its tests has passed.
 *
 * @param reason why the tests without an outcome have not run
 */
export function criterionResults(
  { tests, required }: acceptance.AcceptanceOrder,
  outcomes: readonly TestOutcome[],
  reason: string,
): acceptance.CriterionResult[] {
  return [...Map.groupBy(tests, ({ criterion }) => criterion)].map(([criterion, own]) => {
    const ended = outcomes.filter((outcome) => outcome.criterion === criterion);
    const rest: Omit<TestOutcome, 'criterion'> =
      ended.length === own.length
        ? { status: 'passed', output: '' }
        : { status: 'could_not_run', output: beginningOf(reason, acceptance.EVIDENCE_CHARACTERS_MAX) };
    return {
      criterion,
      ...(ended.find(({ status }) => status !== 'passed') ?? rest),
      ...(required.includes(criterion) && { is_required: true }),
      digest: digestOfTests(tests, criterion),
    };
  });
}

/** The results that hold the step back. */
export function unmet(results: readonly acceptance.CriterionResult[] = []): acceptance.CriterionResult[] {
  return results.filter(({ status, is_required: isRequired }) => isRequired === true && status !== 'passed');
}
