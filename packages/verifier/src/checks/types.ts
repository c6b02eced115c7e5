import { type acceptance, type work } from '@whoosh/contracts';
import { type Check } from '@whoosh/repository-rules';
import { type Environment, type EnvironmentOptions, type Step, type Workspace } from '@whoosh/workspace';
import { type Repository } from '@whoosh/workspace/git';
import { type Outcome, type Run } from './domain/outcome.ts';
import { type RunSlots } from './run-slots.ts';
import { type ResultStore } from './stored-results.ts';

export interface ChecksOptions extends Pick<
  EnvironmentOptions,
  'plan' | 'isolation' | 'source' | 'variables' | 'report' | 'signal' | 'log'
> {
  readonly environment: Environment;
  readonly repository: Repository;
  /** The folder for the checkouts, which are deleted after each run. */
  readonly folder: string;
  /** Untrusted code must not have a store. */
  readonly store?: ResultStore | undefined;
  /** Without slots, all runs happen one after another. */
  readonly slots?: RunSlots | undefined;
}

/** What proofs, reproductions and bisections need to run the checks of one environment plan on any commit. */
export interface Verifier {
  readonly repository: Repository;
  readonly checks: Checks;
  /** The checks of the environment plan, in their order. */
  readonly all: readonly Check[];
  readonly background: BackgroundProcesses;
  readonly skipsInstallCache?: boolean;
}

/** The processes that `setup` has left in the author's own workspace. One of them can hold a port that the checks need. */
export type BackgroundProcesses = Pick<Workspace, 'countBackground' | 'stopBackground'>;

export interface CheckRun {
  /** The checks that count for this change, and so for its proof. */
  readonly needed: readonly Check[];
  readonly results: readonly work.CheckResult[];
  /** For the pull request: what a person should know beyond the results. */
  readonly notices: readonly string[];
  /** The failed steps that the notices name. */
  readonly namedSteps?: readonly string[];
  /** Whether the processes that `setup` has left in the author's workspace had to end. Then it needs a refresh before further work. */
  readonly hasStoppedBackground: boolean;
  /** The run on the commit itself. Undefined when there are neither needed checks nor acceptance tests. */
  readonly head?: CommitRun;
}

/** `steps` is undefined when the outcomes are stored ones. Then the preparation has passed. */
export type BaseRun = Pick<CommitRun, 'outcomes' | 'missing' | 'hasStoppedBackground'> &
  Partial<Pick<CommitRun, 'steps'>> & {
    /** Whether the outcomes are those of an earlier run. */
    readonly isReused?: boolean;
  };

export interface Change {
  readonly head: string;
  readonly base: string;
  /** The acceptance tests run on `head` only. */
  readonly order?: acceptance.AcceptanceOrder | undefined;
  /** A repair needs the check that has failed, whatever files it changes. */
  readonly required?: string | undefined;
  /** Works while the checks run on `head`. They wait for its end. */
  readonly meanwhile?: ((early: Meanwhile) => Promise<void>) | undefined;
}

/** Starts runs that will probably be needed. `onBase` and `runOn` get their results. */
export interface Meanwhile {
  /** The checks that the change needs. */
  readonly needed: readonly Check[];
  /** Whether a failure of such a run can count. */
  readonly isSeparate: boolean;
  /** Aborts when the checks have ended on the head. */
  readonly signal: AbortSignal;
  startBase(commit: string, checks: readonly Check[]): void;
  /** Returns undefined at once when `signal` aborts, and when no slot is free. */
  run(request: RunRequest): Promise<CommitRun | undefined>;
}

/** Dispose ends the runs that nobody has asked for. */
export interface Checks extends AsyncDisposable {
  /**
   * Runs the checks that the change needs in a fresh checkout of `head`, and compares failures with those of `base`.
   *
   * @param background the processes of the author's workspace. Its `setup` can have started a server with a fixed port
   */
  run(commits: Change, background: BackgroundProcesses): Promise<CheckRun>;
  /** The outcomes of these checks on a base commit. They run only when none are stored. */
  onBase(commit: string, checks: readonly Check[], background: BackgroundProcesses): Promise<BaseRun>;
  /** Runs checks on any commit, and compares nothing. */
  runOn(request: RunRequest, background: BackgroundProcesses): Promise<CommitRun>;
  /** Starts these checks on a base commit while the author works, if they cannot get in its way. */
  prepareBase(commit: string, checks: readonly Check[]): void;
  /** Lets the checks run on this base first, when that fills an empty build cache. */
  fillBuildsFrom(base: string): RunRequest['fillBuilds'];
  /** Starts a run that `runOn` will probably get, if a slot is free and runs cannot disturb each other. */
  expect(request: RunRequest): void;
  /** Ends the early runs on a change, because the author goes on with it. */
  stopEarlyRuns(): Promise<void>;
}

export interface RunRequest {
  /** See `BuildUse`. */
  readonly fillBuilds?: ((commit: string) => Promise<void>) | undefined;
  readonly commit: string;
  readonly checks: readonly Check[];
  /** The acceptance tests run after the checks. */
  readonly order?: acceptance.AcceptanceOrder | undefined;
  /** The names of the tests to run. A runner that cannot choose them runs all. */
  readonly only?: readonly string[] | undefined;
  /** Runs the last check so often, and never from the cache of its runner. */
  readonly times?: number;
  /** Lowers the time limit of each check. */
  readonly timeoutMs?: number;
  /** An earlier run has shown the failure. So it also counts here when other runs could disturb this one. */
  readonly repeatsFailure?: boolean;
  /** Runs the install also when the cache has its result. It gets no secrets then. */
  readonly skipsInstallCache?: boolean;
  /** Stores the outcomes, so that a change on this commit need not repeat them. */
  readonly isBase?: boolean;
  /** The label is added to the titles in the transcript. */
  readonly label?: string;
}

export interface CommitRun {
  /** How long the checks and acceptance tests have taken, without their preparation. A stored result has no duration. */
  readonly durationMs?: number;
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
  /** The results are undefined without an `order`. */
  readonly acceptance?: readonly acceptance.CriterionResult[] | undefined;
}
