/** Runs the checks on the commit of a change, and on its base when one fails. */
import { type work } from '@whoosh/contracts';
import { type Check } from '@whoosh/repository-rules';
import { pathList } from '../domain/path-list.ts';
import { BaseResults } from './base-results.ts';
import { type Outcome } from './domain/outcome.ts';
import {
  blockedResults,
  brokenSteps,
  describeStepWithOutput,
  findBlockingStep,
} from './domain/preparation.ts';
import { neededFor } from './domain/static-checks.ts';
import {
  failedResult,
  ignoredFailureNotices,
  passedResult,
  needsBase,
  linterResult,
} from './domain/verdict.ts';
import { runChecks } from './run-checks.ts';
import {
  type BaseRun,
  type Beside,
  type Change,
  type CheckRun,
  type Checks,
  type ChecksOptions,
  type CommitRun,
  type RunRequest,
} from './types.ts';

export function createChecks(options: ChecksOptions): Checks {
  return new RepositoryChecks(options);
}

class RepositoryChecks implements Checks {
  readonly #options: ChecksOptions;
  readonly #stored: BaseResults;
  /** The last run on a base commit. It also has what is not stored, so that each turn of a round need not repeat it. */
  #last: { readonly commit: string; readonly checks: readonly Check[]; readonly run: BaseRun } | undefined;

  /** Whether a server in the workspace of the agent has been in the way. Then it ends at once, and the checks run only once. */
  #hasFixedPort = false;

  constructor(options: ChecksOptions) {
    this.#options = options;
    this.#stored = new BaseResults(options);
  }

  async run({ order, ...commits }: Change, beside: Beside): Promise<CheckRun> {
    const { checks } = this.#options.plan;
    if (checks.length === 0 && order === undefined)
      return { results: [], notices: [], hasStoppedBackground: false };
    if (this.#hasFixedPort) await beside.stopBackground();
    let head = await runChecks(this.#options, { commit: commits.head, checks, order }, beside);
    const failing = [...head.outcomes].flatMap(([check, outcome]) => (needsBase(outcome) ? [check] : []));
    const base =
      commits.base === commits.head || (failing.length === 0 && head.failedSteps.length === 0)
        ? head
        : await this.onBase(commits.base, failing, beside);
    this.#hasFixedPort ||= head.hasStoppedBackground || base.hasStoppedBackground;
    const broken = brokenSteps(head.failedSteps, base.steps);
    const isBroken = (name: string): boolean => broken.some((result) => result.name === name);
    const blocking = findBlockingStep(head.failedSteps);
    const resultOf = (check: Check, outcome: Outcome): work.CheckResult => {
      const before = base.outcomes.get(check);
      if (outcome.exitCode === 0) return passedResult(check, outcome, before);
      const result = failedResult(check.name, outcome, head.missing, {
        outcome: before,
        missing: base.missing,
      });
      return check.isLinter ? linterResult(result, outcome, before) : result;
    };
    const isBlamed = (check: Check, outcome: Outcome) =>
      Boolean(outcome.exitCode) && resultOf(check, outcome).status === 'failed';
    if (broken.length === 0) head = await this.#repeatFailures(commits.head, head, isBlamed, beside);
    const results = [...head.outcomes].map(([check, outcome]) => {
      const [result, flaky] = [resultOf(check, outcome), head.flaky?.get(check)];
      return flaky
        ? { ...result, note: [flakyNote(check, flaky), result.note].filter(Boolean).join(' ') }
        : result;
    });
    const unrun = results.filter(
      ({ name, status }) =>
        status === 'could_not_run' && checks.some((check) => check.name === name && check.isLinter),
    );
    const guessed = blocking
      ? []
      : head.failedSteps.filter(({ name, isGuessed }) => isGuessed && !isBroken(name));
    return {
      results: [
        ...broken,
        ...(blocking
          ? blockedResults(checks, blocking, isBroken(blocking.name))
          : results.filter((result) => !unrun.includes(result))),
      ],
      notices: [
        ...guessed.map(
          (step) =>
            `The checks ran without a step that also fails on the base commit. ${describeStepWithOutput(step)}`,
        ),
        ...[...head.outcomes].flatMap(([check, outcome]) => ignoredFailureNotices(check, outcome)),
        ...unrun.map(
          ({ name }) => `Not checked: \`${name}\` also fails on the base commit, or cannot run here.`,
        ),
        ...changeNotices(head),
      ],
      namedSteps: guessed.map(({ name }) => name),
      hasStoppedBackground: this.#hasFixedPort,
      head,
    };
  }

  /** A check can fail by chance, so it runs again in a fresh checkout before the change gets the blame. */
  async #repeatFailures(
    commit: string,
    first: CommitRun,
    isBlamed: (check: Check, outcome: Outcome) => boolean,
    beside: Beside,
  ): Promise<CommitRun> {
    const blamed = [...first.outcomes].filter(([check, outcome]) => isBlamed(check, outcome));
    if (blamed.length === 0) return first;
    const checks = neededFor(
      this.#options.plan.checks,
      blamed.map(([check]) => check),
    );
    const second = await this.runOn({ commit, checks, label: 'again, to rule out chance' }, beside);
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

  runOn(request: RunRequest, beside: Beside): Promise<CommitRun> {
    return runChecks(this.#options, request, beside);
  }

  /** With no failing check, only the preparation is of interest. */
  async onBase(commit: string, failing: readonly Check[], beside: Beside): Promise<BaseRun> {
    const { plan, signal, log } = this.#options;
    const checks = neededFor(plan.checks, failing);
    if (this.#last?.commit === commit && checks.every((check) => this.#last?.checks.includes(check)))
      return { ...this.#last.run, hasStoppedBackground: false };
    const stored = await this.#findStored(commit, failing.length > 0 ? failing : plan.checks.slice(0, 1));
    if (stored !== undefined) return { outcomes: stored, missing: [], hasStoppedBackground: false };
    const background = await beside.countBackground();
    try {
      const run = await runChecks(
        this.#options,
        { commit, checks, label: 'without the change and its tests' },
        beside,
      );
      this.#last = { commit, checks, run };
      if (run.missing.length === 0)
        for (const [check, outcome] of run.outcomes) await this.#stored.store(commit, check, outcome);
      return run;
    } catch (error) {
      signal.throwIfAborted();
      log.warn({ err: error, commit }, 'base commit not checked');
      const hasStoppedBackground = (await beside.countBackground()) < background;
      return {
        steps: [],
        outcomes: new Map(),
        missing: ['It could not be checked out.'],
        hasStoppedBackground,
      };
    }
  }

  /** Returns undefined unless all are stored. */
  async #findStored(commit: string, checks: readonly Check[]): Promise<Map<Check, Outcome> | undefined> {
    const outcomes = new Map<Check, Outcome>();
    for (const check of checks) {
      const outcome = await this.#stored.find(commit, check);
      if (outcome === undefined) return undefined;
      outcomes.set(check, outcome);
    }
    // Without a check, nothing stored shows that the preparation has passed.
    return outcomes.size === 0 ? undefined : outcomes;
  }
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

function flakyNote({ name }: Check, tests: readonly string[]): string {
  return `\`${name}\` is flaky: it has failed once, and not when it was repeated${tests.length > 0 ? ` (${pathList(tests)})` : ''}.`;
}
