/** Adds to the results how they differ from what the repository's CI checks. */
import { work } from '@whoosh/contracts';
import { describeRepair } from '@whoosh/contracts/plan-words';
import { type EnvironmentPlan, LEFT_OUT_REASONS, shortLine } from '@whoosh/environment-plan';
import { notRun } from './not-run.ts';
import { isStaticCheck } from './static-checks.ts';

const WAITING_MAX = 10;
const SYSTEM = /windows|win32|darwin|mac_?os|["']nt["']/i;
/** Examples: `describe.runIf(…)`, `skipif(…)`, `#[cfg(…)]`, `//go:build` and `@EnabledOnOs(…)`. */
const CONDITION = /\bif\b|runIf|skip|assume|\bcfg\b|go:build|OnOs\b/i;

type Steps = Pick<EnvironmentPlan, 'checks' | 'leftOut'>;

/** @param maySkip whether tests may skip themselves because of a step repair */
export function withLeftOut(
  results: readonly work.CheckResult[],
  { checks, leftOut, repairs }: Pick<EnvironmentPlan, 'checks' | 'leftOut' | 'repairs'>,
  maySkip: boolean,
): work.CheckResult[] {
  // A derived check that cannot judge on the base either has no result.
  const { tests = [], others = [] } = Object.groupBy(
    checks.filter(({ name }) => !results.some((result) => result.name === name)),
    ({ isExtra, isLinter }) => (isExtra && !isLinter ? 'tests' : 'others'),
  );
  const all = [
    ...(maySkip
      ? [waitForCi('the skipped tests', 'They may skip themselves because of a repaired step.')]
      : []),
    ...tests.map(({ name }) => waitForCi(name, 'It cannot run on the base commit either.')),
    ...leftOut
      .filter(({ role }) => role === 'tests')
      .map(({ text, file, reason }) => ({
        ...waitForCi(shortLine(text), `It is left out of \`${file}\`, because ${LEFT_OUT_REASONS[reason]}.`),
        ...(reason === 'docker' && { cause: reason }),
      }))
      // Results are found by their names.
      .map((each) =>
        results.some(({ name }) => name === each.name) ? { ...each, name: `${each.name} (in CI)` } : each,
      ),
  ];
  const waiting = [...new Map(all.map((each) => [each.name, each])).values()];
  const named = [
    ...[...waiting.slice(WAITING_MAX), ...others].map(({ name }) => name),
    ...['build', 'lint', 'variant'].flatMap((role) =>
      leftOut.filter((each) => each.role === role).map(({ text }) => text),
    ),
  ].map(shortLine);
  const changed = repairs.map((each) =>
    describeRepair({ ...each, from: shortLine(each.from), to: shortLine(each.to) }),
  );
  const remarks = {
    ...(changed.length > 0 && { repairs: fit(changed) }),
    ...(named.length > 0 && { left_out: fit([...new Set(named)]) }),
  };
  const [first, ...rest] = [...results, ...waiting.slice(0, WAITING_MAX)];
  return first ? [{ ...first, ...remarks }, ...rest] : [];
}

/** For tests that have not run here: they wait for CI when it has another system, and each of their files has a condition about one. */
export function waitForOtherSystem(
  files: readonly { readonly path: string; readonly after: string | undefined }[],
  { leftOut }: Pick<EnvironmentPlan, 'leftOut'>,
): work.CheckResult[] {
  const job = leftOut.find(({ isOtherSystem }) => isOtherSystem);
  const namesSystem = ({ path, after = '' }: (typeof files)[number]) =>
    SYSTEM.test(path) || after.split('\n').some((line) => SYSTEM.test(line) && CONDITION.test(line));
  if (job === undefined || files.length === 0 || !files.every(namesSystem)) return [];
  const note = `They have not run here, and seem to be for another system. \`${job.file}\` has tests on one.`;
  return [waitForCi('the tests of the change', note)];
}

/** For tests that have not run here: they wait for CI when the change gives it a step with tests. */
export function waitForAddedStep(base: Steps, own: Steps): work.CheckResult[] {
  const testsOf = ({ checks, leftOut }: Steps) => [
    ...checks.flatMap((check) => (isStaticCheck(check) ? [] : (check.lines?.at(-1)?.text ?? check.run))),
    ...leftOut.flatMap(({ role, text }) => (role === 'tests' ? text : [])),
  ];
  const [added] = new Set(testsOf(own)).difference(new Set(testsOf(base)));
  if (added === undefined) return [];
  const note = `The steps of the base do not run them. The change adds \`${shortLine(added)}\` to CI.`;
  return [waitForCi('the tests of the change', note)];
}

export function repairNotices(
  results: readonly work.CheckResult[],
  { repairs }: Pick<EnvironmentPlan, 'repairs'>,
): string[] {
  const hasKnownFailures = results.some(({ known_failures: known }) => known !== undefined);
  const changed = repairs.filter(({ from }) => from !== '').map(describeRepair);
  if (!hasKnownFailures || changed.length === 0) return [];
  return [
    `The tests that also fail on the base may pass in CI, because WHOOSH has changed its steps: ${changed.join('; ')}.`,
  ];
}

function waitForCi(name: string, note: string): work.CheckResult {
  return notRun(name, { cause: 'uncovered', is_left_out: true, note });
}

function fit(items: string[]): string[] {
  const max = work.CHECK_TESTS_MAX;
  return items.length > max ? [...items.slice(0, max - 1), `… and ${items.length - max + 1} more`] : items;
}
