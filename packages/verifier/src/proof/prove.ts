/** Runs the tests of a change on its base, and the tests of the base with the change. */
import { type work } from '@whoosh/contracts';
import { isSetupProblem } from '@whoosh/contracts/check-verdicts';
import { findLanguage } from '@whoosh/ecosystems/languages';
import { type Check } from '@whoosh/repository-rules';
import { assert } from '@whoosh/stdx';
import { type CommitRun } from '../checks/types.ts';
import { findTestChecks } from './domain/cause.ts';
import { type Change, WHOLE } from './domain/change/change.ts';
import { chooseOldTests } from './domain/change/choose-tests.ts';
import { altersTests, touchesTests } from './domain/change/test-facts.ts';
import { findWeakened } from './domain/change/weakened.ts';
import { passAlone, passedOf } from './domain/runs/chosen-runs.ts';
import {
  describeWeakened,
  findRepaired,
  type Compared,
  findBroken,
  hasNames,
} from './domain/runs/compare-reports.ts';
import { judgeCheck, type Judgement } from './domain/runs/judge-check.ts';
import { flakyNote } from './domain/runs/repeats.ts';
import { isNameOf } from './domain/runs/reported-tests.ts';
import { NO_TEST, repairedNote, unknown, type Verdict, verdictOf } from './domain/runs/verdict.ts';
import { narrow } from './narrow.ts';
import {
  ON_BASE,
  type ProofOptions,
  type Proving,
  repeatProof,
  runEdits,
  runLoadable,
  runOf,
  type TestedCommit,
} from './runs.ts';

/** No language accepts this line. */
const BROKEN_LINE = '\n)( "this file is broken on purpose\n';

const UNKNOWN_RUNNER =
  'This evidence is weaker: no known test runner names single tests here, so WHOOSH compares exit codes.';

export interface Findings extends Verdict {
  readonly weakened: readonly string[];
  /** The files of a reproduction whose test the change has weakened. */
  readonly lostFiles?: readonly string[];
}

/** What the files alone say. `reason` is why the tests do not run. */
export function withoutRuns(change: Change, reason: string): Findings {
  const verdict = change.testFiles.some(({ hasNewContent }) => hasNewContent) ? unknown(reason) : NO_TEST;
  return { ...verdict, weakened: findWeakened(change).map(({ text }) => text) };
}

/**
 * Answers both questions of a proof, after the checks have run on the head. The plain base runs first, which shows what failed before the change.
 * The new tests on the base give the verdict. The old tests on the head, together with the text of the files, give the weakened tests.
 *
 * @param results the results of the checks on the head
 */
export async function prove(
  options: ProofOptions,
  results: readonly work.CheckResult[] = [],
): Promise<Findings> {
  const { commits, change, checks, all, areNew, head, background } = options;
  const testChecks = findTestChecks(all, head?.outcomes);
  if (head === undefined || testChecks.length === 0 || !touchesTests(change))
    return withoutRuns(
      change,
      results.some((result) => result.is_not_needed)
        ? 'No check that runs tests has these files in its "paths".'
        : 'The repository has no check that runs tests. "checks" in .whoosh.yaml can name one.',
    );
  const couldNotRun = (check: Check): boolean =>
    results.some((result) => result.name === check.name && isSetupProblem(result) && !result.tests?.passed);
  if (head.outcomes.size === 0 || testChecks.every(couldNotRun))
    return withoutRuns(change, 'The checks could not run with the change.');
  const proving = { ...options, head, testChecks };
  const base = areNew ? undefined : await checks.onBase(commits.base, testChecks, background);
  const both = new Map<Check, Compared>();
  for (const check of testChecks) {
    const [before, now] = [base?.outcomes.get(check), head.outcomes.get(check)];
    if (before && now) both.set(check, { name: check.name, base: before, head: now });
  }
  const verdict = !change.testFiles.some(({ hasNewContent }) => hasNewContent)
    ? NO_TEST
    : base !== undefined && both.size < testChecks.length
      ? unknown('The checks could not run on the base.', ...base.missing)
      : await runNewTests(await narrow(proving, base?.outcomes), base?.outcomes);
  const compared = await withOldTests(proving, both);
  const found = findWeakened(change, areNew || hasNames(compared));
  const repaired = repairedNote(compared.flatMap((check) => findRepaired(check, found, change)));
  const hasKnownRunner =
    verdict === NO_TEST || [...head.outcomes.values()].some((outcome) => outcome.inFiles ?? outcome.inOutput);
  const notes = [...verdict.notes, ...repaired, ...(hasKnownRunner ? [] : [UNKNOWN_RUNNER])];
  return { ...verdict, notes, weakened: describeWeakened(found, compared, change) };
}

