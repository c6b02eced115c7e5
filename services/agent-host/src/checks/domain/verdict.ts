/** Decides the status of a check. A failure is `failed_before` only when nothing suggests that the change has added to it. */
import { type work } from '@whoosh/contracts';
import { type Check } from '@whoosh/repository-rules';
import { pathList } from '../../domain/path-list.ts';
import { type Outcome, type Tests } from './outcome.ts';

export interface Base {
  /** Undefined when the check could not start there. */
  readonly outcome: Outcome | undefined;
  /** Sentences about what is missing in its environment. */
  readonly missing: readonly string[];
}

type Verdict = Pick<work.CheckResult, 'status' | 'note' | 'new_failures' | 'known_failures'>;

const SOURCES = ['inFiles', 'inOutput'] as const;

const GAPS: Readonly<Record<NonNullable<Outcome['gap']>, string>> = {
  time: 'It reaches its time limit, also on the base commit. `limits.turn_minutes` in `.whoosh.yaml` sets the limit.',
  program:
    'A program or package is missing, also on the base commit. `tools` and `install` in `.whoosh.yaml` can provide it.',
  tests: 'It fails before any single test has a result, also on the base commit.',
  rest: 'It stops at a failure that the base commit also has, so further tests may not have run.',
  chain:
    'It is a chain of commands that also fails on the base commit, so its later commands may not have run. List them as separate checks in `.whoosh.yaml`.',
};

/** Whether the result of this outcome depends on that of the base. */
export function needsBase({ exitCode, rewritten = {} }: Outcome): boolean {
  return exitCode !== 0 || Object.keys(rewritten).length > 0;
}

/** A pass is about the commit only when no tracked file had to change for it. */
export function passedResult(
  { name, isGuessed }: Check,
  { output, gap, rewritten = {} }: Outcome,
  base?: Outcome,
): work.CheckResult {
  const result = { name, exit_code: 0, output };
  const paths = Object.keys(rewritten);
  if (paths.length === 0)
    return { ...result, status: 'passed', ...(isGuessed && gap === 'tests' && { has_no_tests: true }) };
  const own = paths.filter((path) => base?.rewritten?.[path] !== rewritten[path]);
  const note = `It passes only after \`install\`, \`setup\` or the check itself has changed ${pathList(own.length > 0 ? own : paths)}.`;
  return own.length > 0
    ? {
        ...result,
        status: 'failed',
        has_rewritten: true,
        note: `${note} Make these changes, and commit them.`,
      }
    : {
        ...result,
        status: 'failed_before',
        has_rewritten: true,
        note: `${note} The base commit needs them too.`,
      };
}

/** A pipe or `|| true` can swallow the exit code of a runner. */
export function ignoredFailureNotices({ name }: Check, outcome: Outcome): string[] {
  const [failure] = SOURCES.flatMap((source) => outcome[source]?.failures ?? []);
  if (outcome.exitCode !== 0 || failure === undefined) return [];
  return [`The check \`${name}\` has the exit code 0, but it reports a failed test: ${failure.name}`];
}

/** @param missing sentences about what is missing in the environment of the change */
export function failedResult(
  name: string,
  head: Outcome,
  missing: readonly string[],
  base: Base,
): work.CheckResult {
  const { outcome } = base;
  return {
    name,
    exit_code: head.exitCode,
    output: head.output,
    ...(outcome !== undefined && outcome.exitCode !== 0 && { base_output: outcome.output }),
    ...judge(head, missing, base),
  };
}

/** Nobody has asked for a recognised linter. Where it also fails on the base, only a new finding is the change's. */
export function linterResult(
  result: work.CheckResult,
  head: Outcome,
  base: Outcome | undefined,
): work.CheckResult {
  if (result.status !== 'failed' || !head.exitCode || !base?.exitCode) return result;
  const hasNewFinding = Object.keys(head.errors).some((key) => !Object.hasOwn(base.errors, key));
  return hasNewFinding ? result : { ...result, status: 'could_not_run' };
}

function judge(head: Outcome, missing: readonly string[], { outcome: base, missing: onBase }: Base): Verdict {
  if (base === undefined)
    return failed(['WHOOSH does not know whether it also fails on the base commit.', ...onBase].join(' '));
  const lists = compareTests(head, base);
  if (base.exitCode === 0) return { ...failed('It passes on the base commit.'), ...lists };
  if (lists.new_failures !== undefined) return { status: 'failed', ...lists };
  if (missing.length > 0) {
    if (onBase.length === 0) return failed(missing.join(' '));
    return { status: 'could_not_run', note: `${missing.join(' ')} The check also fails on the base commit.` };
  }
  if (onBase.length > 0)
    return failed(
      ['It also fails on the base commit, but in an incomplete environment.', ...onBase].join(' '),
    );
  const difference = findDifference(head, base);
  if (difference !== undefined)
    return { ...failed(`It also fails on the base commit, but ${difference}`), ...lists };
  if (head.gap !== undefined) return { status: 'could_not_run', note: GAPS[head.gap], ...lists };
  return { status: 'failed_before', ...lists };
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
      base.exitCode === 0 || (base[source]?.isComplete === true && !base.isCut && base.gap === undefined);
    return { known, added: isCertain ? others : [] };
  }).toReversed();
  const { known = [], added = [] } =
    compared.find((each) => each.added.length > 0) ?? compared.find((each) => each.known.length > 0) ?? {};
  return {
    ...(added.length > 0 && { new_failures: added }),
    ...(known.length > 0 && { known_failures: known }),
  };
}

function splitFailures(head: Tests | undefined, base: Tests | undefined) {
  const causes = new Map(base?.failures.map(({ name, cause }) => [name, cause]));
  const { known = [], others = [] } = Object.groupBy(head?.failures ?? [], ({ name, cause }) =>
    causes.has(name) && causes.get(name) === cause ? 'known' : 'others',
  );
  return { known: known.map(({ name }) => name), others: others.map(({ name }) => name) };
}

/** Returns the end of a sentence, or undefined when both fail in the same way. */
function findDifference(head: Outcome, base: Outcome): string | undefined {
  if (head.gap === 'time') return base.gap === 'time' ? undefined : 'only the change reaches the time limit.';
  const error = Object.entries(head.errors).find(([key]) => !Object.hasOwn(base.errors, key))?.[1];
  if (error !== undefined) return `without this error: ${error}`;
  if (head.gap !== base.gap) return 'at another point.';
  for (const source of SOURCES) {
    const [now, before] = [head[source], base[source]];
    const [other] = splitFailures(now, before).others;
    if (other !== undefined) return `its output does not show this failure: ${other}`;
    if ((now?.passed ?? 0) < (before?.passed ?? 0))
      return `${before?.passed} tests pass there, and ${now?.passed ?? 0} with the change.`;
  }
  // Such a check is not `failed_before` in any case, and the agent cannot repair it.
  if (head.gap === 'program' || head.gap === 'tests') return undefined;
  const count = (outcome: Outcome) =>
    SOURCES.reduce((sum, source) => sum + (outcome[source]?.failures.length ?? 0), 0);
  // The exit code of some runners is their number of failures.
  if (
    head.exitCode !== base.exitCode &&
    (count(head) >= count(base) || (head.exitCode ?? 0) > (base.exitCode ?? 0))
  )
    return `with the exit code ${base.exitCode}.`;
  const hasFiles = head.inFiles?.isComplete === true && head.inFiles.failures.length > 0;
  if ((head.isCut || base.isCut) && !hasFiles) return 'the output is too long to compare all of it.';
  return count(head) > 0 || head.outputDigest === base.outputDigest ? undefined : 'with another output.';
}
