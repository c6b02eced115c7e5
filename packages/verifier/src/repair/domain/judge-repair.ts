/** Compares the runs of a base with and without a repair. */
import { type EnvironmentPlan } from '@whoosh/environment-plan';
import { judgeRun, passesNearlyAll } from '../../checks/domain/judge-run.ts';
import { countTests, type Outcome } from '../../checks/domain/outcome.ts';
import { isStaticCheck } from '../../checks/domain/static-checks.ts';
import { type Failure, type Tried } from './failures.ts';

export interface Trial {
  readonly plan: EnvironmentPlan;
  readonly run: Tried;
  readonly failures: readonly Failure[];
}

/** A repair counts when the failure is gone, the tests behind it pass, and no test is lost that has passed without it. */
export function isRepaired(failure: Failure, before: Trial, after: Trial): boolean {
  const [earlier, now] = [testsByName(before), testsByName(after)];
  const hasNewFailure = after.failures.some(
    // The checks behind a failed step may not have run, and can need a repair of their own.
    (each) => !findFailure(before, each) && (failure.isCheck || !each.isCheck),
  );
  if (hasNewFailure || findFailure(after, failure)) return false;
  const gainOf = (name: string): number => countPassed(now.get(name)) - countPassed(earlier.get(name));
  const hasNotRun = (name: string) =>
    !now.has(name) && after.plan.checks.some((check) => check.name === name);
  if (earlier.keys().some((name) => gainOf(name) < 0 && !hasNotRun(name))) return false;
  if (failure.isCheck && now.has(failure.name) && gainOf(failure.name) === 0) return false;
  const isConcerned = (name: string): boolean =>
    !failure.isCheck || name === failure.name || !before.plan.checks.some((check) => check.name === name);
  const concerned = [...now]
    .filter(([name]) => isConcerned(name) && !findFailure(after, { name, isCheck: true }))
    .filter(([, outcome]) => judgeRun(outcome) !== 'no_tests');
  return concerned.length > 0 && concerned.every(([, outcome]) => passesNearlyAll(outcome));
}

/** Whether the run has come further, so that a second repair can complete the first. */
export function hasAdvanced(failure: Failure, after: Trial): boolean {
  const known = new Set(failure.candidates.map(({ id }) => id));
  const now = findFailure(after, failure);
  return (
    now === undefined ||
    now.candidates.some(({ id }) => !known.has(id)) ||
    now.signs.some((sign) => !failure.signs.includes(sign))
  );
}

/** Returns the number of failed tests, or infinity when a check does not really run its tests. */
export function countFailed({ outcomes }: Tried): number {
  const tests = [...outcomes].flatMap(([{ isLinter }, outcome]) =>
    isLinter || judgeRun(outcome) === 'no_tests' ? [] : outcome,
  );
  if (tests.length === 0 || !tests.every(passesNearlyAll)) return Infinity;
  return tests.reduce((sum, outcome) => sum + (countTests(outcome)?.failed ?? 0), 0);
}

function findFailure(
  { failures }: Trial,
  { name, isCheck }: Pick<Failure, 'name' | 'isCheck'>,
): Failure | undefined {
  return failures.find((each) => each.name === name && each.isCheck === isCheck);
}

function countPassed(outcome: Outcome | undefined): number {
  return outcome ? (countTests(outcome)?.passed ?? Number(outcome.exitCode === 0)) : 0;
}

function testsByName({ run }: Trial): Map<string, Outcome> {
  return new Map(
    [...run.outcomes].flatMap(([check, outcome]) => (isStaticCheck(check) ? [] : [[check.name, outcome]])),
  );
}
