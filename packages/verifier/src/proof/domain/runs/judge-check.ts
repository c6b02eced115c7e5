/** Compares three runs of one check: on the base, on the base with the tests of the change, and with the whole change. */
import { hasRunnerMessage, isLinterAsTest, withoutParentTests } from '@whoosh/ecosystems/runners';
import { type Check } from '@whoosh/environment-plan';
import { baseName } from '@whoosh/stdx';
import { type Outcome, type Run } from '../../../checks/domain/outcome.ts';
import {
  countRun,
  failedTests,
  hasFailure,
  listsAllPassed,
  namedFailures,
  reportsOf,
  type Source,
  sourceOf,
  SOURCES,
} from '../../../checks/domain/report-queries.ts';
import { type Change, hasNewExpectations, type TestFile } from '../change/change.ts';
import { mentions } from '../change/changed-file.ts';
import { isEdited, isNewOrChanged, keptTests } from '../change/match-tests.ts';
import { findWeakened } from '../old-tests/weakened.ts';
import {
  cannotLoad,
  findMissingDependency,
  hasStaticFinding,
  isOnlyTimeout,
  lacksCode,
} from './failure-causes.ts';
import { errorsByTest, lacksName } from './missing-names.ts';
import { quoteFailure } from './quote-failure.ts';
import { isAmong, isInFile, isNameOf, isReported, passesIn } from './reported-tests.ts';

export interface CheckRuns {
  readonly check: Check;
  /** Undefined when the base has no checks. */
  readonly base: Outcome | undefined;
  readonly tested: Run;
  readonly head: Run;
  /** The names whose imports the tests on the base have lost. */
  readonly removed?: readonly string[];
}

export type Judgement =
  /** With `source`, that report names these tests. Otherwise they are files. */
  | {
      readonly is: 'proven';
      readonly tests: readonly string[];
      readonly source?: Source;
      /** The error of the first test. */
      readonly failure?: string | undefined;
      readonly note?: string;
    }
  /** The tests fail without the change only because they lack a name. */
  | { readonly is: 'new_code'; readonly tests: readonly string[] }
  /** These tests of the change fail with it too. */
  | { readonly is: 'failing'; readonly tests: readonly string[] }
  | { readonly is: 'flaky'; readonly note: string }
  /** Without `hasRun`, nothing shows that the check runs the tests of the change. */
  | { readonly is: 'passing'; readonly hasRun: boolean }
  | { readonly is: 'not_run' }
  /** With `isUnrelated`, the tests of the change make no difference to the check. */
  | { readonly is: 'unknown'; readonly note: string; readonly isUnrelated?: boolean };

const COMPARED_FAILURES_MAX = 500;

export function judgeCheck(runs: CheckRuns, change: Change): Judgement {
  const found = judgeRuns(runs, change);
  return found.is === 'unknown' ? { ...found, note: `The check "${runs.check.name}" ${found.note}` } : found;
}

/** @param note continues a sentence that begins with the check */
function unknown(note: string, isUnrelated = false): Judgement {
  return { is: 'unknown', note, isUnrelated };
}

/**
 * A proof is a failure that only the run without the change has. A time limit and a missing dependency are ruled out first, because they say
 * nothing about the code. Then the report that names such a failure decides, or without one, the exit code.
 */
function judgeRuns(runs: CheckRuns, change: Change): Judgement {
  const { tested, head } = runs;
  if (head.exitCode === null) return unknown('reaches its time limit.', true);
  if (tested.exitCode === null)
    return unknown('reaches its time limit without the change, which is no proof.');
  const source = SOURCES.find(
    (each) =>
      head[each] !== undefined && tested[each]?.failures.some(({ name }) => !hasFailure(head[each], name)),
  );
  const hasSameFailures = sourceOf(tested) !== undefined && head.exitCode !== 0 && tested.gap === head.gap;
  if (source === undefined && (tested.exitCode === 0 || hasSameFailures)) return judgePassing(runs, change);
  if (source === undefined && head.exitCode !== 0 && sourceOf(head) === undefined)
    return unknown('also fails with the change.', true);
  const dependency = findMissingDependency(tested.text, change);
  if (dependency !== undefined && findMissingDependency(head.text, change) !== dependency)
    return unknown(
      `fails without the change because "${dependency}" is missing. A dependency that only the change adds is no proof.`,
    );
  if (isOnlyTimeout(tested.text, head.text))
    return unknown('has a test that times out without the change, which is no proof.');
  return source === undefined ? judgeExitCode(runs, change) : judgeReport(runs, source, change);
}

