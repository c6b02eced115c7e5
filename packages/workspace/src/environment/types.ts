import { type EnvironmentPlan } from '@whoosh/environment-plan';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { type Cache } from '../cache/cache.ts';
import { type Isolation } from '../isolation/isolation.ts';

/** What the verifier does at this moment. While it prepares a checkout, the state is `planning`. */
export interface Progress {
  readonly state: 'planning' | 'executing';
  readonly step: 'installing' | 'checks' | 'proof';
  /** The name of the check that runs. */
  readonly check?: string;
  readonly notes: string;
}

/** A command with the end of its output. An entry replaces the earlier one with its id. A stopped command has no status. */
export interface CommandEntry {
  readonly kind: 'check';
  readonly id: string;
  readonly title: string;
  readonly status?: 'running' | 'done' | 'failed';
  readonly text: string;
}

export interface CommandResult {
  /** Null when the command was stopped at its time limit. */
  readonly exitCode: number | null;
  /** The end of its output. */
  readonly output: string;
  /** For reading the results of single tests. A very long one has lost its middle. */
  readonly wholeOutput: string;
  /** Whether `wholeOutput` has lost its middle. */
  readonly isCut?: boolean;
  /** After a failure: the answers of the proxy to the connections that it has refused meanwhile. */
  readonly refusals?: readonly string[];
  /** Whether it has failed, and a service of the workspace has ended. */
  readonly hasLostServer?: boolean;
}

/** Dispose kills all its processes. */
export interface RunningCommand extends AsyncDisposable {
  /** Returns the exit code of the shell, or null at the time limit. */
  wait(timeoutMs: number): Promise<number | null>;
  countProcesses(): Promise<number>;
  readOutput(): Promise<Omit<CommandResult, 'exitCode'>>;
}

/** What preparing a checkout has done. */
export interface Step {
  /** `tools`, `install`, `service NAME` or `setup`. */
  readonly name: string;
  readonly run: string;
  readonly status: 'passed' | 'cached' | 'failed';
  readonly isGuessed: boolean;
  /** See `Tool.isOptional`. */
  readonly isOptional?: boolean;
  readonly exitCode: number | null;
  /** The end of its output, or what is missing. */
  readonly output: string;
}

export interface RunOptions {
  readonly input?: string;
  /** This label replaces that of the workspace. */
  readonly label?: string | undefined;
  /** These variables replace those of the workspace. */
  readonly variables?: Readonly<Record<string, string>>;
  /** This limit can only lower the limit of the environment. */
  readonly timeoutMs?: number;
}

/** A checkout with its tools, dependencies and services. Dispose ends all of its processes. */
export interface Workspace extends AsyncDisposable {
  readonly checkout: string;
  readonly isolation: Isolation;
  /** The whole environment of its commands. */
  readonly variables: Readonly<Record<string, string>>;
  /** Folders outside of the checkout and the home folder that its commands read, such as those of the tools. */
  readonly readableFolders: readonly string[];
  /** The steps of the last preparation. A failed step ends it, unless the step was guessed. */
  readonly steps: readonly Step[];
  /** Runs a shell line in the checkout, shows it in the transcript, and ends what it has started. */
  run(name: string, line: string, options?: RunOptions): Promise<CommandResult>;
  /** Starts a server in the checkout. */
  start(line: string, variables: Readonly<Record<string, string>>): RunningCommand;
  /** After the files have changed: installs when the key has changed, and runs `setup` again. */
  refresh(): Promise<void>;
  /** Fills the build caches, if `BuildUse` allows it. Returns whether it has: that removes files, so no command may follow. */
  saveBuilds(): Promise<boolean>;
  /** Whether one of its build caches is empty or has expired. */
  readonly lacksBuilds: boolean;
  /** Whether `stopBackground` was called since the last preparation, so that further work needs a refresh. */
  readonly hasLostBackground?: boolean;
  /** The number of processes that `setup` has left running. */
  countBackground(): Promise<number>;
  stopBackground(): Promise<void>;
  /**
   * Saves the data of all services. The returned function restores it, any number of times, and returns false when that fails. Both restart
   * the servers. Returns undefined when a service cannot be restored exactly, and rejects when one does not start again.
   */
  saveData(): Promise<(() => Promise<boolean>) | undefined>;
  /** Where workspaces share a port such as 5432, new connections reach the servers of this one again. Its sandbox takes its turn. */
  resume(): void;
}

