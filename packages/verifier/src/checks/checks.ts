/** Runs the checks on the commit of a change, and on its base when one fails. */
import { work } from '@whoosh/contracts';
import { pause } from '@whoosh/lifecycle';
import { type Check } from '@whoosh/repository-rules';
import { pathList } from '@whoosh/stdx';
import { BaseRuns } from './base-runs.ts';
import { judgeRuns } from './domain/judge-runs.ts';
import { type Outcome } from './domain/outcome.ts';
import { brokenSteps } from './domain/preparation.ts';
import { neededFor } from './domain/static-checks.ts';
import { checkResult, needsBase } from './domain/verdict.ts';
import { EarlyRuns, hasPassed } from './early-runs.ts';
import { findNeeded, notNeededResult } from './needed-checks.ts';
import { runChecks } from './run-checks.ts';
import { StoredResults } from './stored-results.ts';
import {
  type BaseRun,
  type BackgroundProcesses,
  type Change,
  type CheckRun,
  type Checks,
  type ChecksOptions,
  type CommitRun,
  type Meanwhile,
  type RunRequest,
} from './types.ts';
import { judgeCoverage } from './uncovered-code.ts';

const REUSED =
  '[The same files have passed this check in an earlier run, so it did not run again. That run has printed:]';

/** Runs of single tests would slow the start of the suite, and beside a shorter suite they gain nothing. The base needs all the time. */
const HEAD_START_MS = 1_500;
/** Chosen tests can wait for ever for what other tests do. With the change, they get twice the time of all checks, and this much more. */
const CHOSEN_EXTRA_MS = 10_000;

export function createChecks(options: ChecksOptions): Checks {
  return new RepositoryChecks(options);
}

class RepositoryChecks implements Checks {
  readonly #options: ChecksOptions;
  readonly #stored: StoredResults;
  readonly #early: EarlyRuns;
  readonly #base: BaseRuns;
  /** Whether a server in the author's workspace has been in the way. Then it ends at once, and the checks run only once. */
  #hasFixedPort = false;
  #chosenLimit: { readonly commit: string; readonly timeoutMs: number } | undefined;

  constructor(options: ChecksOptions) {
    this.#options = options;
    this.#stored = new StoredResults(options);
    this.#early = new EarlyRuns(options);
    this.#base = new BaseRuns(options, this.#stored, this.#early);
  }

  async run(change: Change, background: BackgroundProcesses): Promise<CheckRun> {
    const { repository, plan } = this.#options;
    const isPartial = plan.projects !== undefined || plan.checks.some(({ paths }) => paths);
    const changed = isPartial
      ? (await repository.changes(change.base, change.head)).map(({ path }) => path)
      : [];
    const concerned = await findNeeded(repository, plan.checks, change.head, changed);
    const needed = plan.checks.filter((check) => concerned.includes(check) || check.name === change.required);
    this.#base.needed = needed;
    const run = await this.#runNeeded(needed, change, background);
    const paths = plan.projects === undefined ? [] : await repository.paths(change.head);
    const judged = judgeCoverage(plan, { ...run, needed }, { changed, paths });
    const others = plan.checks.filter((check) => !needed.includes(check));
    return { ...judged, results: [...judged.results, ...others.map(notNeededResult)] };
  }

