import { type ToolNeed } from './tool-needs.ts';

/** What one package manager or build tool needs in one folder. Commands and paths are relative to this folder. */
export interface Project {
  /** A file ending of its language, such as `.py`. A project without one covers everything below its folder. */
  readonly extension?: string;
  /** Glob patterns of the projects below the folder that its checks include. `!` excludes. */
  readonly members?: readonly string[];
  /**
   * Returns undefined unless a folder below belongs to its workspace. Otherwise returns the checks for the tests there that `checks` do not run.
   * Without this function, `members` are the workspace.
   *
   * @param path the member's path from this folder
   */
  readonly memberChecks?: (member: Folder, path: string) => readonly ProjectCheck[] | undefined;
  /** A project below the folder that is no member needs this command before each of its own. */
  readonly leaveWorkspace?: string;
  /** The file that shows the project. */
  readonly evidence: string;
  readonly tools: readonly ToolNeed[];
  /** The guessed install fetches these tools itself. An install of the repository needs them from conda-forge. */
  readonly toolsOfOwnInstall?: readonly ToolNeed[];
  /** Fetches only dependencies, because its result is copied into checkouts with other sources. */
  readonly install?: { readonly steps: readonly string[]; readonly key: readonly string[] } | undefined;
  /** The files behind the steps that do not come from the evidence, by command and from the root of the repository. */
  readonly stepFiles?: Readonly<Record<string, string>>;
  /** The rest of the installation, which depends on the sources. */
  readonly setup?: readonly string[];
  /** Matches a `setup` of the repository that installs or configures this project itself. */
  readonly ownSetup?: RegExp;
  readonly checks: readonly ProjectCheck[];
  /** The lint and type commands in its manifest that its checks do not include. */
  readonly linters?: readonly Linter[];
  /**
   * Returns the line that runs a plain lint or type command here. Null when the checks include it already, and undefined when its program may be
   * missing.
   *
   * @param isInstalled whether the guessed install runs
   */
  readonly lintLine?: (command: string, isInstalled: boolean) => string | null | undefined;
  readonly env?: Readonly<Record<string, string>>;
  readonly path?: readonly string[];
}

export interface ProjectCheck {
  readonly name: string;
  readonly run: string;
  readonly reports?: readonly string[];
  readonly isLinter?: boolean;
  /** Patterns from the root. The default is those of the project. */
  readonly paths?: readonly string[];
  /** The file that names the command, from the root of the repository. The default is the project's evidence. */
  readonly file?: string;
}

/** The files below one folder of a repository. A file that is missing or cannot be parsed reads like an empty one. */
export interface Folder {
  /** The name is empty for the root. */
  readonly name: string;
  readonly paths: readonly string[];
  /** Returns the path from the root of the repository. */
  pathOf(path: string): string;
  /** Returns the first of these files that exists. */
  find(...paths: readonly string[]): string | undefined;
  has(...paths: readonly string[]): boolean;
  text(path: string): string;
  json(path: string): unknown;
  yaml(path: string): unknown;
  toml(path: string): unknown;
}

/** A lint or type command that a file of the repository names. */
export interface Linter {
  readonly command: string;
  readonly file: string;
  /** The folder in which it runs. Empty for the root. */
  readonly folder: string;
  /** False when it needs something of its surroundings, or when its failure does not count there. */
  readonly standsAlone: boolean;
  /** Matches the commands that start this one, such as `make lint`. */
  readonly startedBy?: RegExp;
}

/** Tells lint and type commands from others. A script of one ecosystem can start the linter of another, so a recogniser gets the rules of all. */
export interface LintRules {
  /** Returns `eslint .` for `CI=1 npx eslint .`. */
  withoutLauncher(command: string): string;
  /** Whether the command starts a well-known linter, type checker or formatter that only checks. */
  startsLinter(command: string): boolean;
  changesFiles(command: string): boolean;
  /** Unlike `startsLinter`, this also knows scripts and targets by their names. */
  isLintCommand(command: string): boolean;
  /** Whether a script or target has a name such as `lint` or `check-types`. */
  isLintName(name: string): boolean;
  /** A script with a name such as `lint:fix` or `watch` changes files or never ends, so it is no check. */
  isNoCheck(name: string): boolean;
  /** Only a plain command, without variables, pipes and redirections, may become a check. */
  isPlain(command: string): boolean;
}
