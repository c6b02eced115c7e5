/** Turns the acceptance tests of a finished project into the result of one check. */
import { type acceptance, work } from '@whoosh/contracts';
import { beginningOf } from '@whoosh/stdx';

type Results = readonly acceptance.CriterionResult[];

export interface GuardRuns {
  readonly head: Results;
  /** The criteria that fail on the head, run on the base. */
  readonly base: Results;
  /** Those that fail only on the head, run there once more. */
  readonly again: Results;
}

export function guardName({ brief }: acceptance.Guard): string {
  return `acceptance tests of #${brief}`;
}

export function criteriaWith(status: acceptance.CriterionResult['status'], results: Results): string[] {
  return results.filter((result) => result.status === status).map(({ criterion }) => criterion);
}

export function guardCheck(guard: acceptance.Guard, { head, base, again }: GuardRuns): work.CheckResult {
  const [known, flaky] = [criteriaWith('failed', base), criteriaWith('passed', again)];
  const broken = criteriaWith('failed', head).filter((id) => ![...known, ...flaky].includes(id));
  const groups = [
    ['failed', broken],
    ['could_not_run', criteriaWith('could_not_run', head)],
    ['failed_before', known],
  ] as const;
  const [status, shown] = groups.find(([, ids]) => ids.length > 0) ?? (['passed', flaky] as const);
  const outputs = head
    .filter(({ criterion }) => shown.includes(criterion))
    .map(({ criterion, output }) => `# ${criterion}\n${output}`);
  const notes = [
    broken.length > 0 &&
      `If the new behaviour is wanted, a maintainer comments \`@whoosh amend #${guard.brief}\`, and the agent adapts the tests.`,
    known.length > 0 &&
      `The base also fails ${known.join(', ')}. Repair that, or edit the tests in \`${guard.folder}\`.`,
    flaky.length > 0 && `Flaky: ${flaky.join(', ')} failed once, and passed when repeated.`,
  ].filter(Boolean);
  const failed = broken.length + known.length;
  return {
    name: guardName(guard),
    status,
    exit_code: status === 'could_not_run' ? null : Number(failed > 0),
    tests: { passed: criteriaWith('passed', head).length + flaky.length, failed },
    output: beginningOf(outputs.join('\n\n'), work.CHECK_OUTPUT_CHARACTERS_MAX),
    ...(broken.length > 0 && { new_failures: broken }),
    ...(known.length > 0 && { known_failures: known }),
    ...(notes.length > 0 && { note: notes.join(' ') }),
  };
}
