/**
 * Decides whether one check is passed, failed by the change, or not checked. Blame needs evidence, and so does a pass: a check that fails on
 * both sides without either is not checked.
 */
import { type work } from '@whoosh/contracts';
import { type CheckCause } from '@whoosh/contracts/check-verdicts';
import { hasRunnerMessage } from '@whoosh/ecosystems/runners';
import { type Check } from '@whoosh/environment-plan';
import { pathList } from '@whoosh/stdx';
import { endOfOutput } from '@whoosh/workspace/domain';
import { FINDING_KEY } from './comparable.ts';
import { isPass, hasNoTests, passesNearlyAll } from './judge-run.ts';
import { quoteError, sharedObstacle } from './obstacle.ts';
import { countTests, type Outcome, type Tests } from './outcome.ts';
import { failedTests, hasFailure, reportsOf, sourceOf, SOURCES } from './report-queries.ts';
import { isStaticCheck } from './static-checks.ts';

export interface Base {
  /** Undefined when the check could not start there. */
  readonly outcome: Outcome | undefined;
  /** Sentences about what is missing in its environment. */
  readonly missing: readonly string[];
}

type Verdict = Omit<work.CheckResult, 'name' | 'exit_code' | 'output'>;

const GAPS: Readonly<Record<NonNullable<Outcome['gap']>, readonly [CheckCause, string]>> = {
  time: ['time', 'It was stopped at its time limit.'],
  program: ['program', 'A program or package is missing.'],
  tests: ['nothing_passes', 'It fails before any single test has a result.'],
  rest: ['incomplete', 'Its runner stops early, so further tests may not have run.'],
  chain: ['incomplete', 'It is a chain of commands, and its later commands may not have run.'],
  ignored: ['nothing_passes', 'It ignores the exit code of its tests, and reports none of them.'],
};

/** These lines only announce an error or repeat its exit code, as `error: |-` and `*** [test] Error 4` do. */
const NO_MESSAGE = /^\s*$|\|-$|\] Error \d+$/;

/** Whether the result of this outcome depends on that of the base. */
export function needsBase(check: Check, outcome: Outcome): boolean {
  return !hasCheckPassed(check, outcome) || Object.keys(outcome.rewritten ?? {}).length > 0;
}

function hasCheckPassed(check: Check, outcome: Outcome): boolean {
  return isStaticCheck(check) ? outcome.exitCode === 0 : isPass(outcome);
}

/** @param missing sentences about what is missing in the environment of the change */
export function checkResult(
  check: Check,
  head: Outcome,
  missing: readonly string[],
  base: Base,
): work.CheckResult {
  const { outcome: before } = base;
  // Errors while files load are no failed tests.
  const tests = head.gap === 'tests' && head.exitCode !== 0 ? undefined : countTests(head);
  const result = { name: check.name, exit_code: head.exitCode, output: head.output, ...(tests && { tests }) };
  if (hasCheckPassed(check, head)) return { ...result, ...judgePass(head, before) };
  if (hasNoTests(head)) return { ...result, ...judgeEmptyRun(head, before) };
  return {
    ...result,
    ...(before !== undefined && !isPass(before) && { base_output: before.output }),
    ...judgeDocker(judgeFailure(check, head, missing, base), head, before),
  };
}

/** Tests that lack Docker on both sides are no known failures: they pass in CI, and the change can break them there. */
function judgeDocker(verdict: Verdict, { obstacle }: Outcome, base: Outcome | undefined): Verdict {
  if (obstacle?.cause !== 'docker') return verdict;
  if (base?.obstacle?.cause !== 'docker')
    return verdict.cause === 'docker' ? { ...verdict, cause: 'nothing_passes' } : verdict;
  return verdict.status === 'failed_before'
    ? { ...verdict, status: 'could_not_run', cause: 'docker', note: obstacle.text }
    : verdict;
}

function judgeEmptyRun({ isSkipped }: Outcome, base: Outcome | undefined): Verdict {
  if (base !== undefined && isPass(base))
    return failed('It runs tests on the base commit, and none with the change.');
  if (!isSkipped) return { status: 'passed', cause: 'no_tests', has_no_tests: true };
  const cause = base?.isSkipped ? 'nothing_passes' : 'tests_not_run';
  return { status: 'could_not_run', cause, note: 'It skips all of its tests.' };
}

/** A pass is about the commit only when no tracked file had to change for it. */
function judgePass({ rewritten = {} }: Outcome, base: Outcome | undefined): Verdict {
  const paths = Object.keys(rewritten);
  if (paths.length === 0) return { status: 'passed' };
  const own = paths.filter((path) => base?.rewritten?.[path] !== rewritten[path]);
  const note = `It has passed, but not with the committed files: \`install\`, \`setup\` or the check itself has changed ${pathList(own.length > 0 ? own : paths)}.`;
  const end =
    own.length > 0 ? 'Make these changes, and commit them.' : 'The base commit gets the same changes.';
  return { status: own.length > 0 ? 'failed' : 'failed_before', has_rewritten: true, note: `${note} ${end}` };
}