/**
 * No test fails only without the change. That counts against the tests of the change only when they load, do not fail on both sides, and the
 * runner has come to its end.
 */
function judgePassing({ base, tested, head }: CheckRuns, change: Change): Judgement {
  const failures = SOURCES.flatMap((source) => head[source]?.failures.map((it) => ({ ...it, source })) ?? []);
  const changed = change.testFiles.filter(({ hasNewContent }) => hasNewContent);
  if (failsAsWhole(head, changed) && showsTests(head, base, change) !== true) return { is: 'not_run' };
  const own = failedTests(head).filter(isAmong(change.tests));
  if (own.length > 0) return { is: 'failing', tests: withoutParentTests(own) };
  const other = failures.find(
    ({ name, source }) => hasFailure(tested[source], name) && !hasFailure(base?.[source], name),
  );
  if (other !== undefined) return unknown(`has a test that also fails with the change: ${other.name}`);
  if (tested.exitCode !== 0 && tested.gap !== undefined)
    return unknown('stops early, also with the change.', true);
  if (head.exitCode !== 0 && tested.exitCode === 0)
    return unknown('passes without the change, and fails with it.');
  // The example of a new function has no place in the old code.
  const without = tested.inOutput;
  const examples = (listsAllPassed(without) && tested.gap === undefined ? (head.inOutput?.names ?? []) : [])
    .filter((name) => changed.some(({ path, role }) => role === 'source' && isInFile(name, path)))
    .filter((name) => !without?.names?.includes(name) && !base?.inOutput?.names?.includes(name));
  if (examples.length > 0) return { is: 'new_code', tests: examples };
  const hasRun = showsTests(tested, base, change);
  return hasRun === false ? { is: 'not_run' } : { is: 'passing', hasRun: hasRun === true };
}

/**
 * Narrows down the failures that only the run without the change has. A failure proves the change when it is no linter, is new on the base,
 * belongs to the change, passes with it, and has another cause than a missing name. When none is left, the last step that still had one gives
 * the reason.
 */
function judgeReport(runs: CheckRuns, source: Source, change: Change): Judgement {
  const { base, tested, head } = runs;
  const [failing, passing] = [tested[source], head[source]];
  if (failing === undefined || passing === undefined) return unknown('has no report.');
  const only = failing.failures.filter(({ name }) => !hasFailure(passing, name) && !isLinterAsTest(name));
  if (only.length === 0 || hasRunnerMessage('failedTypeTest', tested.text)) return judgeStatic(runs, change);
  const failedBefore = (name: string): boolean =>
    hasFailure(base?.[source], name) ||
    keptTests(change.pairs)
      .filter(({ before, after }) => before.name !== after.name && isNameOf(name, after))
      .some(({ before }) => isReported(before, namedFailures(base?.[source])));
  const allFresh = only.filter(({ name }) => !failedBefore(name));
  const fresh = allFresh.slice(0, COMPARED_FAILURES_MAX);
  const own = fresh.filter(
    ({ name, cause }) =>
      (cause !== undefined && failing.isCoarse) || belongsToChange(name, base?.[source]?.names, change),
  );
  const named = own
    .filter(({ name, cause }) => cause === undefined && passesIn(passing, failing, name))
    .map(({ name }) => name);
  const leaves = withoutParentTests(named);
  const errorOf = errorsByTest(
    tested.text,
    fresh.map(({ name }) => name),
  );
  const tests = leaves.filter((name) => !lacksName(errorOf(name), change, runs.removed ?? []));
  const notes = [
    cannotLoad(tested.text) &&
      !cannotLoad(head.text) &&
      'Without the change, some tests do not compile or cannot import what they need.',
    allFresh.length > fresh.length && `Only ${fresh.length} of ${allFresh.length} failures were compared.`,
  ].filter((note) => note !== false);
  if (tests[0] !== undefined) {
    const failure = quoteFailure(errorOf(tests[0]), head.text);
    return { is: 'proven', tests, source, failure, ...(notes.length > 0 && { note: notes.join(' ') }) };
  }
  const whole = own.filter(({ cause }) => cause !== undefined).map(({ name }) => name);
  if (whole.length > 0) return judgeFiles(runs, change, whole);
  if (leaves.length > 0) return { is: 'new_code', tests: leaves };
  if (own.length > 0)
    return unknown(`does not show that this test passes with the change. It may be skipped: ${own[0]?.name}`);
  if (fresh.length > 0)
    return unknown(
      `fails without the change in a test that the change does not touch. It may fail at random: ${fresh[0]?.name}`,
    );
  const changed = only.find(({ name, cause }) => cause !== undefined || isAmong(change.tests)(name));
  if (changed !== undefined || tested.gap !== undefined)
    return unknown(`already fails on the base, without the changed tests: ${(changed ?? only[0])?.name}`);
  return judgePassing(runs, change);
}

