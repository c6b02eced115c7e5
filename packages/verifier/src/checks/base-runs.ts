import { type Check } from '@whoosh/repository-rules';
import { isStaticCheck, neededFor } from './domain/static-checks.ts';
import { type EarlyRuns, type GetSlot, hasPassed } from './early-runs.ts';
import { runChecks } from './run-checks.ts';
import { type StoredResults } from './stored-results.ts';
import { type BaseRun, type BackgroundProcesses, type ChecksOptions, type CommitRun } from './types.ts';

const LABEL = 'without the change and its tests';

/** Gets the outcomes on a base commit: those that this verifier has seen, stored ones, or new ones. */
export class BaseRuns {
  /** The checks of the present change. No other check runs to build something for a wanted one. */
  needed: readonly Check[];
  readonly #options: ChecksOptions;
  readonly #stored: StoredResults;
  readonly #early: EarlyRuns;
  /** The newest attempt at an early run. It never rejects. */
  #attempt:
    | { readonly commit: string; readonly stop: AbortController; readonly ended: Promise<void> }
    | undefined;
  /** The newest run also has what is not stored, so that a second verification need not repeat it. */
  #last: { readonly commit: string; readonly checks: readonly Check[]; readonly run: BaseRun } | undefined;

  constructor(options: ChecksOptions, stored: StoredResults, early: EarlyRuns) {
    this.needed = options.plan.checks;
    this.#options = options;
    this.#stored = stored;
    this.#early = early;
  }

  /** Starts an early run, unless it would add nothing. */
  start(
    commit: string,
    checks: readonly Check[],
    among: readonly Check[] = this.needed,
    getSlot: GetSlot = (slots) => slots.take(`base ${commit}`),
  ): void {
    if (!this.#early.isAllowed || this.#attempt?.commit === commit || checks.length === 0) return;
    const stop = new AbortController();
    const ended = this.stop().then(() =>
      this.#runEarly(commit, checks, among, { stop: stop.signal, getSlot }),
    );
    this.#attempt = { commit, stop, ended };
  }

  /** Runs the tests while the run on the head waits. Only the base fills the build caches, so in the other order both would compile everything. */
  async runFirst(commit: string): Promise<void> {
    if (this.#attempt?.commit === commit) await this.settled();
    this.start(
      commit,
      this.needed.filter((check) => !isStaticCheck(check)),
      this.needed,
      (slots) => slots.borrow(),
    );
    await this.settled();
  }

  /**
   * With no failing check, only the preparation is of interest.
   */
  async get(
    commit: string,
    failing: readonly Check[],
    background: BackgroundProcesses,
    endOtherRuns: () => Promise<void>,
  ): Promise<BaseRun> {
    await (this.#attempt?.commit === commit ? this.settled() : this.stop());
    const known = await this.#find(commit, failing);
    return known ? { ...known, isReused: true } : await this.run(commit, failing, background, endOtherRuns);
  }

  /** As `get`, but no earlier outcome counts. */
  async run(
    commit: string,
    failing: readonly Check[],
    background: BackgroundProcesses,
    endOtherRuns: () => Promise<void>,
  ): Promise<BaseRun> {
    const { signal, log } = this.#options;
    await endOtherRuns();
    const checks = this.#withBuilds(failing, this.needed);
    const processes = await background.countBackground();
    try {
      const run = await runChecks(this.#options, { commit, checks, label: LABEL }, background);
      await this.#keep(commit, checks, run);
      return run;
    } catch (error) {
      signal.throwIfAborted();
      log.warn({ err: error, commit }, 'base commit not checked');
      const hasStoppedBackground = (await background.countBackground()) < processes;
      return {
        steps: [],
        outcomes: new Map(),
        missing: ['It could not be checked out.'],
        hasStoppedBackground,
      };
    }
  }

  /** Returns when no early run is left. */
  async settled(): Promise<void> {
    await this.#attempt?.ended;
  }

  async stop(): Promise<void> {
    const attempt = this.#attempt;
    attempt?.stop.abort();
    await attempt?.ended;
  }

  /** An early run counts only if it passes. Other work can cause a failure, and that would excuse the same failure with the change. */
  async #runEarly(
    commit: string,
    wanted: readonly Check[],
    among: readonly Check[],
    { stop, getSlot }: { readonly stop: AbortSignal; readonly getSlot: GetSlot },
  ): Promise<void> {
    // After the merge of a checked change, the outcomes are known, but only a run on the default branch fills the build caches.
    if (!this.#options.environment.lacksBuilds?.(commit) && (await this.#find(commit, wanted)) !== undefined)
      return;
    const checks = this.#withBuilds(wanted, among);
    const run = await this.#early.run({ commit, checks, label: LABEL }, stop, getSlot);
    // A slot can be free later.
    if (run === undefined && this.#attempt?.stop.signal === stop) this.#attempt = undefined;
    if (run && hasPassed(run) && !this.#early.hasPortConflict(run)) await this.#keep(commit, checks, run);
  }

  #withBuilds(wanted: readonly Check[], among: readonly Check[]): Check[] {
    return neededFor(
      this.#options.plan.checks.filter((check) => among.includes(check) || wanted.includes(check)),
      wanted,
    );
  }

  async #find(commit: string, failing: readonly Check[]): Promise<BaseRun | undefined> {
    const last = this.#last;
    if (last?.commit === commit && failing.every((check) => last.checks.includes(check)))
      return { ...last.run, hasStoppedBackground: false };
    const checks = failing.length > 0 ? failing : this.needed.slice(0, 1);
    const outcomes = await this.#stored.find(commit, checks);
    if (outcomes === undefined) return undefined;
    // What this verifier has seen is newer than what is stored.
    for (const [check, outcome] of last?.commit === commit ? last.run.outcomes : [])
      outcomes.set(check, outcome);
    const run = { outcomes, missing: [], hasStoppedBackground: false };
    if (last?.commit !== commit) this.#last = { commit, checks, run };
    return run;
  }

  async #keep(commit: string, checks: readonly Check[], run: CommitRun): Promise<void> {
    this.#last = { commit, checks, run };
    await this.#stored.storeBase(commit, run);
  }
}