  async #runNeeded(
    checks: readonly Check[],
    change: Change,
    background: BackgroundProcesses,
  ): Promise<Omit<CheckRun, 'needed'>> {
    const { order, ...commits } = change;
    if (checks.length === 0 && order === undefined)
      return { results: [], notices: [], hasStoppedBackground: false };
    const reused = order === undefined ? await this.#stored.findPassed(commits.head, checks) : undefined;
    const first = reused
      ? { run: reusedRun(reused), hasOverlapped: false }
      : await this.#runOnHead(checks, change, background);
    const { head, base } = await this.#compare(checks, commits, first.run, background);
    this.#hasFixedPort ||= head.hasStoppedBackground || base.hasStoppedBackground;
    const { results, notices, namedSteps } = judgeRuns(checks, head, base);
    const withFlakiness = (result: work.CheckResult): work.CheckResult => {
      const flaky = head.flaky?.entries().find(([{ name }]) => name === result.name);
      return flaky
        ? { ...result, note: `${flakyNote(...flaky, first.hasOverlapped)} ${result.note ?? ''}`.trim() }
        : result;
    };

    return {
      results: results.map(withFlakiness),
      notices: [...notices, ...changeNotices(head)],
      namedSteps,
      hasStoppedBackground: this.#hasFixedPort,
      head,
    };
  }

  /** Before the change gets the blame, the check fails twice with it, and the base runs now: a date or a server can break an unchanged base. */
  async #compare(
    checks: readonly Check[],
    commits: Change,
    first: CommitRun,
    background: BackgroundProcesses,
  ): Promise<{ head: CommitRun; base: BaseRun }> {
    const failing = [...first.outcomes].flatMap(([check, outcome]) =>
      needsBase(check, outcome) ? [check] : [],
    );
    if (commits.base === commits.head || (failing.length === 0 && first.failedSteps.length === 0))
      return { head: first, base: first };
    let base = await this.onBase(commits.base, failing, background);
    if (base.isReused && judgeRuns(checks, first, base).results.some(({ status }) => status === 'failed'))
      base = await this.#base.run(commits.base, failing, background, () => this.#endOtherRuns());
    const hasBrokenStep = brokenSteps(first.failedSteps, base.steps).length > 0;
    const isBlamed = (check: Check, outcome: Outcome): boolean => {
      const result = checkResult(check, outcome, first.missing, {
        ...base,
        outcome: base.outcomes.get(check),
      });
      return outcome.exitCode !== null && result.status === 'failed' && !result.has_rewritten;
    };
    return {
      head: hasBrokenStep ? first : await this.#repeatFailures(commits.head, first, isBlamed, background),
      base,
    };
  }

  /** With `hasOverlapped`, another run was under way, and could use the same ports and files. */
  async #runOnHead(
    checks: readonly Check[],
    { base, head: commit, order, meanwhile }: Change,
    background: BackgroundProcesses,
  ) {
    const { log } = this.#options;
    if (this.#hasFixedPort) await background.stopBackground();
    const request = { commit, checks, order, fillBuilds: meanwhile && this.fillBuildsFrom(base) };
    const endedBefore = this.#early.counts.ended;
    const startMs = performance.now();
    const ended = new AbortController();
    const running = runChecks(this.#options, request, background).finally(() => ended.abort());
    const others = (
      this.#early.isAllowed ? meanwhile?.(this.#meanwhile(checks, ended.signal)) : undefined
    )?.catch((error: unknown) => log.info({ err: error, commit }, 'early runs not started'));
    await Promise.allSettled([running, others]);
    let run = await running;
    this.#chosenLimit = { commit, timeoutMs: 2 * Math.ceil(performance.now() - startMs) + CHOSEN_EXTRA_MS };
    let hasOverlapped = !this.#early.isSeparate && this.#early.counts.begun > endedBefore;
    if (hasOverlapped && this.#early.hasPortConflict(run)) {
      await this.#endOtherRuns();
      [run, hasOverlapped] = [await runChecks(this.#options, request, background), false];
    }
    const isPlain = run.changed.size === 0 && !run.outcomes.entries().some((entry) => needsBase(...entry));
    if (hasPassed(run) && isPlain) await this.#stored.store(commit, run.outcomes, true);
    return { run, hasOverlapped };
  }

  #meanwhile(needed: readonly Check[], signal: AbortSignal): Meanwhile {
    const ended = new Promise<undefined>((resolve) =>
      signal.addEventListener('abort', () => resolve(undefined)),
    );
    const headStart = pause(HEAD_START_MS, signal);
    return {
      needed,
      signal,
      isSeparate: this.#early.isSeparate,
      startBase: (commit, checks) => void (signal.aborted || this.#base.start(commit, checks)),
      run: (request) =>
        headStart.then(() => (signal.aborted ? ended : Promise.race([this.#early.start(request), ended]))),
    };
  }

  /** A check can fail by chance, so it runs again in a fresh checkout before the change gets the blame. */
  async #repeatFailures(
    commit: string,
    first: CommitRun,
    isBlamed: (check: Check, outcome: Outcome) => boolean,
    background: BackgroundProcesses,
  ): Promise<CommitRun> {
    const blamed = [...first.outcomes].filter(([check, outcome]) => isBlamed(check, outcome));
    if (blamed.length === 0) return first;
    const checks = neededFor(
      [...first.outcomes.keys()],
      blamed.map(([check]) => check),
    );
    const second = await this.runOn({ commit, checks, label: 'again, to rule out chance' }, background);
    const [outcomes, texts, flaky] = [
      new Map(first.outcomes),
      new Map(first.texts),
      new Map<Check, string[]>(),
    ];
    for (const [check, before] of blamed) {
      const outcome = second.outcomes.get(check);
      if (outcome === undefined || outcome.exitCode === null || isBlamed(check, outcome)) continue;
      outcomes.set(check, outcome);
      texts.set(check, second.texts.get(check) ?? '');
      flaky.set(
        check,
        failedNames(before).filter((name) => !failedNames(outcome).includes(name)),
      );
    }
    return { ...first, outcomes, texts, flaky };
  }

  async runOn(request: RunRequest, background: BackgroundProcesses): Promise<CommitRun> {
    const limit =
      request.only && request.commit === this.#chosenLimit?.commit ? this.#chosenLimit : undefined;
    const early = await this.#early.take(request, limit?.timeoutMs);
    const mayFail = this.#early.isSeparate || request.repeatsFailure === true;
    if (early && (mayFail || hasPassed(early)) && !this.#early.hasPortConflict(early)) return early;
    await this.#endOtherRuns();
    // The failure that is put aside can also have been chance. More repeats make up for the second try.
    const again = early && request.times !== undefined && { times: 2 * request.times };
    const run = await runChecks(this.#options, { ...request, ...again, ...limit }, background);
    if (request.isBase) await this.#stored.storeBase(request.commit, run);
    return run;
  }

  onBase(commit: string, failing: readonly Check[], background: BackgroundProcesses): Promise<BaseRun> {
    return this.#base.get(commit, failing, background, () => this.#endOtherRuns());
  }

  prepareBase(commit: string, checks: readonly Check[]): void {
    // Nobody knows yet which of the checks with paths the change will need.
    const certain = this.#options.plan.checks.filter(({ paths }) => paths === undefined);
    if (this.#early.isSeparate)
      this.#base.start(
        commit,
        checks.filter((check) => certain.includes(check)),
        certain,
      );
  }

  fillBuildsFrom(base: string): RunRequest['fillBuilds'] {
    return async (filling) => {
      if (this.#early.isSeparate && filling === base) await this.#base.runFirst(base);
    };
  }

  expect(request: RunRequest): void {
    if (this.#early.isSeparate) void this.#early.start(request);
  }

  async stopEarlyRuns(): Promise<void> {
    await Promise.all([this.#early.stop(), this.#early.isSeparate || this.#base.stop()]);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([this.#early.stop(), this.#base.stop()]);
  }

  /** Only a run on the base is worth the wait. */
  async #endOtherRuns(): Promise<void> {
    await Promise.all([this.#early.stop(), this.#base.settled()]);
  }
}

function reusedRun(stored: ReadonlyMap<Check, Outcome>): CommitRun {
  const all = [...stored];
  const shown = (output: string) =>
    `${REUSED}\n${output.slice(REUSED.length + 1 - work.CHECK_OUTPUT_CHARACTERS_MAX)}`;
  return {
    outcomes: new Map(all.map(([check, outcome]) => [check, { ...outcome, output: shown(outcome.output) }])),
    texts: new Map(all.map(([check, { output }]) => [check, output])),
    steps: [],
    failedSteps: [],
    missing: [],
    prepared: [],
    repeats: [],
    changed: new Map(),
    hasStoppedBackground: false,
  };
}

function changeNotices(run: CommitRun): string[] {
  return [...run.changed].map(
    ([{ name }, paths]) =>
      `The check \`${name}\` has changed ${pathList(paths)}. These changes were undone, and are not in the commit.`,
  );
}

function failedNames({ inFiles, inOutput }: Outcome): string[] {
  return (inFiles ?? inOutput)?.failures.map(({ name }) => name) ?? [];
}

function flakyNote({ name }: Check, tests: readonly string[], hasOverlapped: boolean): string {
  const finding = hasOverlapped
    ? 'has failed beside another run, and not alone. It is flaky, or its runs share something'
    : 'is flaky: it has failed once, and not when it was repeated';
  return `\`${name}\` ${finding}${tests.length > 0 ? ` (${pathList(tests)})` : ''}.`;
}
