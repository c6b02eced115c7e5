import { type Patterns } from './patterns.ts';

export interface Language {
  readonly name: string;
  /** The endings of source files, without the dot. */
  readonly endings: readonly string[];
  /** The stem of a file that is imported by the name of its folder, such as `index`. */
  readonly indexFile?: string;
  /** The paths of tests that only a type check judges. */
  readonly typeTests?: Patterns;
  /** The commands of linters, formatters, type checks and compilers, as whole words. A name that contains "lint" needs no entry. */
  readonly staticTools?: Patterns;
  readonly messages?: Messages;
}

/** What the compilers, runtimes and linters of a language print. `^` and `$` match at each line. */
export interface Messages {
  /** Code does not compile, or an import fails. */
  readonly cannotLoad?: Patterns;
  /** Running code uses a name that does not exist. The group is the name. */
  readonly missingName?: Patterns;
  /** An import asks a module for a name that it lacks. The group is the name. */
  readonly missingExport?: Patterns;
  /** A module, package or program is missing, which can be the project's own. The group is its name. */
  readonly missingDependency?: Patterns;
  /** A file or module is missing, and the same line names it. */
  readonly missingFile?: Patterns;
  /** Something is not installed. The match includes its name, because two runs are compared by the match. */
  readonly notInstalled?: Patterns;
  /** A variable or setting is missing. */
  readonly missingSetting?: Patterns;
  /** A server cannot be reached, in other words than those of the operating system. */
  readonly unreachable?: Patterns;
  readonly outOfMemory?: Patterns;
  readonly failedAssertion?: Patterns;
  /** A linter, formatter or type check has objected. */
  readonly staticFinding?: Patterns;
  /** A line is one finding of such a tool, in another form than the usual `file:1:2: text`. */
  readonly findingLine?: Patterns;
  /** A line reports an error, in another form than the usual `error: text` or `SomeError: text`. */
  readonly errorLine?: Patterns;
}
