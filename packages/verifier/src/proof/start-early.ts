/** Starts the runs that the proof will most likely ask for, while the whole suite runs on the head. It decides nothing. */
import { settleAll } from '@whoosh/lifecycle';
import { namedFailures } from '../checks/domain/report-queries.ts';
import { isStaticCheck, neededFor } from '../checks/domain/static-checks.ts';
import { type Meanwhile, type RunRequest } from '../checks/types.ts';
import { type Change } from './domain/change/change.ts';
import { chooseNewTests } from './domain/change/choose-tests.ts';
import { findLikelyCheck } from './domain/change/likely-check.ts';
import { touchesTests } from './domain/change/test-facts.ts';
import { passedOf } from './domain/runs/chosen-runs.ts';
import { cannotLoad } from './domain/runs/failure-causes.ts';
import { commitEdits, readChange } from './read-change.ts';
import { ON_BASE, type ProofOptions, repeatRequest } from './runs.ts';

type Options = Pick<ProofOptions, 'repository' | 'commits'>;

/** This function is called when the tests of the change have passed with it. The signal aborts at the end of the suite. */
export type OnPassed = (suiteEnded: AbortSignal) => Promise<void>;

/**
 * Makes the same requests as `prove` would for a good fix: the plain base, the new tests alone on the head, and then on the base. The guessing ends
 * at the first other result. The checks keep each run, and return it when `prove` makes the same request.
 */
export function startEarly(options: Options, onPassed?: OnPassed): (early: Meanwhile) => Promise<void> {
  const { repository, commits } = options;
  return async (early) => {
    const all = early.needed;
    const testChecks = all.filter((check) => !isStaticCheck(check));
    if (testChecks.length === 0) return;
    const change = await readChange(repository, commits, { lines: all.map(({ run }) => run), areNew: false });
    if (!touchesTests(change)) return;
    early.startBase(commits.base, testChecks);
    const choice = change.testFiles.some(({ hasNewContent }) => hasNewContent)
      ? chooseNewTests(change)
      : undefined;
    const check = findLikelyCheck(
      testChecks,
      change.testFiles.map(({ path }) => path),
    );
    if (choice === undefined || check === undefined) return;
    const chosen = { checks: neededFor(all, [check]), only: choice.names };
    const { repeats = [] } =
      (await early.run(repeatRequest('head', { ...chosen, commit: commits.head }))) ?? {};
    const passing = repeats.filter(
      (run) => passedOf(choice, run).length > 0 && namedFailures(run.inFiles ?? run.inOutput).length === 0,
    );
    if (repeats.length === 0 || passing.length < repeats.length) return;
    const commit = await commitOfTests(options, change);
    await settleAll([
      onPassed?.(early.signal),
      commit === undefined ? undefined : runOnBase(early, { ...chosen, commit }),
    ]);
  };
}

async function commitOfTests({ repository, commits }: Options, change: Change): Promise<string | undefined> {
  const commit = await commitEdits(repository, commits, change.edits);
  return commit === commits.head ? undefined : commit;
}

async function runOnBase(early: Meanwhile, request: RunRequest): Promise<void> {
  // Where runs share ports and files, one failure on the base must happen alone. That is left for the first run.
  if (!early.isSeparate) return void (await early.run(repeatRequest('base', request)));
  const tested = await early.run({ ...request, label: ON_BASE });
  const hasFailed = tested?.outcomes.values().some(({ exitCode }) => Boolean(exitCode));
  if (hasFailed && !tested?.texts.values().some(cannotLoad)) await early.run(repeatRequest('base', request));
}