/**
 * The check fails without the change, and no report says where. The test files get the blame only when nothing else explains the exit code:
 * a base that fails anyway, a linter, another command of the check, or an edit of the command.
 */
function judgeExitCode(runs: CheckRuns, change: Change): Judgement {
  const { base, tested, head } = runs;
  const [source, isLoading] = [sourceOf(head), cannotLoad(tested.text)];
  if (base !== undefined && base.exitCode !== 0 && !(isLoading && sourceOf(base) !== undefined))
    return unknown(
      `already fails on the base, without the changed tests${head.exitCode === 0 ? '. It passes with the change' : ''}.`,
    );
  if (hasStaticFinding(tested.text)) {
    const hasPassed =
      showsTests(tested, base, change) === true && tested[sourceOf(tested) ?? 'inFiles']?.isComplete;
    return hasPassed ? { is: 'passing', hasRun: true } : judgeStatic(runs, change);
  }
  if (source !== undefined && !isLoading) {
    const report = tested[source];
    if (report === undefined || head.exitCode !== 0)
      return unknown('fails without the change, but not in a test.');
    if (report.isComplete && showsTests(tested, base, change) === true)
      return { is: 'passing', hasRun: true };
  }
  const isShown = isLoading && source !== undefined;
  if (!isShown && (base === undefined || change.changedCommands.length > 0)) {
    const files = change.changedCommands.join(', ') || 'its command';
    return unknown(`reports no single tests, and the change edits ${files}. So its exit code is no proof.`);
  }
  return judgeFiles(runs, change);
}

/** A type check that misses a new name says what a compiler would. */
function judgeStatic(runs: CheckRuns, change: Change): Judgement {
  return lacksName(runs.tested.text, change, runs.removed ?? [])
    ? judgeFiles(runs, change)
    : unknown('fails without the change in a linter or type check, which is no proof.');
}

/**
 * Judges a failure that has no single test. The suspects are the changed test files that a report names, or else those in the output, or else
 * all. One of their tests must run and pass with the change. Then they are a proof, unless they have only lacked new code.
 *
 * @param failed the files, packages or programs that a report names as failed
 */
