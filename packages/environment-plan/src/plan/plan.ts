import { type ServerSettings } from '@whoosh/ecosystems/servers';
import { type ServerEntry } from '@whoosh/repository-rules';
import { type LEFT_OUT_REASONS } from './left-out-reasons.ts';

export type LeftOutReason = keyof typeof LEFT_OUT_REASONS;

/** One statement, with all that it needs of its step. */
export interface Line {
  readonly text: string;
  readonly file: string;
  /** Undefined when it is outside of the repository, or known only at run time. */
  readonly folder: string | undefined;
  /** In a plan, these are its variables beyond the common ones. */
  readonly env: Readonly<Record<string, string>>;
  /** The earlier statements that have changed its shell, such as `cd web`. */
  readonly prelude: readonly string[];
  /** Whether a failure inside of it counts only with `set -e`. */
  readonly needsErrexit?: boolean;
  /** The wrapper in whose place it runs. */
  readonly startedBy?: string;
}

/** One command of a derived step. */
export interface StepLine extends Line {
  readonly role: 'install' | 'setup' | 'tests' | 'lint';
  /** A `script` is one that a detected command or the image of a server starts. */
  readonly origin: 'manifest' | 'script' | 'ci';
  /** Names its project or job. A failure ends only the lines of the same group. */
  readonly group: string;
}

/** A step is guessed when WHOOSH has detected it in the files, and `.whoosh.yaml` does not set it. */
export interface Command {
  /** A line for `sh -c`, in the root of the checkout. */
  readonly run: string;
  readonly isGuessed: boolean;
  /** The commands from which `run` is rendered. A step of `.whoosh.yaml` has none. */
  readonly lines?: readonly StepLine[];
}

export interface Tool {
  /** A package of conda-forge, such as `python=3.12`. */
  readonly spec: string;
  readonly isGuessed: boolean;
  /** A shell line. When it succeeds, the machine has a fitting program, and nothing is installed. */
  readonly probe?: string;
  /** With this variable, the tool is installed apart from the other tools, which may include another version of it. This variable names its folder, and `PATH` does not. */
  readonly homeVariable?: string;
  /** Only some checks need it, such as those with `nestedIn`, so the others lack nothing when it cannot be installed. */
  readonly isOptional?: boolean;
}

export interface Install extends Command {
  /** Glob patterns. The result of the command depends only on these files, so it is cached by their content. */
  readonly key: readonly string[];
}

export interface Service {
  readonly name: string;
  /** `{port}` is a free port, and `{data}` an empty folder outside of the checkout. */
  readonly run: string;
  /** `port`: it accepts connections. Otherwise a shell line that succeeds when the service is ready. */
  readonly ready: string;
  /** The entry from which WHOOSH has made `run` and `ready`. */
  readonly server?: ServerSettings & Pick<ServerEntry, 'port' | 'host' | 'alias'>;
  /** The packages of such a server. They are installed apart from the tools of the project. */
  readonly tools?: readonly string[];
}

export interface Check extends Command {
  readonly name: string;
  /** Glob patterns of the JUnit XML or TAP files that it writes, beyond the usual places. */
  readonly reports: readonly string[];
  /** Glob patterns of the LCOV, Cobertura or JaCoCo files that it writes. */
  readonly coverage?: readonly string[];
  /** True for a recognised lint or type check, or a build. It runs no test, so it proves nothing. */
  readonly isLinter?: boolean;
  /** CI runs it beside the main tests, as a build or a further entry of a matrix. Where it cannot run on the base either, it is only named. */
  readonly isExtra?: boolean;
  /** It can read what earlier checks of its job have written, such as their log or their build. */
  readonly needsEarlier?: boolean;
  /** It is the first check of a job that has a check with `needsEarlier`. */
  readonly startsJob?: boolean;
  /** Its job has servers of its own in CI, so it must not see the data that earlier checks have written. */
  readonly resetsServers?: boolean;
  /** Glob patterns from the root. A pattern with `!` excludes, and the last match counts. A change of other files does not need this check. */
  readonly paths?: readonly string[] | undefined;
  /** The folder of its project, when WHOOSH has found that beside the main projects. A check that cannot run there blocks only changes of this folder. */
  readonly nestedIn?: string;
  /** A shell line that installs its project. It runs once in a checkout, before the first check that has it. */
  readonly prepare?: string | undefined;
}

/** The part of a repository that some guessed checks cover. */
export interface CheckedProject {
  /** Empty for the root. */
  readonly folder: string;
  /** A file extension of its language, such as `.py`. A project without one covers everything below it. */
  readonly extension?: string | undefined;
  /** Glob patterns of the projects below the folder that its checks include. */
  readonly members: readonly string[];
  /** The names of its checks. */
  readonly checks: readonly string[];
}

