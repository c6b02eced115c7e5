/** Runs the checks with the change, and finds out whose fault each failure is. */
import { withoutMisses } from '@whoosh/ecosystems/coverage';
import { type Check } from '@whoosh/environment-plan';
import { pathList } from '@whoosh/stdx';
import { hasNoTests, isCutShort } from '../../checks/domain/judge-run.ts';
import { type Judged, judgeRuns, type Side } from '../../checks/domain/judge-runs.ts';
import { findObstacle, isOutsideOfCode, sharedObstacle } from '../../checks/domain/obstacle.ts';
import { type Outcome, type Run } from '../../checks/domain/outcome.ts';
import { brokenSteps } from '../../checks/domain/preparation.ts';
import {
  failedTests,
  isListed,
  mapReports,
  passedTests,
  reportOf,
} from '../../checks/domain/report-queries.ts';
import { isStaticCheck, withEarlierTests } from '../../checks/domain/static-checks.ts';
import { checkResult, needsBase, splitFailures } from '../../checks/domain/verdict.ts';
import { type CommitRun } from '../../checks/types.ts';
import { fitsCommand } from '../../proof/domain/change/choose-tests.ts';
import { errorsByTest } from '../../proof/domain/runs/missing-names.ts';
import { alone, baseOutcomes, baseSuite, type Known, need, needCheck, ownRuns, type Rule } from './needs.ts';

const SUITE = { side: 'change', reason: 'checks' } as const;
const AGAIN = 'again, to rule out chance';
const REPEAT = { side: 'change', reason: 'repeat_failure', label: AGAIN, repeat: 1 } as const;
const PASSES_ONCE = {
  status: 'could_not_run',
  cause: 'incomplete',
  note: 'A test of the change has passed only in its first run. It may leave data in a server that WHOOSH cannot reset.',
} as const;

/** Before the change gets the blame, it has failed twice, and the base has run now: a date or a server can break an unchanged base. */
export function* judgeChecks(known: Known): Rule<Judged & { readonly head: CommitRun }> {
  // The tests of the change have run before, and a reset may not have removed what they left.
  const confirmations = known.runs.filter(
    ({ request }) => request.side === 'change' && request.reason === 'confirmation',
  );
  const start = confirmations.at(-1)?.request.start;
  const first = yield* need(known, { ...SUITE, checks: known.checks, order: known.order, start });
  const failing = [...first.outcomes].filter((entry) => needsBase(...entry));
  if (known.isUnchanged || failing.length + first.failedSteps.length === 0)
    return { ...judgeRuns(known.checks, first, first), head: first };

  const explained = new Map<Check, Outcome>();
  for (const [check, failure] of first.missing.length === 0 ? failing : []) {
    const outcome = yield* explainFailure(known, first, check, failure);
    if (outcome) explained.set(check, outcome);
  }
  const open = failing.map(([check]) => check).filter((check) => !explained.has(check));
  const needsSuite = open.length + first.failedSteps.length > 0;
  const whole = needsSuite ? yield* baseSuite(known, open, 'unexplained_failure') : undefined;
  const base = { missing: [], ...whole, outcomes: new Map([...explained, ...(whole?.outcomes ?? [])]) };
  for (const [check, failure] of failing.filter(([each]) => !isStaticCheck(each))) {
    const checks = withEarlierTests(known.checks, check);
    if (checks.length === 1 || !lacksBuild(base.outcomes.get(check), failure)) continue;
    const label = 'without the change, after the earlier checks';
    const request = { side: 'base', reason: 'confirmation', checks, start: 'new', label } as const;
    const outcome = yield* needCheck(known, check, request);
    if (outcome) base.outcomes.set(check, outcome);
  }

  const head = { ...first, outcomes: new Map(first.outcomes), flaky: new Map<Check, string[]>() };
  for (const [check, before] of brokenSteps(first.failedSteps, base.steps).length > 0 ? [] : failing) {
    // Measuring takes time, which can be what the check has lacked.
    const isSlowed =
      before.isInstrumented &&
      before.exitCode === null &&
      typeof base.outcomes.get(check)?.exitCode === 'number';
    if (!isSlowed && !isBlamed(check, before, first, base)) continue;
    const second = yield* repeatFailure(known, first, check, base);
    if (second === undefined) continue;
    // These tests behave differently alone, so their run on the base has shown nothing.
    if (needsBase(check, second) && base.outcomes.get(check)?.isPartial) {
      const outcome = (yield* baseSuite(known, [check], 'unexplained_failure')).outcomes.get(check);
      if (outcome) base.outcomes.set(check, outcome);
    }
    if (second.exitCode === null || isBlamed(check, second, first, base)) continue;
    if (!isSlowed && !isBlamed(check, before, first, base)) continue;
    // Only the first run is measured, and its failed tests have not run all of their code.
    const files = Object.entries(before.coverage ?? {}).map(
      ([path, it]) => [path, withoutMisses(it)] as const,
    );
    const coverage = before.coverage && Object.fromEntries(files);
    head.outcomes.set(check, { ...second, coverage, changed: before.changed });
    const tests = splitFailures(reportOf(before), reportOf(second)).others;
    if (isSlowed || before.hasLostServer) continue;
    if (!(before.isInstrumented && (yield* failsWhenMeasured(known, first, check, base))))
      head.flaky.set(check, tests);
  }
  const judged = judgeRuns(known.checks, head, base);
  const passedFirst = ownRuns(known).flatMap((run) => [...run.outcomes.values()].flatMap(passedTests));
  const failedLater = confirmations.flatMap(({ run }) => [...run.outcomes.values()].flatMap(failedTests));
  const results = judged.results.map((result) => {
    if (result.new_failures?.every((name) => passedFirst.includes(name) && failedLater.includes(name)))
      return { ...result, ...PASSES_ONCE };
    const [, tests] = head.flaky.entries().find(([{ name }]) => name === result.name) ?? [];
    const note = `\`${result.name}\` is flaky: it has failed once, and not when it was repeated${tests?.length ? ` (${pathList(tests)})` : ''}.`;
    return tests ? { ...result, note: `${note} ${result.note ?? ''}`.trim() } : result;
  });
  return { ...judged, results, head };
}

