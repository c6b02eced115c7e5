import { type PreloadHook } from './preload.ts';
import { type Reader, type TestReport } from './report.ts';

/** All that WHOOSH knows about a test runner. Patterns have no flag `g`, except for `settings.section`. */
export interface Runner {
  /** The name of its folder. */
  readonly name: string;
  /** The words that start the runner, anywhere in a shell line. A library whose tests are programs of their own has none. */
  readonly command?: RegExp;
  /** A command line with which the runner stops at the first failure. `--bail` and `--fail-fast` count for all runners. */
  readonly failFast?: RegExp;

  /** Options reach the runner only in the line of the check. */
  readonly options?: (request: RunnerRequest) => readonly RunnerOption[];
  /** Variables also reach the runner through scripts and Makefiles, so every check gets them. */
  readonly variables?: (request: RunnerRequest, present: Variables) => Variables;
  /** The texts of files that the variables name, by their names in the folder of the request. */
  readonly files?: (request: RunnerRequest) => Variables;
  /** The hook reaches a runner on Node that has no variable for its options. */
  readonly preload?: PreloadHook;
  /** Without a choice, the runner always runs all tests. `files` are the test files whose names of tests it accepts before any report. */
  readonly choice?: { readonly by: 'name' | 'class'; readonly files?: RegExp };
  /** The ending of its test files, if it builds each folder's tests even when none of them is chosen. */
  readonly hidesFiles?: string;

  /** Each reader gets the output of every check. */
  readonly readers: readonly Reader[];
  /** Whether the reports only count the tests that pass. */
  readonly namesOnlyFailures?: boolean;
  /** Globs of the report files that the runner writes by itself. */
  readonly reportFiles?: readonly string[];
  /** Removes from an output what only our options have added. Any other output stays as it is. */
  readonly shorten?: (output: string) => string;
  /** The error of a test is searched below its title. A runner that prints them the other way round swaps them here. */
  readonly putTitlesFirst?: (output: string) => string;
  /** Whether code under test has ended the runner with the exit code 0, and no report shows that. */
  readonly hasExitedEarly?: (run: PrintedRun) => boolean;
  /** Returns how many of the passed tests of a report are no tests. */
  readonly countNonTests?: (report: NamedTests) => number;

  readonly names?: TestNames;
  readonly messages?: Partial<Readonly<Record<RunnerMessage, RegExp>>>;
  readonly settings?: RunnerSettings;
}

export type Variables = Readonly<Record<string, string>>;

export interface RunnerRequest {
  /** The folder for reports, outside of the checkout. Its `*.xml` and `*.json` files are read afterwards. */
  readonly folder: string;
  /** The tests to run, such as `math › adds`. An empty list means all. */
  readonly only: readonly string[];
  /** The same tests without their files and suites, such as `adds`. */
  readonly titles: readonly string[];
  /** The test files that have these titles. An empty list means that any file can. */
  readonly files: readonly string[];
  /** The absolute paths of the test files in all other folders, for a runner with `hidesFiles`. */
  readonly hidden: readonly string[];
  /** A repeat must not come from the runner's cache. */
  readonly isRepeat: boolean;
}

export interface RunnerOption {
  /** The beginning of a command whose program has its plain name: `env CI=1 ../gradlew test` is matched as `gradlew test`. */
  readonly command: RegExp;
  /** A command that matches this pattern stays as it is. */
  readonly unless?: RegExp;
  /** These words follow those that `command` matches. */
  readonly first?: string | false;
  /** These words end the command. */
  readonly last?: string | false | undefined;
}

export interface PrintedRun {
  readonly command: string;
  readonly lines: readonly string[];
  readonly reports: readonly TestReport[];
}

export interface NamedTests {
  readonly names?: readonly string[] | undefined;
  readonly failures: readonly { readonly name: string }[];
}

export interface TestNames {
  /** What a report puts before the test's own name, beyond suites and classes. */
  readonly prefix?: RegExp;
  /** Whether the runner has made this reported name of a title that it no longer contains. */
  readonly isMadeOf?: (reported: string, title: string) => boolean;
  /** The runner reports a test together with its subtests, whose names follow this separator. */
  readonly subtestSeparator?: string;
  /** The names under which a plugin reports a linter as a test. */
  readonly linter?: RegExp;
}

/** The messages of compilers and runtimes belong to their language. */
export type RunnerMessage =
  /** A test file does not load, for any reason. */
  | 'unloadedFile'
  /** The code that prepares a test has failed. */
  | 'failedFixture'
  /** The runner compiles each test before it runs it, so a type error beside this message is no finding of a type check. */
  | 'compilesTests'
  /** A test of types has failed. */
  | 'failedTypeTest'
  | 'timeout'
  /** A plugin or program is not installed. Two runs are compared by the match. */
  | 'notInstalled'
  /** The first group names something that a dependency would provide. */
  | 'missingDependency'
  /** The line has the title of a test, which can have the words of an error. */
  | 'testTitle'
  /** The line reports an error. */
  | 'errorLine'
  /** The line looks like an error, and only names a failed test. */
  | 'failureHeading'
  /** The line has the error of a test, where no report file has it. */
  | 'testError'
  /** The line names a file only because it is built or has passed. */
  | 'progressLine'
  /** A server for the tests cannot be started or reached. */
  | 'unreachable'
  | 'skippedTest';

export interface RunnerSettings {
  /** The names of files that configure the runner and nothing else. */
  readonly files?: RegExp;
  /** The names of files with code that the runner loads before the tests. */
  readonly setupFiles?: RegExp;
  /** The runner's key in `package.json`. */
  readonly manifestKey?: string;
  /** The runner's sections in files that it shares with other tools. */
  readonly section?: { readonly files: readonly string[]; readonly pattern: RegExp };
  /** A line of a build file with which failed tests no longer fail the command. */
  readonly ignoresFailures?: RegExp;
  /** The code with which a program finds out that it runs under this runner. */
  readonly detection?: RegExp;
}
