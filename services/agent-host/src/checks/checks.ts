/** Runs the checks on the commit of a change, and on its base when one fails. */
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
import { failedResult, ignoredFailureNotices, passedResult } from './domain/verdict.ts';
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
  #last: { readonly commit: string; readonly checks: number; readonly run: BaseRun } | undefined;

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
    const head = await runChecks(this.#options, { commit: commits.head, checks, order }, beside);
    const failing = checks.filter((check) => (head.outcomes.get(check)?.exitCode ?? 0) !== 0);
    const base =
      commits.base === commits.head || (failing.length === 0 && head.failedSteps.length === 0)
        ? head
        : await this.onBase(commits.base, failing, beside);
    this.#hasFixedPort ||= head.hasStoppedBackground || base.hasStoppedBackground;
    const broken = brokenSteps(head.failedSteps, base.steps);
    const isBroken = (name: string): boolean => broken.some((result) => result.name === name);
    const blocking = findBlockingStep(head.failedSteps);
    const results = [...head.outcomes].map(([check, outcome]) =>
      outcome.exitCode === 0
        ? passedResult(check, outcome, preparedNotice(head))
        : failedResult(check.name, outcome, head.missing, {
            outcome: base.outcomes.get(check),
            missing: base.missing,
          }),
    );
    const guessed = blocking
      ? []
      : head.failedSteps.filter(({ name, isGuessed }) => isGuessed && !isBroken(name));
    return {
      results: [
        ...broken,
        ...(blocking ? blockedResults(checks, blocking, isBroken(blocking.name)) : results),
      ],
      notices: [
        ...guessed.map(
          (step) =>
            `The checks ran without a step that also fails on the base commit. ${describeStepWithOutput(step)}`,
        ),
        ...[...head.outcomes].flatMap(([check, outcome]) => ignoredFailureNotices(check, outcome)),
        ...changeNotices(head),
      ],
      namedSteps: guessed.map(({ name }) => name),
      hasStoppedBackground: this.#hasFixedPort,
      head,
    };
  }

  runOn(request: RunRequest, beside: Beside): Promise<CommitRun> {
    return runChecks(this.#options, request, beside);
  }

  /** With no failing check, only the preparation is of interest. */
  async onBase(commit: string, failing: readonly Check[], beside: Beside): Promise<BaseRun> {
    const { plan, signal, log } = this.#options;
    // A check can need what an earlier one has built.
    const checks = plan.checks.slice(0, plan.checks.findLastIndex((check) => failing.includes(check)) + 1);
    if (this.#last?.commit === commit && this.#last.checks >= checks.length)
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
      this.#last = { commit, checks: checks.length, run };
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
  const notices = [...run.changed].map(
    ([{ name }, paths]) =>
      `The check \`${name}\` has changed ${pathList(paths)}. These changes were undone, and are not in the commit.`,
  );
  return [preparedNotice(run), ...notices].filter((notice) => notice !== undefined);
}

function preparedNotice({ prepared }: CommitRun): string | undefined {
  if (prepared.length === 0) return undefined;
  return `\`install\` or \`setup\` has changed ${pathList(prepared)}. The checks ran with these changes, which are not in the commit.`;
}
