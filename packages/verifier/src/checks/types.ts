import { type acceptance } from '@whoosh/contracts';
import { type RunReason, type RunRecord } from '@whoosh/contracts/verification';
import { type Check } from '@whoosh/environment-plan';
import { type Environment, type EnvironmentOptions, type Step, type Workspace } from '@whoosh/workspace';
import { type Repository } from '@whoosh/workspace/git';
import { type Judged, type Side } from './domain/judge-runs.ts';
import { type Outcome, type Run } from './domain/outcome.ts';
import { type RunSlots } from './run-slots.ts';

/** `commit` is the id of a tree. `digest` stands for the check, the environment plan and the machine. */
export type ResultKey = Readonly<Record<'commit' | 'digest', string>>;

/** Keeps the outcomes of checks for later verifications of the same repository. */
export interface ResultStore {
  /** With this, the checks of a change always run. */
  readonly isOnlyForBases?: boolean;
  read(key: ResultKey): Promise<string | null>;
  write(key: ResultKey, result: string): Promise<unknown>;
}

export interface VerifierOptions extends EnvironmentOptions {
  readonly repository: Repository;
  /** By default, the environment is made of these options. */
  readonly environment?: Environment;
  /** Untrusted code must not have a store. */
  readonly store?: ResultStore | undefined;
  /** Without slots, all runs happen one after another. */
  readonly slots?: RunSlots | undefined;
  /** A process that `setup` has left in the author's own workspace can hold a port that the checks need. */
  readonly author?: () => Pick<Workspace, 'countBackground' | 'stopBackground'> | undefined;
  /** Whether a proof also measures which changed lines the tests run. */
  readonly hasCoverage?: boolean;
  readonly onRun?: (record: RunRecord) => void;
}

export interface CheckRun extends Judged {
  /** The checks that count for this change, and so for its proof. */
  readonly needed: readonly Check[];
  /** The run on the commit itself. Undefined when there are neither needed checks nor acceptance tests. */
  readonly head?: CommitRun;
}

/**
 * What a run may find in its checkout. Where an open checkout cannot give that, a new one is prepared.
 *
 * - `used`: all that earlier runs have left.
 * - `reset`: the files and the servers' data as the `setup` step has left them. Installed packages and the caches of compilers stay.
 * - `clean`: the same, unless the `setup` step can have prepared a server outside of its sandbox.
 * - `new`: nothing of another run.
 */
export type Start = 'used' | 'reset' | 'clean' | 'new';

export interface RunRequest {
  readonly commit: string;
  readonly checks: readonly Check[];
  /** The earlier ones of these checks run first if they can build something, and have not done so in that checkout. The default is all. */
  readonly among?: readonly Check[];
  readonly reason: RunReason;
  /** The checkout of a side stays open for its next run. */
  readonly side?: RunRecord['side'];
  /** The default is `reset`. */
  readonly start?: Start | undefined;
  /** The files that later runs of this side may want in another version. */
  readonly replaceable?: readonly string[];
  /** The acceptance tests run after the checks. */
  readonly order?: acceptance.AcceptanceOrder | undefined;
  /** The names of the tests to run. A runner that cannot choose them runs all. */
  readonly only?: readonly string[] | undefined;
  /** The checks also measure which lines of these files run. */
  readonly measured?: readonly string[] | undefined;
  /** A repeat takes no result from the cache of its runner. */
  readonly isRepeat?: boolean;
  /** When a step with one of these names fails, no check runs. */
  readonly needsSteps?: readonly string[];
  /** Lowers the time limit of each check. */
  readonly timeoutMs?: number;
  /** Runs the install also when the cache has its result. It gets no secrets then. */
  readonly skipsInstallCache?: boolean | undefined;
  /** Keeps the outcomes, so that a change on this commit need not repeat them. */
  readonly isBase?: boolean;
  /** This commit is compiled first, when that fills an empty build cache. */
  readonly base?: string | undefined;
  /** See `BuildUse`. */
  readonly installedLike?: string | undefined;
  /** The label is added to the titles in the transcript. */
  readonly label?: string;
  /** Stops this run alone. */
  readonly signal?: AbortSignal | undefined;
  readonly onOutcome?: (check: Check, outcome: Outcome) => void;
}

export interface CommitRun extends Side {
  /** How long the checks and acceptance tests have taken, without their preparation. A stored result has no duration. */
  readonly durationMs?: number;
  readonly checkMs?: ReadonlyMap<Check, number>;
  readonly steps: readonly Step[];
  readonly failedSteps: readonly Step[];
  /** Empty when a failed step has ended the preparation. */
  readonly outcomes: ReadonlyMap<Check, Run>;
  /** The tracked files that the preparation has changed. */
  readonly prepared: readonly string[];
  /** The checks that have failed once and then not again, with the tests that have failed. */
  readonly flaky?: ReadonlyMap<Check, readonly string[]>;
  /** The results are undefined without an `order`. */
  readonly acceptance?: readonly acceptance.CriterionResult[] | undefined;
}
