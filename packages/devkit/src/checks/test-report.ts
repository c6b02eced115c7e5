/** Judges a run of vitest: which files to repeat, and whether the run has passed. */

export interface FileReport {
  /** From the root of the repository. */
  readonly path: string;
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
  /** Also true when only an import or a hook has failed, or when the file has left an unhandled error. */
  readonly hasFailed: boolean;
  /** With its imports and hooks. */
  readonly seconds: number;
  /** The part of them in each fixture of testkit, and in `waiting`. */
  readonly timeUse: Readonly<Record<string, { readonly seconds: number; readonly count: number }>>;
}

export interface TestReport {
  readonly files: readonly FileReport[];
  /** Unhandled errors that belong to no file, such as the crash of a worker. A repetition cannot clear them. */
  readonly otherErrors: number;
}

/** When more files fail, the cause is no chance, and a repetition would only take time. */
const REPEATED_FILES_MAX = 8;

export function filesToRepeat({ files, otherErrors }: TestReport): readonly string[] {
  const failed = files.filter(({ hasFailed }) => hasFailed).map(({ path }) => path);
  return otherErrors > 0 || failed.length > REPEATED_FILES_MAX ? [] : failed;
}

/** A repeated file counts with its second result. One that has no second result stays failed. */
export function mergeReports(first: TestReport, second: TestReport): TestReport {
  return {
    files: first.files.map((file) => second.files.find(({ path }) => path === file.path) ?? file),
    otherErrors: first.otherErrors + second.otherErrors,
  };
}

/** A run without any test fails. In CI, a skipped test fails too, because nobody reads the output of a green run. */
export function judgeReport(
  report: TestReport | undefined,
  isCi: boolean,
): { readonly passed: boolean; readonly note: string } {
  if (report === undefined) return { passed: false, note: 'no result was written' };
  const { files, otherErrors } = report;
  const sum = (key: 'passed' | 'failed' | 'skipped'): number =>
    files.reduce((total, file) => total + file[key], 0);
  const [passed, skipped] = [sum('passed'), sum('skipped')];
  const brokenFiles = files.filter((file) => file.hasFailed && file.failed === 0).length;
  const failed = sum('failed') + brokenFiles + otherErrors;
  if (passed + failed === 0) return { passed: false, note: 'no test ran' };
  const parts = [
    `${passed} passed`,
    ...(failed > 0 ? [`${failed} failed`] : []),
    ...(skipped > 0 ? [`${skipped} skipped${isCi ? ', which CI does not accept' : ''}`] : []),
  ];
  return { passed: failed === 0 && !(isCi && skipped > 0), note: parts.join(', ') };
}
