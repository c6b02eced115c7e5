/** The outcome of the acceptance tests on the branch that gets the steps. */
import { type acceptance, type briefs } from '@whoosh/contracts';
import { digestOfTests, type Plan } from '@whoosh/repository-rules/plans';

export interface Tested {
  readonly commit: string;
  readonly results: readonly acceptance.CriterionResult[];
  /** For each criterion that has ever passed, the newest commit on which it did. */
  readonly passedOn: Readonly<Record<string, string>>;
}

const COMMIT_CHARACTERS = 10;
const COMMANDS_CHARACTERS_MAX = 500;

export function withOutcome(
  before: Tested | null,
  commit: string,
  results: readonly acceptance.CriterionResult[],
): Tested {
  const passed = results
    .filter(({ status }) => status === 'passed')
    .map(({ criterion }) => [criterion, commit] as const);
  return { commit, results, passedOn: { ...before?.passedOn, ...Object.fromEntries(passed) } };
}

/** Leaves out the outcomes of commands that the plan no longer has. */
export function presentResults(
  { tests }: Pick<Plan, 'tests'>,
  results: readonly acceptance.CriterionResult[] = [],
): acceptance.CriterionResult[] {
  return results.filter(
    ({ criterion, digest }) =>
      tests.some((test) => test.criterion === criterion) &&
      (digest === undefined || digest === digestOfTests(tests, criterion)),
  );
}

/** Whether each test of the plan has an outcome. */
export function isComplete(
  plan: Pick<Plan, 'tests'>,
  results: readonly acceptance.CriterionResult[],
): boolean {
  const known = new Set(presentResults(plan, results).map(({ criterion }) => criterion));
  return plan.tests.every(({ criterion }) => known.has(criterion));
}

export function criterionViews(
  plan: Pick<Plan, 'criteria' | 'tests'>,
  tested: Tested | null,
): briefs.CriterionView[] {
  const results = presentResults(plan, tested?.results);
  return plan.criteria.map((criterion) => {
    const result = results.find((each) => each.criterion === criterion.id);
    const known = result === undefined || result.status === 'could_not_run' ? 'unknown' : result.status;
    return {
      ...criterion,
      status: criterion.by_person ? 'for_person' : known,
      evidence: result && tested ? evidenceOf(plan, tested, result) : null,
    };
  });
}

/** The output of a failure begins with the command that has failed. */
function evidenceOf(
  { tests }: Pick<Plan, 'tests'>,
  { commit, passedOn }: Tested,
  { criterion, status, output }: acceptance.CriterionResult,
): string {
  const on = `on commit ${commit.slice(0, COMMIT_CHARACTERS)}`;
  if (status === 'passed') {
    const commands = tests
      .flatMap((test) => (test.criterion === criterion ? `$ ${test.run}` : []))
      .join('\n');
    const cut = commands.length > COMMANDS_CHARACTERS_MAX ? '…' : '';
    return `Passes ${on}:\n${commands.slice(0, COMMANDS_CHARACTERS_MAX).toWellFormed()}${cut}`;
  }
  const earlier = Object.hasOwn(passedOn, criterion) ? passedOn[criterion] : undefined;
  const before = earlier === undefined ? '' : `, and passed before on ${earlier.slice(0, COMMIT_CHARACTERS)}`;
  return `${status === 'failed' ? 'Fails' : 'Could not run'} ${on}${before}:\n${output}`.trimEnd();
}
