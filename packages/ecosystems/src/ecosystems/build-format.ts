/** How the proof reads the change of a build file. A file without a format is compared by its lines. */
export interface BuildFormat {
  /** The names of the files, in which `*` stands for any text without a slash. */
  readonly names: readonly string[];
  /** A command with one of the ecosystem's `taskRunners` runs the first of these files that exists. */
  readonly taskFiles?: readonly string[];
  readonly manifest?: ScriptManifest;
  /** Matches a line that names a file of the product as an entry point, in quotes. */
  readonly entryPointLine?: RegExp;
  /** Matches a line that is a shell command, with its indentation. */
  readonly commandLine?: RegExp;
  /** Matches a line that can name tests, and runs nothing. */
  readonly inertLine?: RegExp;
  /** Matches a line that says what the following lines are about. The default is `[section]`. */
  readonly sectionLine?: RegExp;
  /** The tool finds the tests by itself, so a removed line is no removed test. */
  readonly isDeclarative?: boolean;
}

/** A file with named shell lines. */
export interface ScriptManifest {
  /** Returns undefined when the file is missing or invalid. `runnerSettings` is only good for comparisons. */
  readonly read: (
    text: string | undefined,
  ) =>
    | { readonly scripts: Readonly<Record<string, string>>; readonly runnerSettings: string | undefined }
    | undefined;
  /** Returns `target` with these scripts of `source`, and with its settings of test runners. */
  readonly graft: (
    target: string | undefined,
    source: string | undefined,
    scripts: readonly string[],
  ) => string;
  readonly runsTests: (name: string, line: string) => boolean;
  /** Whether a script can run with the tests although no command names it. */
  readonly runsWithTests: (name: string) => boolean;
  /** Whether a word of a script can limit a runner to a file. */
  readonly namesTestFile: (word: string) => boolean;
}