/** Runs the base's versions of the tests, their data and their settings against the new code. A failure counts when it happens twice. */
async function withOldTests(proving: Proving, compared: ReadonlyMap<Check, Compared>): Promise<Compared[]> {
  const { commits, change } = proving;
  const { undo } = change;
  if (undo === undefined || compared.size === 0 || !altersTests(change)) return [...compared.values()];
  const [from, label] = [{ base: commits.head, head: commits.base }, 'with the tests of the base'];
  const passing = await runChosenOldTests(proving, compared, label);
  if (passing !== undefined) return passing;
  const first = (await Array.fromAsync(runLoadable(proving, from, undo, label))).at(-1);
  let second: TestedCommit | undefined;
  const all: Compared[] = [];
  for (const [check, runs] of compared) {
    const outcome = first && runOf(first.run, check);
    let broken = outcome ? findBroken(runs, outcome, undo, first.removed) : [];
    if (first !== undefined && broken.length > 0) {
      second ??= await runEdits(proving, from, first, `again ${label}`);
      const again = runOf(second.run, check);
      if (again)
        broken = [...new Set(broken).intersection(new Set(findBroken(runs, again, undo, first.removed)))];
    }
    all.push({ ...runs, old: outcome && { outcome, broken } });
  }
  return all;
}

/** Runs only the tests that the change has altered. Returns undefined unless all pass, because a test can fail just for running alone. */
async function runChosenOldTests(
  proving: Proving,
  compared: ReadonlyMap<Check, Compared>,
  label: string,
): Promise<Compared[] | undefined> {
  const { commits, change } = proving;
  const choice = chooseOldTests(change);
  if (choice === undefined || change.undo === undefined || !hasNames([...compared.values()]))
    return undefined;
  const testChecks = [...compared].flatMap(([check, { base }]) =>
    passedOf(choice, base).length > 0 ? [check] : [],
  );
  if (testChecks.length === 0) return undefined;
  const { run } = await runEdits(
    { ...proving, testChecks, only: choice.names },
    { base: commits.head, head: commits.base },
    { edits: change.undo.edits, removed: [] },
    label,
  );
  const all: Compared[] = [];
  for (const [check, runs] of compared) {
    // The tests of the other checks are the same as with the change.
    const outcome = testChecks.includes(check) ? run.outcomes.get(check) : runs.head;
    if (outcome?.exitCode !== 0 || !passAlone(passedOf(choice, runs.base), runs.base, [outcome]))
      return undefined;
    all.push({ ...runs, old: { outcome, broken: [] } });
  }
  return all;
}

/**
 * Finds the verdict in three steps: run the tests of the change on the base, repeat what has failed there, and combine the judgements of all checks.
 * When all checks pass and nothing shows that they have run the new tests, a control run decides.
 */
