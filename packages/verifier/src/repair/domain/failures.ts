/** Finds the derived steps of a run that have failed before their tests could pass. */
import { findMissingProgram } from '@whoosh/ecosystems';
import {
  type Check,
  type EnvironmentPlan,
  failedLine,
  nextRepairs,
  type Repair,
  type StepFailure,
} from '@whoosh/environment-plan';
import { type Step } from '@whoosh/workspace/domain';
import { findObstacle, isOutsideOfCode } from '../../checks/domain/obstacle.ts';
import { countTests, type Outcome } from '../../checks/domain/outcome.ts';
import { failedTests } from '../../checks/domain/report-queries.ts';
import { isStaticCheck } from '../../checks/domain/static-checks.ts';
import { type CommitRun } from '../../checks/types.ts';

const SERVICE = 'service ';

export type Tried = Pick<CommitRun, 'failedSteps' | 'outcomes'>;

export interface Failure {
  /** The name of the step or check. */
  readonly name: string;
  readonly run: string;
  readonly isCheck: boolean;
  /** Whether the environment is its cause. Otherwise the commit may be broken. */
  readonly isLasting: boolean;
  /** The words of its output that show a cause in the environment. */
  readonly signs: readonly string[];
  /** The best one comes first. */
  readonly candidates: readonly Repair[];
}

export function findFailures(plan: EnvironmentPlan, { failedSteps, outcomes }: Tried): Failure[] {
  return [
    ...failedSteps
      .filter(({ name, isGuessed }) => isGuessed || name.startsWith(SERVICE))
      .map((step) => describeStep(plan, step)),
    ...[...outcomes].flatMap(([check, outcome]) => describeCheck(plan, check, outcome) ?? []),
  ];
}

function describeStep(plan: EnvironmentPlan, { name, run, exitCode, output }: Step): Failure {
  const isCommand = name === 'install' || name === 'setup';
  const failure: StepFailure = name.startsWith(SERVICE)
    ? { stage: 'services', name: name.slice(SERVICE.length), output }
    : { stage: isCommand ? name : 'tools', line: failedLine(output), output };
  const { cause = '', signs = [] } = findObstacle(exitCode, output.split('\n'), 0) ?? {};
  const isLasting = !isCommand || cause === 'time' || isOutsideOfCode(cause);
  return { name, run, isCheck: false, isLasting, signs, candidates: nextRepairs(plan, failure) };
}

/** Tests that start and fail are a result. They can only get what they lack, such as a server. */
function describeCheck(plan: EnvironmentPlan, check: Check, outcome: Outcome): Failure | undefined {
  const { name, run, isGuessed } = check;
  const isWhole = outcome.exitCode === 0 && !(outcome.gap && outcome.obstacle);
  if (!isGuessed || isWhole || isStaticCheck(check)) return undefined;
  const { cause = '', signs = [], text = '' } = outcome.obstacle ?? {};
  const isLasting = cause === 'time' || isOutsideOfCode(cause);
  const hasStarted =
    cause === 'time' ||
    Boolean(countTests(outcome)?.passed) ||
    (!isLasting && failedTests(outcome).length > 0);
  const stage = outcome.isUnprepared ? 'install' : 'checks';
  // Another version of a language brings no program of another name.
  const program = findMissingProgram(outcome.exitCode, outcome.output)?.replace(/[\d.]+$/, '');
  const mayHelp = (version: string) => cause !== 'docker' && version.includes(program ?? '');
  const candidates = nextRepairs(plan, { stage, name, output: `${text}\n${outcome.output}` }).filter(
    ({ kind, from }) => (hasStarted ? from === '' && cause !== '' : kind !== 'version' || mayHelp(from)),
  );
  return hasStarted && candidates.length === 0
    ? undefined
    : { name, run, isCheck: true, isLasting, signs, candidates };
}