/** A pipe or `|| true` can swallow the exit code of a runner. */
export function ignoredFailureNotices({ name }: Check, outcome: Outcome): string[] {
  // The sources can name the same tests.
  const { failures = [] } = reportsOf(outcome).find((tests) => tests.failures.length > 0) ?? {};
  const [first] = failures;
  if (outcome.exitCode !== 0 || first === undefined) return [];
  const count = Math.max(failures.length, countTests(outcome)?.failed ?? 0);
  const what = count === 1 ? 'a failed test:' : `${count} failed tests, among them`;
  return [`The check \`${name}\` has the exit code 0, but it reports ${what} ${first.name}`];
}

/** Where the base fails too, only a test that newly fails or no longer runs, or a new finding in a file, blames the change. */
function judgeFailure(check: Check, head: Outcome, missing: readonly string[], side: Base): Verdict {
  const { outcome: base, missing: onBase } = side;
  if (base === undefined)
    return failed(['WHOOSH does not know whether it also fails on the base commit.', ...onBase].join(' '));
  if (head.isUnprepared) {
    const note = `The install of its project has failed. The end of its output: “${endOfOutput(head.output)}”`;
    return base.isUnprepared ? notChecked(head, [note]) : failed(`${note} It passes on the base commit.`);
  }
  const lists = compareTests(head, base);
  if (base.isPartial && lists.new_failures)
    return { ...failed('The base commit does not have the new failures.'), ...lists };
  if (hasCheckPassed(check, base) || hasNoTests(base)) {
    const early = head.exitCode === 0 && head.gap !== undefined ? ` ${GAPS[head.gap][1]}` : '';
    const note = `It ${hasNoTests(base) ? 'runs no test' : 'passes'} on the base commit.${early}`;
    return { ...failed(note), ...lists };
  }
  const { new_failures: added, ...known } = lists;
  if (missing.length > 0 && onBase.length === 0 && !added)
    return { ...notChecked(head, missing), cause: 'broken_step', ...known };
  if (isObstructed(check, head, base)) return { ...notChecked(head, missing), ...known };
  if (added !== undefined) return { status: 'failed', ...lists };
  // Tests that pass show that the checkout is usable without what both sides lack.
  if (missing.length > 0 && !passesNearlyAll(head)) return notChecked(head, missing);
  const evidence = findEvidence(head, base);
  if (evidence !== undefined)
    return { ...failed(`It also fails on the base commit, but ${evidence}`), ...known };
  if (onBase.length > missing.length) return notChecked(head, onBase);
  const tests = countTests(head);
  const hasEnded = head.gap === undefined && head.obstacle?.cause !== 'killed';
  if (!hasEnded || !(tests === undefined ? isStaticCheck(check) : tests.passed > 0))
    return { ...notChecked(head, missing), ...known };
  const doubt = findDoubt(head, base);
  const lacksSomething = tests !== undefined && sharedObstacle(head.obstacle, base.obstacle) !== undefined;
  if (doubt === undefined)
    return { status: 'failed_before', ...(lacksSomething && { is_obstructed: true }), ...known };
  // Its tests pass, so another part of the check has met the obstacle, such as a build of the documentation.
  if (lacksSomething && tests.failed === 0 && findNewErrors(head, base).length === 0)
    return notChecked(head, missing);
  const note = `It also fails on the base commit, but ${doubt}`;
  return { status: 'could_not_run', cause: tests ? 'incomplete' : 'nothing_passes', note, ...known };
}

/** Whether the same problem outside of the change makes both sides fail. Then a new test fails too, however right it is. */
function isObstructed(check: Check, head: Outcome, base: Outcome): boolean {
  const failures = SOURCES.flatMap((source) =>
    splitFailures(head[source], base[source]).others.map((name) => ({ name, before: base[source] })),
  );
  if (failures.some(({ name, before }) => before?.names?.includes(name))) return false;
  const obstacle = sharedObstacle(head.obstacle, base.obstacle);
  // Such a run ends at another test each time.
  if (obstacle?.cause === 'killed' || obstacle?.cause === 'time') return true;
  const [now, before] = [countTests(head), countTests(base)];
  const hasNewError = findNewErrors(head, base).some(
    (line) => !now?.failed || !hasRunnerMessage('failureHeading', line),
  );
  if (obstacle === undefined) {
    // An unknown cause can give each test another message. It is still there while all errors of the base are.
    const persists = Object.keys(base.errors).length > 0 && findNewErrors(base, head).length === 0;
    return before?.passed === 0 && now?.passed === 0 && head.gap === base.gap && (!hasNewError || persists);
  }
  if (!before?.passed) return !hasNewError || !isStaticCheck(check);
  // Beside passing tests, each further failure must show the obstacle too.
  const isExplained =
    obstacle.count > (base.obstacle?.count ?? 0) ||
    failures.every((each) => each.before?.failures.some(({ name }) => name === each.name));
  return failures.length > 0 && isExplained && !hasNewError && (now?.passed ?? 0) >= before.passed;
}