function judgeFiles(runs: CheckRuns, change: Change, failed: readonly string[] = []): Judgement {
  const { base, tested, head, removed = [] } = runs;
  const isLoading = cannotLoad(tested.text);
  const all = change.testFiles.filter(({ hasNewContent }) => hasNewContent);
  const errors = tested.text
    .split('\n')
    .filter((line) => !hasRunnerMessage('progressLine', line))
    .join('\n');
  const files =
    [
      all.filter(({ path }) => failed.some((name) => isInFile(name, path))),
      all.filter(({ path }) => mentions(errors, baseName(path))),
      all.filter(({ role }) => role === 'test' || role === 'source'),
      all,
    ].find((each) => each.length > 0) ?? [];
  const tests = change.tests.filter(({ path }) =>
    files.some((file) => file.path === path || file.role === 'helper'),
  );
  const failures = reportsOf(head).flatMap((report) => report.failures.map(({ name }) => name));
  const passed = reportsOf(head).flatMap(({ names = [] }) => names);
  const running = tests.filter(
    (test) => !isReported(test, failures) && (test.skips === 0 || isReported(test, passed)),
  );
  const hasLooseTests = files.some(
    ({ role, rest, hasTests }) =>
      rest.after.skips <= rest.before.skips &&
      (hasNewExpectations(rest) || (!hasTests && (role === 'test' || !isLoading))),
  );
  const hasRun = showsTests(head, base, change);
  const isSkipped = hasRun !== true && files.every(({ rest }) => rest.after.skips > rest.before.skips);
  if ((running.length === 0 && !hasLooseTests) || isSkipped || hasRun === false || failsAsWhole(head, files))
    return unknown('fails without the change, but no new or changed test runs and passes with it.');
  const paths = files.map(({ path }) => path);
  if (!lacksCode(tested.text) && !lacksName(tested.text, change, removed))
    return {
      is: 'proven',
      tests: paths,
      failure: paths.length === 1 ? quoteFailure(tested.text, head.text) : undefined,
    };
  return {
    is: 'new_code',
    tests: running.length > 0 ? running.map(({ path, name }) => `${path} › ${name}`) : paths,
  };
}

/** Whether a report names one of these files, and no test in it, as failed. */
function failsAsWhole(run: Outcome, files: readonly TestFile[]): boolean {
  return reportsOf(run).some(({ failures }) =>
    failures.some(({ name, cause }) => cause !== undefined && files.some(({ path }) => isInFile(name, path))),
  );
}

/** Whether the change has added or altered this test, its file, or helpers and data. Any other test can only fail at random. */
export function belongsToChange(
  name: string,
  passedOnBase: readonly string[] | undefined,
  change: Change,
): boolean {
  const files = change.testFiles.filter(({ hasNewContent }) => hasNewContent);
  return (
    isAmong(change.tests)(name) ||
    (passedOnBase !== undefined && passedOnBase.length > 0 && !passedOnBase.includes(name)) ||
    files.some(
      ({ path, role, rest, hasTests }) =>
        role === 'helper' ||
        role === 'data' ||
        isInFile(name, path) ||
        !hasTests ||
        (isEdited(rest) && change.pairs.some(({ after }) => after?.path === path && isNameOf(name, after))),
    )
  );
}

/** Whether a run has new or changed tests among those that pass. Undefined when its report does not tell. */
export function showsTests(run: Outcome, base: Outcome | undefined, change: Change): boolean | undefined {
  const source = sourceOf(run);
  const report = source && run[source];
  if (source === undefined || report === undefined) return sourceOf(base) === undefined ? undefined : false;
  const { tests } = change;
  const old = new Set(base?.[source]?.names);
  // A new test can have the name of an old one.
  const kept = keptTests(change.pairs).flatMap(({ after }) => (tests.includes(after) ? after : []));
  if (report.names?.some((name) => isAmong(old.has(name) ? kept : tests)(name))) return true;
  if (report.isCoarse) return undefined;
  const before = base?.[source];
  if (
    countRun(report) > countRun(before) &&
    before?.failures.every(({ cause }) => cause === undefined) !== false
  )
    return true;
  // A runner can count a whole file as one test.
  const countsFiles = report.names?.some((name) => tests.some(({ path }) => name.endsWith(baseName(path))));
  return onlyAddsTests(change) && !countsFiles && countRun(report) === countRun(before) ? false : undefined;
}

/** When a change only adds tests, a runner that runs them counts more tests than on the base. */
function onlyAddsTests(change: Change): boolean {
  const { pairs, testFiles, changedCommands } = change;
  return (
    changedCommands.length === 0 &&
    pairs.some(({ before }) => before === undefined) &&
    pairs.every((pair) => pair.before === undefined || !isNewOrChanged(pair)) &&
    !testFiles.some(
      ({ hasNewContent, role, rest }) => hasNewContent && (role === 'data' || hasNewExpectations(rest)),
    ) &&
    findWeakened(change).length === 0
  );
}