async function runNewTests(proving: Proving, base: CommitRun['outcomes'] | undefined): Promise<Verdict> {
  const { change, head, testChecks } = proving;
  const { tested, judgements } = await judgeOnBase(proving, base);
  const broken = tested.run.failedSteps.find(
    ({ name }) => !head.failedSteps.some((step) => step.name === name),
  );
  if (broken !== undefined)
    return unknown(`The step "${broken.name}" fails without the change, which is no proof.`);
  if (tested.run.missing.length > head.missing.length)
    return unknown('The checkout of the base is incomplete.', ...tested.run.missing);
  for (const [index, check] of testChecks.entries()) {
    const first = judgements[index];
    const flaky =
      head.flaky?.get(check)?.filter((name) => change.tests.some((test) => isNameOf(name, test))) ?? [];
    if (first?.is === 'proven' || first?.is === 'new_code')
      judgements[index] = await repeatProof(proving, check, first, tested.commit);
    else if (flaky.length > 0) judgements[index] = { is: 'flaky', note: flakyNote(flaky) };
  }
  return verdictOf(judgements, change) ?? (await judgeByControlRun(proving, { tested, judgements }));
}

interface JudgedRun {
  readonly tested: TestedCommit;
  /** Each test check has one judgement, in the same order. */
  readonly judgements: Judgement[];
}

/**
 * Runs the tests of the change on the base. When they fail only because they use new code, one of them may still show the bug, once the others no
 * longer keep it from loading. So further runs leave those out. Such a run replaces the first one only if it is a proof.
 */
async function judgeOnBase(proving: Proving, base: CommitRun['outcomes'] | undefined): Promise<JudgedRun> {
  const { commits, change, head, testChecks } = proving;
  const judge = ({ run, removed }: TestedCommit) =>
    testChecks.map((check): Judgement => {
      const [tested, withChange] = [runOf(run, check), runOf(head, check)];
      if (tested === undefined || withChange === undefined)
        return { is: 'unknown', note: `The check "${check.name}" did not start.` };
      return judgeCheck({ check, base: base?.get(check), tested, head: withChange, removed }, change);
    });
  let best: JudgedRun | undefined;
  for await (const tested of runLoadable(proving, commits, change, ON_BASE)) {
    const judgements = judge(tested);
    const has = (is: Judgement['is']) => judgements.some((each) => each.is === is);
    if (best === undefined || has('proven')) best = { tested, judgements };
    if (has('proven') || !best.judgements.some(({ is }) => is === 'new_code')) break;
  }
  assert(best, 'the tests run at least once');
  return best;
}

/** Breaks the test files on purpose, and runs the checks again. A check whose result stays the same does not run these files. */
async function judgeByControlRun(proving: Proving, { tested, judgements }: JudgedRun): Promise<Verdict> {
  const { commits, change, testChecks } = proving;
  const control = await runEdits(
    proving,
    commits,
    { edits: withBrokenTests(change), removed: [] },
    'broken tests, to see whether they run',
  );
  const summary = ({ outcomes }: CommitRun, check: Check): string => {
    const { exitCode, inFiles, inOutput } = outcomes.get(check) ?? {};
    return JSON.stringify([exitCode, inFiles?.failures.length, inOutput?.failures.length]);
  };
  const settled = testChecks.map((check, index): Judgement => {
    const judgement = judgements[index];
    if (judgement !== undefined && judgement.is !== 'passing') return judgement;
    return summary(control.run, check) === summary(tested.run, check)
      ? { is: 'not_run' }
      : { is: 'passing', hasRun: true };
  });
  return verdictOf(settled, change) ?? unknown();
}

/** The edits of a control run: each test file with new content gets a syntax error. */
export function withBrokenTests({ edits, testFiles }: Change): Change['edits'] {
  const broken = new Map(edits);
  for (const { path, after = '', hasNewContent } of testFiles) {
    const edit = edits.get(path);
    if (!hasNewContent || edit === undefined) continue;
    // A script can end before its last line, so the text is replaced, unless its first lines decide whether it is compiled.
    broken.set(
      path,
      findLanguage(path)?.hasBuildConstraints && edit === WHOLE ? after + BROKEN_LINE : BROKEN_LINE,
    );
  }
  return broken;
}
