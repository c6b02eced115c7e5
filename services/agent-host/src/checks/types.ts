import { type acceptance, type work } from '@whoosh/contracts';
import { type AgentSession } from '@whoosh/deployed-agent';
import { type Check, type EnvironmentPlan } from '@whoosh/repository-rules';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { type Activity } from '../domain/activity.ts';
import { type CheckoutSource, type Environment, type Workspace, type Step } from '../environment/types.ts';
import { type Outcome, type Run } from './domain/outcome.ts';

export interface ChecksOptions {
  readonly plan: EnvironmentPlan;
  readonly environment: Environment;
  readonly source: CheckoutSource;
  /** For the checkouts of the checks. They are deleted after each run. */
  readonly folder: string;
  /** Reads and stores the results on base commits. A run without a task has none. */
  readonly session?: Pick<AgentSession, 'rest' | 'taskId'>;
  readonly report: (activity: Activity) => void;
  readonly signal: AbortSignal;
  readonly log: Log;
}

export type Beside = Pick<Workspace, 'countBackground' | 'stopBackground'>;

export interface CheckRun {
  readonly results: readonly work.CheckResult[];
  /** For the pull request: what a person should know beyond the results. */
  readonly notices: readonly string[];
  /** The failed steps that the notices name. */
  readonly namedSteps?: readonly string[];
  /** Whether the processes that `setup` has left in the workspace of the agent had to end. Then it needs a refresh before the next turn. */
  readonly hasStoppedBackground: boolean;
  /** The run on the commit itself. Undefined when there are neither checks nor acceptance tests. */
  readonly head?: CommitRun;
}

/** `steps` is undefined when the outcomes are stored ones. Then the preparation has passed. */
export type BaseRun = Pick<CommitRun, 'outcomes' | 'missing' | 'hasStoppedBackground'> &
  Partial<Pick<CommitRun, 'steps'>>;

export interface Change {
  readonly head: string;
  readonly base: string;
  /** Its tests run on `head` only. */
  readonly order?: acceptance.AcceptanceOrder | undefined;
}

export interface Checks {
  /**
   * Runs all checks in a fresh checkout of `head`, and compares failures with those of `base`.
   *
   * @param beside the workspace of the agent. Its `setup` can have started a server with a fixed port
   */
  run(commits: Change, beside: Beside): Promise<CheckRun>;
  /** The outcomes of these checks on a base commit. They run only when no earlier task or turn has stored them. */
  onBase(commit: string, checks: readonly Check[], beside: Beside): Promise<BaseRun>;
  /** Runs checks on any commit, and compares nothing. */
  runOn(request: RunRequest, beside: Beside): Promise<CommitRun>;
}

export interface RunRequest {
  readonly commit: string;
  readonly checks: readonly Check[];
  /** The acceptance tests run after the checks. */
  readonly order?: acceptance.AcceptanceOrder | undefined;
  /** Runs the last check several times, and only with these tests if its runner can choose them. */
  readonly repeat?: { readonly times: number; readonly only: readonly string[] | undefined };
  /** For the titles in the transcript. */
  readonly label?: string;
}

export interface CommitRun {
  readonly steps: readonly Step[];
  readonly failedSteps: readonly Step[];
  /** Sentences about what is missing in its checkout and environment. */
  readonly missing: readonly string[];
  /** Empty when a failed step has ended the preparation. */
  readonly outcomes: ReadonlyMap<Check, Outcome>;
  /** The whole output of each check, and the failures in its report files. */
  readonly texts: ReadonlyMap<Check, string>;
  /** The tracked files that the preparation has changed. */
  readonly prepared: readonly string[];
  /** The runs of a repeated check. */
  readonly repeats: readonly Run[];
  /** The checks that have failed once and then not again, with the tests that have failed. */
  readonly flaky?: ReadonlyMap<Check, readonly string[]>;
  /** The tracked files that a check has changed. */
  readonly changed: ReadonlyMap<Check, readonly string[]>;
  readonly hasStoppedBackground: boolean;
  /** Undefined without a task. */
  readonly acceptance?: readonly acceptance.CriterionResult[] | undefined;
}
