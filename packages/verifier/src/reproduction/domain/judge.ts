/** Decides what the run of a new test on unchanged code shows. */
import { reproduction } from '@whoosh/contracts';
import { isLinterAsTest, withoutParentTests } from '@whoosh/ecosystems/runners';
import { isCutShort, judgeTestInRun } from '../../checks/domain/judge-run.ts';
import { findObstacle, sharedObstacle } from '../../checks/domain/obstacle.ts';
import { countTests, type Outcome, type Run } from '../../checks/domain/outcome.ts';
import { SOURCES, type Source, hasFailure, sourceOf } from '../../checks/domain/report-queries.ts';
import { type Change } from '../../proof/domain/change/change.ts';
import {
  cannotLoad,
  hasStaticFinding,
  isOnlyTimeout,
  lacksCode,
} from '../../proof/domain/runs/failure-causes.ts';
import { belongsToChange, showsTests } from '../../proof/domain/runs/judge-check.ts';
import { errorsByTest, lacksName, missingNames } from '../../proof/domain/runs/missing-names.ts';
import { isNameOf } from '../../proof/domain/runs/reported-tests.ts';

/** With `source`, that report names the tests. Otherwise they are files, and the exit code decides. */
export interface Tests {
  readonly tests: readonly string[];
  readonly source: Source | undefined;
}

export type Judgement =
  | (Tests & { readonly is: 'failing'; readonly failure: string })
  /** Without `hasRun`, nothing shows that the check runs the new tests. */
  | (Tests & { readonly is: 'passing'; readonly hasRun: boolean })
  | { readonly is: 'not_run' }
  | { readonly is: 'unknown'; readonly note: string; readonly failure?: string };

const CANNOT_LOAD = 'The test cannot load, or uses a name that does not exist. So its failure shows nothing.';

/**
 * Compares a run with the new tests to one without them. A new test is `failing` when a report names it, and neither a missing name nor the
 * environment explains its failure. The exit code decides only when neither run has a report.
 *
 * @param absent the names that the output misses, and that no file of the base has
 */
export function judgeTest(
  { base, tested }: { readonly base: Outcome | undefined; readonly tested: Run },
  change: Change,
  absent: readonly string[],
): Judgement {
  const end = tested.output.slice(-reproduction.FAILURE_CHARACTERS_MAX);
  const unknown = (note: string): Judgement => ({ is: 'unknown', note, failure: end });
  if (base === undefined) return unknown('The checks could not run without the test.');
  if (tested.exitCode === null || isOnlyTimeout(tested.text, base.output))
    return unknown('The test reaches a time limit, which can also happen by chance.');
  if (tested.obstacle?.cause === 'killed') return unknown(`The check has no result. ${tested.obstacle.text}`);
  const failing = (tests: Tests, failure: string): Judgement => {
    const doubt = findDoubt(base, tested, failure);
    return doubt === undefined ? { is: 'failing', ...tests, failure } : unknown(doubt);
  };
  const files = change.testFiles.filter(({ hasNewContent }) => hasNewContent).map(({ path }) => path);
  const newFailures = (source: Source) =>
    (tested[source]?.failures ?? []).filter(
      ({ name }) => !hasFailure(base[source], name) && !isLinterAsTest(name),
    );
  const source = SOURCES.find((each) => newFailures(each).length > 0);
  if (source !== undefined) {
    const failures = newFailures(source);
    const errorOf = errorsByTest(
      tested.text,
      failures.map(({ name }) => name),
    );
    const own = failures
      .filter(({ name, cause }) => cause === undefined && belongsToChange(name, base[source]?.names, change))
      .map(({ name }) => name);
    const tests = withoutParentTests(own).filter(
      (name) => !lacksCode(errorOf(name)) && !lacksName(errorOf(name), change, absent),
    );
    const [first] = tests;
    if (first !== undefined) return failing({ tests, source }, errorOf(first) || tested.output);
    const isBroken = own.length > 0 || failures.some(({ cause }) => cause !== undefined);
    return unknown(isBroken ? CANNOT_LOAD : `Only a test that is not new fails: ${failures[0]?.name}`);
  }
  const named = sourceOf(tested);
  if (tested.exitCode !== 0 && base.exitCode === 0) {
    if (cannotLoad(tested.text) || lacksName(tested.text, change, absent)) return unknown(CANNOT_LOAD);
    const hasReport = named !== undefined || sourceOf(base) !== undefined;
    if (!hasReport && !hasStaticFinding(tested.text) && change.changedCommands.length === 0)
      return failing({ tests: files, source: undefined }, end);
    return unknown('The check fails, but not in the new test.');
  }
  if (tested.exitCode !== 0 && (named === undefined || tested.gap !== undefined))
    return unknown('The check already fails without the test, and does not show its result.');
  const hasRun = showsTests(tested, base, change);
  if (hasRun === false) return { is: 'not_run' };
  const passed =
    (named && tested[named]?.names?.filter((name) => change.tests.some((test) => isNameOf(name, test)))) ??
    [];
  return {
    is: 'passing',
    hasRun: hasRun === true,
    ...(passed.length > 0 ? { tests: passed, source: named } : { tests: files, source: undefined }),
  };
}

/** Returns why the environment, and not the bug, can be the cause of the new test's failure. */
function findDoubt(base: Outcome, tested: Outcome, failure: string): string | undefined {
  const obstacle = findObstacle(1, failure.split('\n'), 1);
  const isOnBase = sharedObstacle(obstacle, base.obstacle) !== undefined;
  if (obstacle && (isOnBase || ['service', 'docker', 'proxy'].includes(obstacle.cause)))
    return `The test needs something that this environment does not have. ${obstacle.text}`;
  // The first test of a repository has no other one beside it. Some runners fail when they find no test.
  const isFirstTest = !countTests(base)?.failed && !base.isSkipped && base.obstacle === undefined;
  if (isFirstTest && obstacle === undefined) return undefined;
  // A runner can stop at the first failure, or count whole packages. So a test that passes without the new one counts too.
  if (countTests(tested)?.passed === 0 && !countTests(base)?.passed)
    return 'No test passes here, so the failure shows nothing. It counts only beside a test that passes.';
  return undefined;
}

/** The tests that have this result in each of these runs. Without a run, none has. */
export function stableTests(
  runs: readonly Outcome[],
  { tests, source }: Tests,
  result: 'passed' | 'failed',
  passingCode: number | null = 0,
): string[] {
  if (runs.length === 0 || runs.some(isCutShort)) return [];
  return tests.filter((test) =>
    runs.every((run) => judgeTestInRun(run, test, source, passingCode) === result),
  );
}

/**
 * What runs on an older commit say. A test that fails there for lack of a name says nothing.
 *
 * @param failure what the test prints on the newest commit
 */
export function judgeCommit(runs: readonly Run[], tests: Tests, failure: string): 'good' | 'bad' | 'unknown' {
  if (stableTests(runs, tests, 'passed').length === tests.tests.length) return 'good';
  const failing = stableTests(runs, tests, 'failed');
  const text = runs[0]?.text ?? '';
  const error = tests.source === undefined ? text : failing.map(errorsByTest(text, failing)).join('\n');
  const known = missingNames(failure);
  const isOtherError = lacksCode(error) || missingNames(error).some((name) => !known.includes(name));
  return failing.length === 0 || isOtherError ? 'unknown' : 'bad';
}