/** An ordinary clone at one commit. */
export interface CheckoutSource {
  /** Replaces the folder. Returns what is missing in the checkout, such as a submodule, as sentences. */
  checkOut(folder: string, commit: string): Promise<readonly string[]>;
  /** Gives the tracked files their contents in this commit, and returns the paths that have differed. */
  restore(folder: string, commit: string): Promise<readonly string[]>;
}

/** How an install on the default branch has ended. */
export type TrustedInstall =
  /** The notices name files that were left out, because they contain a secret. */
  | { readonly state: 'cached'; readonly notices?: readonly string[] }
  /** The reason has no secret. */
  | { readonly state: 'failed'; readonly exitCode: number | null; readonly output: string }
  /** This installation cannot run one now. */
  | { readonly state: 'unavailable'; readonly reason: string };

/** Installs that run in a process or container of their own, with the secrets of the repository. */
export interface TrustedInstalls {
  /**
   * Starts one for this key unless its result exists, and waits for it. With a shared cache folder, the result is there afterwards. Otherwise it
   * is written to `archive`.
   */
  request(key: string, archive: string | undefined): Promise<TrustedInstall>;
}

/** What a person gives to the install of the default branch on their own machine. */
export interface Logins {
  readonly variables: Readonly<Record<string, string>>;
  /** Files for its home folder, with the passwords and tokens that they contain. */
  readonly files: readonly {
    readonly path: string;
    readonly text: string;
    readonly secrets: readonly string[];
  }[];
}

export interface EnvironmentOptions {
  readonly plan: EnvironmentPlan;
  /** Names the entries of this repository in the cache. */
  readonly repositoryKey: string;
  /** The files that may write the cache. Undefined when its rules are invalid. A private cache can have others, which `label` names. */
  readonly defaultBranch:
    | { readonly commit: string; readonly plan: EnvironmentPlan; readonly label?: string }
    | undefined;
  readonly source: CheckoutSource;
  /** Without them, no install gets the secrets of the repository. */
  readonly installs?: TrustedInstalls | undefined;
  readonly logins?: Logins | undefined;
  readonly cache: Cache;
  readonly isolation: Isolation;
  /** For temporary files and checkouts. */
  readonly folder: string;
  /** Further variables for all commands. Their values can have `{home}`, `{checkout}` and `{node}`. */
  readonly variables?: Readonly<Record<string, string>>;
  /** The text of git's global configuration in a checkout. */
  readonly gitConfig: string | undefined;
  /** Marks all processes that the environment starts. */
  readonly run: string;
  /** The limit of each command. */
  readonly timeoutMs: number;
  readonly transcript: { add(entry: CommandEntry): void; newId(): string };
  readonly report: (progress: Progress) => void;
  readonly signal: AbortSignal;
  readonly log: Log;
}

export type ToolingOptions = Omit<EnvironmentOptions, 'installs' | 'defaultBranch'>;

/** Marks the checkout of one run of checks. It can get layers, and waits for a slow build that another run is storing for the first time. */
export interface BuildUse {
  /** Is called with the commit of the default branch when a slow compiler has an empty or expired cache, and nobody fills it. The checkout waits for it. */
  readonly fillBuilds?: ((commit: string) => Promise<void>) | undefined;
  /** The checkout has this commit, and runs whole checks and nothing else. On the default branch, it fills the cache. */
  readonly checkedCommit?: string | undefined;
  /** Further checkouts will have the dependencies of this commit. Where those of the default branch differ, they share one install of it. */
  readonly installedLike?: string | undefined;
  /** The caches that earlier checkouts of this commit have lacked. A repeat must not differ from its first run, so it lacks them too. */
  readonly lacked?: Set<string> | undefined;
}

export interface WorkspaceRequest {
  readonly checkout: string;
  readonly home: string;
  /** The label is added to the titles in the transcript. */
  readonly label?: string | undefined;
  /** Whether a stopped process has prepared these folders before. */
  readonly isResumed?: boolean;
  readonly skipsInstallCache?: boolean | undefined;
  readonly builds?: BuildUse;
  /** Is called between the install and the services. */
  readonly beforeSetup?: (workspace: Workspace) => Promise<void>;
  /** Ends the commands of this workspace alone. */
  readonly signal?: AbortSignal;
}

export interface Environment extends AsyncDisposable {
  /** Prepares an existing checkout: tools, install, services and setup. A failure is in the steps of the result. */
  open(request: WorkspaceRequest): Promise<Workspace>;
}