/** On the base, a check has run alone. A failure that only the earlier checks would have prevented must not excuse the change. */
function lacksBuild(base: Outcome | undefined, head: Outcome): boolean {
  if (!base?.exitCode) return false;
  const isMissing = ['program', 'setting'].includes(base.obstacle?.cause ?? '');
  return isMissing
    ? !sharedObstacle(base.obstacle, head.obstacle)
    : !reportOf(base) && reportOf(head) !== undefined;
}

function isBlamed(check: Check, outcome: Outcome, head: Side, base: Side): boolean {
  const result = checkResult(check, outcome, head.missing, { ...base, outcome: base.outcomes.get(check) });
  return outcome.exitCode !== null && result.status === 'failed' && !result.has_rewritten;
}

/** Returns undefined when the tests fail alone too. Passing alone clears nothing, so otherwise the whole check runs again. */
function* repeatFailure(known: Known, first: CommitRun, check: Check, base: Side): Rule<Run | undefined> {
  const onBase = new Set(failedTests(base.outcomes.get(check)));
  const names = failedTests(first.outcomes.get(check)).filter((name) => !onBase.has(name));
  if (!fitsCommand(names) || first.outcomes.get(check)?.hasLostServer)
    return yield* needCheck(known, check, { ...REPEAT, start: 'new' });
  const label = `with only the failed tests, ${AGAIN}`;
  const again = yield* needCheck(known, check, { ...REPEAT, ...alone(names, first), label });
  if (failedTests(again).some((name) => names.includes(name))) return undefined;
  return yield* needCheck(known, check, { ...REPEAT, reason: 'passed_alone', start: 'new' });
}

/** Tells a failure that a collector of coverage causes from one by chance. */
function* failsWhenMeasured(known: Known, first: CommitRun, check: Check, base: Side): Rule<boolean> {
  const request = { ...REPEAT, label: `with coverage ${AGAIN}`, repeat: 2, isMeasured: true };
  const outcome = yield* needCheck(known, check, { ...request, start: 'new' });
  return outcome !== undefined && (outcome.exitCode === null || isBlamed(check, outcome, first, base));
}

/** Returns what stands for the base's outcome, or undefined when only the whole check on the base can tell. */
function* explainFailure(known: Known, first: CommitRun, check: Check, head: Run): Rule<Outcome | undefined> {
  if (baseOutcomes(known).has(check)) return undefined;
  const excuses = (outcome: Outcome) =>
    checkResult(check, head, [], { outcome, missing: [] }).status !== 'failed';
  const stored = known.stored.get(check);
  if (stored && excuses(stored)) return stored;
  const names = failedTests(head);
  if (!fitsCommand(names) || isCutShort(head) || !reportOf(head)?.passed) return undefined;
  const label = 'on the base with only the failed tests';
  const request = { side: 'base', reason: 'failure_on_base', checks: [check], label } as const;
  const run = yield* need(known, { ...request, ...alone(names, first) });
  const base = run.outcomes.get(check);
  if (base === undefined || run.missing.length > 0 || isCutShort(base)) return undefined;
  if (hasRunAll(head, base)) return base;

  const report = reportOf(base);
  const { others } = splitFailures(reportOf(head), report);
  const partial = standIn(head, base);
  if (others.length === 0) return lacksSomething(head, base) && excuses(partial) ? partial : undefined;
  // A test that the base lacks can fail for what the base's other tests lack too.
  const mayBeNew =
    !head.obstacle &&
    (hasNoTests(base) || (report?.isComplete && report.failures.every(({ cause }) => !cause)));
  const isNew = (name: string) => names.includes(name) && (mayBeNew || (report && isListed(report, name)));
  return others.every(isNew) ? partial : undefined;
}

/** A runner that cannot choose tests runs all. It shows that by the other tests that pass, which are fewer only by those of the change. */
function hasRunAll(head: Outcome, base: Outcome): boolean {
  const [now, before] = [reportOf(head), reportOf(base)];
  const shared = now?.names ? new Set(now.names).intersection(new Set(before?.names)).size : before?.passed;
  return !now?.isCoarse && 2 * (shared ?? 0) > (now?.passed ?? 0);
}

/** A test that needs the one before it fails alone on any commit. So such a failure excuses the change only when it names a cause outside. */
function lacksSomething(head: Run, base: Run): boolean {
  const names = failedTests(head);
  const errors = [head, base].map(({ text }) => errorsByTest(text, names));
  return names.every((name) => {
    const [now, before] = errors.map((errorOf) => findObstacle(1, errorOf(name).split('\n'), 1));
    return isOutsideOfCode(sharedObstacle(now, before)?.cause);
  });
}

/** The tests that have not run on the base count as they do with the change. */
function standIn(head: Outcome, base: Outcome): Outcome {
  const { inFiles, inOutput } = mapReports(head, (tests, source) => {
    const { names, failures = [] } = base[source] ?? {};
    return { ...tests, names, failures, isComplete: true };
  });
  const exitCode = reportOf(base)?.failures.length ? base.exitCode : 0;
  return { ...base, inFiles, inOutput, exitCode, gap: undefined, isPartial: true };
}
