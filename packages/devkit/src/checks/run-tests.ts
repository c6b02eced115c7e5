import { appendFileSync } from 'node:fs';
import { mkdtempDisposable, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type StepResult, summaryOf, totalOf } from './check-steps.ts';
import { runStep, type StepOptions } from './run-step.ts';
import { describeTimes } from './slowest-files.ts';
import { filesToRepeat, judgeReport, mergeReports, type TestReport } from './test-report.ts';

export { type StepResult } from './check-steps.ts';

const REPORTER = join(import.meta.dirname, 'vitest-reporter.ts');

export interface TestOptions extends StepOptions {
  /** Parts of file names. By default, all files of the project run. */
  readonly files?: readonly string[];
  /** Another configuration than that of the repository. */
  readonly config?: string;
}

/** Runs a project of vitest, or several as in `e2e+integration`. A failed file is repeated once, alone. If it passes then, it is reported as flaky. */
export async function runTests(project: string, options: TestOptions = {}): Promise<StepResult> {
  const first = await runVitest(project, options, options.files ?? []);
  let { step, report } = first;
  const repeated = report === undefined || options.signal?.aborted ? [] : filesToRepeat(report);
  if (report !== undefined && repeated.length > 0) {
    console.log(`\nThese files failed and run once more: ${repeated.join(', ')}`);
    const second = await runVitest(project, options, ['--maxWorkers=1', ...repeated]);
    step = { ...second.step, seconds: step.seconds + second.step.seconds };
    if (second.report !== undefined) report = mergeReports(report, second.report);
  }
  const { passed, note } = judgeReport(report, { ...process.env, ...options.env }['CI'] === 'true');
  const flaky = repeated.filter(
    (file) => report?.files.find(({ path }) => path === file)?.hasFailed === false,
  );
  return {
    ...step,
    passed: step.passed && passed,
    note: passed && !step.passed ? `${note}, but vitest ${step.note}` : note,
    flaky,
    files: report?.files ?? [],
  };
}

/**
 * Prints the ten slowest files, or as many as `SLOWEST` says, and the summary. It returns the exit code. Flaky files are also added to
 * `TEST_FLAKY_FILE`, from which `.ci/run` lists those of all parts.
 */
export function reportResults(results: readonly StepResult[]): number {
  const files = results.flatMap((result) => result.files ?? []);
  const count = process.env['SLOWEST'] ? Number(process.env['SLOWEST']) : undefined;
  console.log([...describeTimes(files, count), summaryOf(results)].join('\n'));
  const total = totalOf(results);
  if (total !== undefined) console.log(total);
  const { TEST_FLAKY_FILE: list } = process.env;
  const flaky = results.flatMap((result) => result.flaky ?? []);
  if (list && flaky.length > 0) appendFileSync(list, `${flaky.join('\n')}\n`);
  return results.every(({ passed }) => passed) ? 0 : 1;
}

/** The files that `TESTS` selects. */
export function selectedFiles(): string[] {
  return (process.env['TESTS'] ?? '').split(' ').filter((file) => file !== '');
}

async function runVitest(
  project: string,
  options: TestOptions,
  args: readonly string[],
): Promise<{ readonly step: StepResult; readonly report: TestReport | undefined }> {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'whoosh-report-'));
  const file = join(folder.path, 'report.json');
  const flags = ['--reporter=default', `--reporter=${REPORTER}`];
  if (options.config !== undefined) flags.push(`--config=${options.config}`);
  const projects = project.split('+').map((name) => `--project=${name}`);
  const step = await runStep(
    { name: project, command: ['vitest', 'run', ...projects, ...flags, ...args] },
    { ...options, env: { ...options.env, TEST_REPORT_FILE: file } },
  );
  const text = await readFile(file, 'utf8').catch(() => undefined);
  return { step, report: text === undefined ? undefined : (JSON.parse(text) as TestReport) };
}