/** One step of an environment plan as people read it, with the file that it comes from. */
export interface StepSource {
  readonly stage: 'tools' | 'install' | 'services' | 'env' | 'setup' | 'checks';
  /** Plain text, such as a command or `python=3.12`. */
  readonly text: string;
  readonly file: string;
}

/** A part of a workflow that the environment plan does not have. */
export interface LeftOut {
  /** Plain text, such as `job deploy` or `codecov/codecov-action`. */
  readonly text: string;
  readonly file: string;
  readonly reason: LeftOutReason;
  /** Set when CI checks this, and the plan does not. `tests` wait for CI, and the others are only named. */
  readonly role?: 'tests' | 'build' | 'lint' | 'variant' | undefined;
  /** The `testSignature` of its command. Another step of the plan may run the same. */
  readonly signature?: string;
  /** CI runs these tests only for changes of such files, so no other change waits for them. */
  readonly paths?: readonly string[];
  /** Whether CI runs these tests on another system than Linux. */
  readonly isOtherSystem?: boolean;
}

/** Another way to run one derived step. */
export interface Repair {
  /** It stays the same from commit to commit, as long as the step does. */
  readonly id: string;
  readonly kind:
    | 'version'
    | 'server'
    | 'install'
    | 'without_line'
    | 'bare_runner'
    | 'detected_check'
    | 'variables'
    | 'manifests_only';
  /** Plain text, such as a command or `python=3.14`. Empty when the repair only adds something. */
  readonly from: string;
  /** Empty when the repair only removes something. */
  readonly to: string;
  readonly file: string;
}

/** A step that has failed on the base, before any test has passed. */
export interface StepFailure {
  readonly stage: 'tools' | 'install' | 'services' | 'setup' | 'checks';
  /** The name of the check or service. */
  readonly name?: string | undefined;
  /** An index into the `lines` of the step. */
  readonly line?: number | undefined;
  readonly output: string;
}

/** A repair, and the failures that it can help with. */
export interface Candidate {
  readonly repair: Repair;
  readonly stages: readonly StepFailure['stage'][];
  readonly line?: Pick<StepLine, 'text' | 'folder'>;
  readonly service?: string;
  /** It helps only commands in the language with this file extension. */
  readonly extension?: string | undefined;
  /** The source of a regular expression. When it matches the output, this repair is tried early. */
  readonly sign?: string;
  readonly needsSign?: boolean;
}

export interface PlanOptions {
  /** A date such as 2027-01-31. It decides which version a name such as `lts/*` means. */
  readonly today: string;
  /** Without isolation, no step of a CI runs. */
  readonly isIsolated: boolean;
  /** The ids of the repairs to apply. Unknown ones are ignored. */
  readonly repairs?: readonly string[] | undefined;
  /** The names of the variables of the CI job in which the plan runs. That job provides the tools and servers. */
  readonly jobVariables?: readonly string[] | undefined;
}

/** How to prepare and check a checkout, in this order: tools, install, services, setup, checks. */
export interface EnvironmentPlan {
  readonly tools: readonly Tool[];
  readonly install: Install | undefined;
  readonly services: readonly Service[];
  readonly setup: Command | undefined;
  readonly checks: readonly Check[];
  /** Undefined unless the checks are guessed. Those of `.whoosh.yaml` cover the whole repository. */
  readonly projects?: readonly CheckedProject[] | undefined;
  /** Values may contain `{checkout}`, `{home}`, `{NAME.port}` and `{NAME.data}`. */
  readonly env: Readonly<Record<string, string>>;
  /** Folders for the beginning of `PATH`, relative to the checkout, such as `.venv/bin`, or beginning with `{home}/`. */
  readonly path: readonly string[];
  /** Names of the variables that only an install on the default branch gets. */
  readonly secrets: readonly string[];
  readonly image: string | undefined;
  /** For people: one line of Markdown for each thing that was recognised and is used. */
  readonly recognised: readonly string[];
  readonly sources?: readonly StepSource[];
  readonly leftOut: readonly LeftOut[];
  /** The repairs that are applied. */
  readonly repairs: readonly Repair[];
  /** The repairs that `nextRepairs` chooses from. */
  readonly candidates?: readonly Candidate[];
  /** Only a plan with steps of a CI has this. */
  readonly workflows?: { readonly files: readonly string[] };
}

/** The files of one commit. */
export interface RepositoryFiles {
  readonly paths: readonly string[];
  /** The texts of the paths that `neededFiles` has named. */
  readonly texts: ReadonlyMap<string, string>;
}
