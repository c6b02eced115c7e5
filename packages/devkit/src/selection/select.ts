/** The one selection of `make test-changed` and CI: which changed files can affect a test, or a part of CI? */
import { type FileGraph, isDocument, isTestFile } from './file-graph.ts';
import { isCode } from './mentions.ts';
import { UNKNOWN } from './path-evaluator.ts';

/** These install, configure or start every test. */
const RUNS_ALL_TESTS =
  /^(?:package(?:-lock)?\.json|tsconfig.*\.json|vitest\.config\.ts|Makefile|\.npmrc|\.ci\/part|packages\/devkit\/(?:bootstrap\.mjs|with-packages\.sh|src\/(?:check\.ts|checks\/.*(?<!\.test)\.ts)))$/;
/** Only the checks and the tidy tests, which always run, read these. */
const ONLY_CHECKED =
  /^(?:test\/tidy\/|test\/releases\/surface\/(?:releases\/|surface\.test\.ts$)|\.ci\/|\.gitea\/|\.ox\w+\.json$|\.whoosh\.yaml$)|(?:^|\/)turbo\.json$/;

export class Selection {
  readonly #graph: FileGraph;
  readonly #changed: readonly string[];
  /** The changed files that can affect every test, also because nothing shows who uses them. */
  readonly forAll: readonly string[];

  /** @param starts all tests, and all else that people and CI start */
  constructor(graph: FileGraph, starts: readonly string[], changed: readonly string[]) {
    const used = graph.reach(starts);
    // A test that imports or starts deleted code still names it.
    const isUnexplained = (file: string): boolean =>
      !used.has(file) &&
      !isDocument(file) &&
      !ONLY_CHECKED.test(file) &&
      (graph.exists(file) || !isCode(file));
    this.#graph = graph;
    this.#changed = changed;
    this.forAll = changed.filter((file) => RUNS_ALL_TESTS.test(file) || isUnexplained(file));
  }

  /** Returns the changed files that can affect a run of these files. */
  causes(files: readonly string[]): string[] {
    const needed = this.#graph.reach(files);
    const mayBeRead = (file: string): boolean =>
      needed.has(UNKNOWN) && !isDocument(file) && !isTestFile(file) && !ONLY_CHECKED.test(file);
    return this.#changed.filter((file) => needed.has(file) || mayBeRead(file) || this.forAll.includes(file));
  }
}
