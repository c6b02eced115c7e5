type Files = Readonly<Record<string, string>>;

/** A tiny project with a bug. The folder of each ecosystem and runner exports its own from `sample.ts`, for the conformance suite. */
export interface Sample {
  /** The project, with one test that passes. A file that begins with `#!` is executable. */
  readonly base: Files;
  /** Adds one test that shows the bug. */
  readonly test: Files;
  readonly fix: Files;
  /** The name of the new test in its file. */
  readonly testName: string;
  /** The command that runs the tests, as WHOOSH detects it or as the `.whoosh.yaml` in `base` declares it. */
  readonly check: string;
  /** The tests are plain programs, so only the exit code shows their result. */
  readonly hasNoRunner?: boolean;
}
