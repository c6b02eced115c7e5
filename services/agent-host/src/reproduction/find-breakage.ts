/** Finds out whether the tip of the default branch is broken, and by which commit. No model is involved. */
import { type upkeep } from '@whoosh/contracts';
import { type Check } from '@whoosh/repository-rules';
import { type Run } from '../checks/domain/outcome.ts';
import { isStaticCheck } from '../checks/domain/static-checks.ts';
import { type CommitRun } from '../checks/types.ts';
import { pathList } from '../domain/path-list.ts';
import { type WorkRepository } from '../git/work-repository.ts';
import { errorsByTest } from '../proof/domain/runs/missing-names.ts';
import { bisect } from './bisect.ts';
import { newFailures, type Outcomes, repairedOf, testsWith, withoutResult } from './domain/failures.ts';
import { repeat, RUNS, RUNS_PER_OLDER_COMMIT, type TestRunner } from './reproduce.ts';

/** When CI has failed and the checks pass, a flaky test gets this many chances to show itself. */
const RUNS_AGAINST_CI = 3;
const EXAMINED_CHECKS_MAX = 3;
/** Without a commit that is known to pass, the search tries those that lie so far back. A long step can miss a repair. */
const DISTANCES = [1, 2, 4, 8, 16, 32, 64];

type Finding = Omit<upkeep.Breakage, 'repaired'>;

interface Suspect {
  readonly check: Check;
  readonly failing: upkeep.FailingTests;
  readonly run: CommitRun;
}

export async function findBreakage(
  runner: TestRunner,
  head: string,
  order: upkeep.BreakageOrder,
): Promise<upkeep.Breakage> {
  const { checks, all, beside } = runner;
  const unknown = (note: string): upkeep.Breakage => ({ verdict: 'unknown', repaired: [], note });
  if (all.length === 0) return unknown('WHOOSH knows no checks. "checks" in .whoosh.yaml can name them.');
  const runAll = () => checks.runOn({ commit: head, checks: all }, beside);
  const run = await runAll();
  if (run.outcomes.size === 0) return unknown(['The checks could not run.', ...run.missing].join(' '));
  const outcomes = outcomesOf(run);
  const repaired = repairedOf(outcomes, order.known);
  const findings: Finding[] = [];
  for (const suspect of suspectsOf(run, order.known).slice(0, EXAMINED_CHECKS_MAX)) {
    const finding = await examine(runner, suspect, head, order.good);
    if (finding.bisection !== undefined) return { ...finding, repaired };
    findings.push(finding);
  }
  const finding = findings.find(({ verdict }) => verdict === 'broken') ?? findings[0];
  if (finding !== undefined) return { ...finding, repaired };
  const open = withoutResult(outcomes);
  if (open.length > 0)
    return { ...unknown(`A program is missing, or the time is over, in ${pathList(open)}.`), repaired };
  if (outcomes.some(([, { exitCode }]) => exitCode !== 0)) return { verdict: 'known', repaired };
  for (let count = 1; order.is_red_in_ci && count < RUNS_AGAINST_CI; count += 1) {
    const [flaky] = suspectsOf(await runAll(), []);
    if (flaky !== undefined) return { ...describe('flaky', flaky, flaky.failing.tests), repaired };
  }
  return { verdict: 'passed', repaired };
}

function outcomesOf({ outcomes }: CommitRun): Outcomes {
  return [...outcomes].map(([{ name }, outcome]) => [name, outcome] as const);
}

/** Tests come before linters. */
function suspectsOf(run: CommitRun, known: readonly string[]): Suspect[] {
  return [...run.outcomes]
    .toSorted(([a], [b]) => Number(isStaticCheck(a)) - Number(isStaticCheck(b)))
    .flatMap(([check, outcome]) =>
      newFailures([[check.name, outcome]], known).map((failing) => ({ check, failing, run })),
    );
}

function describe(verdict: Finding['verdict'], { check, failing, run }: Suspect, tests: string[]): Finding {
  const error = failing.source && errorsByTest(run.texts.get(check) ?? '', failing.tests)(tests[0] ?? '');
  return { verdict, failing: { ...failing, tests }, failure: error || run.outcomes.get(check)?.output || '' };
}

async function examine(
  runner: TestRunner,
  suspect: Suspect,
  head: string,
  good: string | undefined,
): Promise<Finding> {
  const { repository } = runner;
  const { check, failing } = suspect;
  let chosen = { tests: failing.tests, source: failing.source };
  let runs = await repeat(runner, check, head, chosen, RUNS - 1);
  if (chosen.source !== undefined && testsWith('passed', runs, failing).length === failing.tests.length) {
    // A test can fail only after another one.
    chosen = { ...chosen, source: undefined };
    runs = await repeat(runner, check, head, chosen, RUNS - 1);
  }
  const stable = testsWith('failed', runs, failing);
  if (stable.length === 0) return describe('flaky', suspect, failing.tests);
  const tried = new Map<string, Promise<readonly Run[]>>();
  const on = async (commit: string, result: 'passed' | 'failed', tests: string[]) => {
    const run = () => repeat(runner, check, commit, chosen, RUNS_PER_OLDER_COMMIT);
    return testsWith(result, await tried.getOrInsertComputed(commit, run), { ...failing, tests });
  };
  for (const since of await olderCommits(repository, head, good)) {
    const tests = await on(since, 'passed', stable);
    if (tests.length === 0) continue;
    const test = async (commit: string) => {
      if ((await on(commit, 'failed', tests)).length > 0) return 'bad';
      return (await on(commit, 'passed', tests)).length === tests.length ? 'good' : 'unknown';
    };
    const bisection = await bisect({ repository, since, bad: head, test });
    const bad = bisection.first_bad?.commit;
    // A later commit can have broken the other tests.
    const blamed = bad === undefined || bad === head ? tests : await on(bad, 'failed', tests);
    const mergedBy = bad && (await findMerge(repository, bad, head));
    return { ...describe('broken', suspect, blamed), bisection, ...(mergedBy && { merged_by: mergedBy }) };
  }
  return describe('broken', suspect, stable);
}

async function olderCommits(
  repository: WorkRepository,
  head: string,
  good: string | undefined,
): Promise<Set<string>> {
  const count = `--max-count=${Math.max(...DISTANCES) + 1}`;
  const [, ...older] = (await repository.line(['rev-list', '--first-parent', count, head])).split('\n');
  const isUsable =
    good !== undefined &&
    good !== head &&
    (await repository.has(good)) &&
    (await repository.isAncestor(good, head));
  return new Set([
    ...(isUsable ? [good] : []),
    ...DISTANCES.flatMap((distance) => older[distance - 1] ?? older.at(-1) ?? []),
  ]);
}

/** The oldest commit of the branch itself that contains `commit`. */
async function findMerge(repository: WorkRepository, commit: string, head: string): Promise<string> {
  const list = async (...options: string[]) => (await repository.line(['rev-list', ...options])).split('\n');
  const containing = new Set([commit, ...(await list('--ancestry-path', `${commit}..${head}`))]);
  const own = await list('--first-parent', head, '--not', `${commit}^@`);
  return own.findLast((each) => containing.has(each)) ?? commit;
}