/** Names the most specific cause of a failure that the base has too. */
function notChecked(head: Outcome, missing: readonly string[]): Verdict {
  const { obstacle, gap, firstError, errors, output } = head;
  const status = 'could_not_run';
  if (missing.length > 0) return { status, cause: 'preparation', note: missing.join(' ') };
  if (obstacle?.cause === 'proxy')
    return { status, cause: 'machine', note: `It cannot reach a host through the proxy. ${obstacle.text}` };
  if (obstacle !== undefined) return { status, cause: obstacle.cause, note: obstacle.text };
  const [cause, note] = gap === undefined ? (['nothing_passes', ''] as const) : GAPS[gap];
  if (gap === 'ignored') return { status, cause, note, is_ignored: true };
  const lines = output
    .trim()
    .split('\n')
    .filter((line) => !NO_MESSAGE.test(line));
  const error =
    firstError ??
    Object.values(errors).find(
      (line) => !NO_MESSAGE.test(line) && !hasRunnerMessage('failureHeading', line),
    ) ??
    lines.findLast((line) => /error/i.test(line)) ??
    lines.at(-1);
  return { status, cause, note: `${note} ${error ? quoteError(error) : 'It prints nothing.'}`.trim() };
}

export function findNewErrors(head: Outcome, base: Outcome, kind = ''): string[] {
  return Object.entries(head.errors).flatMap(([key, line]) =>
    key.startsWith(kind) && !Object.hasOwn(base.errors, key) ? line : [],
  );
}

function failed(note: string): Verdict {
  return { status: 'failed', note };
}

/** A report file and the output name the same test differently, so the names come from one of them. */
function compareTests(head: Outcome, base: Outcome): Pick<Verdict, 'new_failures' | 'known_failures'> {
  const compared = SOURCES.map((source) => {
    const { known, others } = splitFailures(head[source], base[source]);
    // A base that has not run all of its tests may have the other failures too.
    const isCertain =
      isPass(base) ||
      hasNoTests(base) ||
      (base[source]?.isComplete === true && !base.isCut && base.gap === undefined);
    const isNew = (name: string) =>
      isCertain ? !hasFailure(base[source], name) : base[source]?.names?.includes(name);
    return { known, added: others.filter(isNew) };
  }).toReversed();
  const { known = [], added = [] } =
    compared.find((each) => each.added.length > 0) ?? compared.find((each) => each.known.length > 0) ?? {};
  return {
    ...(added.length > 0 && { new_failures: added }),
    ...(known.length > 0 && { known_failures: known }),
  };
}

export function splitFailures(
  head: Tests | undefined,
  base: Tests | undefined,
): Record<'known' | 'others', string[]> {
  const causes = new Map(base?.failures.map(({ name, cause }) => [name, cause]));
  const { known = [], others = [] } = Object.groupBy(head?.failures ?? [], ({ name, cause }) =>
    causes.has(name) && causes.get(name) === cause ? 'known' : 'others',
  );
  return { known: known.map(({ name }) => name), others: others.map(({ name }) => name) };
}

/** Returns the end of a sentence about a new finding, the first tests that run, or lost tests. */
function findEvidence(head: Outcome, base: Outcome): string | undefined {
  const [finding] = findNewErrors(head, base, FINDING_KEY);
  if (finding !== undefined) return `without this error: ${finding}`;
  const [test] = sourceOf(base) === undefined && !head.obstacle ? failedTests(head) : [];
  if (test !== undefined) return `before any test, so this failure is new: ${test}`;
  // Two runs that stop early can stop at different tests, and a cut output has lost some.
  if (head.isCut || (head.gap === 'rest' && base.gap === 'rest')) return undefined;
  const [now = 0, before = 0] = [head, base].map((outcome) => countTests(outcome)?.passed);
  return now < before ? `${before} tests pass there, and ${now} with the change.` : undefined;
}

/** Returns the end of a sentence about a difference that can hide a defect. The message of a known failure can vary. */
function findDoubt(head: Outcome, base: Outcome): string | undefined {
  const [error] = findNewErrors(head, base);
  if (Object.keys(head.errors).length > Object.keys(base.errors).length)
    return `without this error: ${error}`;
  if (base.gap !== undefined) return 'at another point.';
  const [other] = SOURCES.flatMap((source) => splitFailures(head[source], base[source]).others);
  if (other !== undefined) return `its output does not show this failure: ${other}`;
  const [now = 0, before = 0] = [head, base].map((outcome) => countTests(outcome)?.failed);
  // The exit code of some runners is their number of failures.
  if (head.exitCode !== base.exitCode && (now >= before || (head.exitCode ?? 0) > (base.exitCode ?? 0)))
    return `with the exit code ${base.exitCode}.`;
  const hasFiles = head.inFiles?.isComplete === true && head.inFiles.failures.length > 0;
  if ((head.isCut || base.isCut) && !hasFiles) return 'the output is too long to compare all of it.';
  return now > 0 || head.outputDigest === base.outputDigest ? undefined : 'with another output.';
}
