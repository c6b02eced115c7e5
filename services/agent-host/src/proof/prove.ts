/** Runs the tests of a change on its base, and compares them with the run of the whole change. */
import { type Check } from '@whoosh/repository-rules';
import { type Beside, type Checks, type CommitRun } from '../checks/types.ts';
import { type WorkRepository } from '../git/work-repository.ts';
import { type Change, WHOLE } from './domain/change/change.ts';
import { findWeakened } from './domain/change/weakened.ts';
import { describeWeakened, findRepaired } from './domain/runs/compare-reports.ts';
import { isStaticCheck } from './domain/runs/failure-causes.ts';
import { judgeCheck, type Judgement, type Run } from './domain/runs/judge-check.ts';
import { noTest, repairedNote, unknown, type Verdict, verdictOf } from './domain/runs/verdict.ts';
import { commitEdits, type Commits } from './read-change.ts';

/** No language accepts this line. */
const BROKEN_LINE = '\n)( "this file is broken on purpose\n';

export interface Findings extends Verdict {
  readonly weakened: readonly string[];
}

export interface ProofOptions {
  readonly repository: WorkRepository;
  readonly commits: Commits;
  readonly change: Change;
  readonly checks: Checks;
  /** The checks of the plan, in their order. */
  readonly all: readonly Check[];
  /** Whether the base has none of them. */
  readonly areNew: boolean;
  /** Their run with the change. */
  readonly head: CommitRun | undefined;
  readonly beside: Beside;
}

/** What the files alone say. `reason` is why the tests do not run. */
export function withoutRuns(change: Change, reason: string): Findings {
  const verdict = change.testFiles.some(({ hasNews }) => hasNews) ? unknown(reason) : noTest(change);
  return { ...verdict, weakened: findWeakened(change).map(({ text }) => text) };
}

export async function prove(options: ProofOptions): Promise<Findings> {
  const { commits, change, checks, all, areNew, head, beside } = options;
  const testChecks = all.filter(
    (check) => !isStaticCheck(check) || head?.outcomes.get(check)?.inOutput !== undefined,
  );
  if (head === undefined || testChecks.length === 0 || change.testFiles.length === 0)
    return withoutRuns(
      change,
      'The repository has no check that runs tests. "checks" in .whoosh.yaml can name one.',
    );
  if (head.outcomes.size === 0) return withoutRuns(change, 'The checks could not run with the change.');
  const base = areNew ? undefined : await checks.onBase(commits.base, testChecks, beside);
  const compared = testChecks.flatMap((check) => {
    const [before, now] = [base?.outcomes.get(check), head.outcomes.get(check)];
    return before && now ? [{ name: check.name, base: before, head: now }] : [];
  });
  const found = findWeakened(change);
  const weakened = describeWeakened(found, compared, change);
  const repaired = repairedNote(compared.flatMap((check) => findRepaired(check, found, change)));
  const verdict = !change.testFiles.some(({ hasNews }) => hasNews)
    ? noTest(change)
    : base !== undefined && compared.length < testChecks.length
      ? unknown('The checks could not run on the base.', ...base.missing)
      : await runTests({ ...options, head }, testChecks, base?.outcomes);
  return { ...verdict, notes: [...verdict.notes, ...repaired], weakened };
}

async function runTests(
  { repository, commits, change, checks, all, head, beside }: ProofOptions & { readonly head: CommitRun },
  testChecks: readonly Check[],
  base: CommitRun['outcomes'] | undefined,
): Promise<Verdict> {
  // A check can need what an earlier one has built.
  const needed = all.slice(0, all.findLastIndex((check) => testChecks.includes(check)) + 1);
  const run = async (edits: Change['edits'], label: string): Promise<CommitRun> => {
    const commit = await commitEdits(repository, commits, edits);
    return commit === commits.head ? head : await checks.runOn({ commit, checks: needed, label }, beside);
  };
  const tested = await run(change.edits, 'on the base with only the new tests (a failure is the proof)');
  const broken = tested.failedSteps.find(({ name }) => !head.failedSteps.some((step) => step.name === name));
  if (broken !== undefined)
    return unknown(`The step "${broken.name}" fails without the change, which is no proof.`);
  if (tested.missing.length > head.missing.length)
    return unknown('The checkout of the base is incomplete.', ...tested.missing);
  const judgements = testChecks.map((check): Judgement => {
    const [without, withChange] = [runOf(tested, check), runOf(head, check)];
    if (without === undefined || withChange === undefined)
      return { is: 'unknown', note: `The check "${check.name}" did not start.` };
    return judgeCheck({ check, base: base?.get(check), tested: without, head: withChange }, change);
  });
  const verdict = verdictOf(judgements, change);
  if (verdict !== undefined) return verdict;
  // A check that still passes with broken test files does not run them.
  const control = await run(withBrokenTests(change), 'broken tests, to see whether they run');
  const summary = ({ outcomes }: CommitRun, check: Check): string => {
    const { exitCode, inFiles, inOutput } = outcomes.get(check) ?? {};
    return JSON.stringify([exitCode, inFiles?.failures.length, inOutput?.failures.length]);
  };
  const settled = testChecks.map((check, index): Judgement => {
    const judgement = judgements[index];
    if (judgement !== undefined && judgement.is !== 'passing') return judgement;
    return summary(control, check) === summary(tested, check)
      ? { is: 'not_run' }
      : { is: 'passing', hasRun: true };
  });
  return verdictOf(settled, change) ?? unknown();
}

function runOf({ outcomes, texts }: CommitRun, check: Check): Run | undefined {
  const outcome = outcomes.get(check);
  return outcome && { ...outcome, text: texts.get(check) ?? '' };
}

function withBrokenTests({ edits, testFiles }: Change): Change['edits'] {
  const broken = new Map(edits);
  for (const { path, after = '', hasNews } of testFiles) {
    const edit = edits.get(path);
    if (!hasNews || edit === undefined) continue;
    // The first lines of a Go file decide whether it is compiled. A script can end before its last line.
    broken.set(path, path.endsWith('.go') && edit === WHOLE ? after + BROKEN_LINE : BROKEN_LINE);
  }
  return broken;
}
