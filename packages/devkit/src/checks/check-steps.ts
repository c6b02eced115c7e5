/** What `make check` and `make test` run. Every step runs even when another one has failed. */
import { type FileReport } from './test-report.ts';

export interface CheckStep {
  readonly name: string;
  readonly command: readonly [file: string, ...args: string[]];
  /** The output must match this. It proves that the check looked at files: a check of nothing does not pass. */
  readonly proof?: RegExp;
}

/**
 * tsc stores its result in a file, so that the next check only looks at changed files. Each further checker would compute the types of
 * the contracts and tables again, which doubles the processor time.
 */
const incremental = (name: string) => [
  '--checkers',
  '1',
  '--incremental',
  '--tsBuildInfoFile',
  `.whoosh/cache/${name}.tsbuildinfo`,
];

export const checkSteps: readonly CheckStep[] = [
  { name: 'types', command: ['tsc', '-p', '.', ...incremental('types')] },
  {
    name: 'types (page)',
    command: ['tsc', '-p', 'services/gateway/page', ...incremental('page-types')],
  },
  { name: 'lint', command: ['oxlint', '--type-aware', '.'], proof: /on [1-9]\d* files/ },
  { name: 'format', command: ['oxfmt', '--check', '.'], proof: /on [1-9]\d* files/ },
  { name: 'layers', command: ['turbo', 'boundaries'], proof: /Checked [1-9]\d* files/ },
  {
    name: 'imports',
    command: ['node', 'packages/devkit/src/check-imports.ts'],
    proof: /Checked [1-9]\d* imports/,
  },
];

export interface StepResult {
  readonly name: string;
  readonly passed: boolean;
  readonly seconds: number;
  /** The number of tests, or the reason for the failure. */
  readonly note: string;
  /** Test files that failed, and passed when they were repeated. */
  readonly flaky?: readonly string[];
  readonly files?: readonly FileReport[];
}

/** The closing summary: one line per step, and the verdict as the last. */
export function summaryOf(results: readonly StepResult[]): string {
  const width = Math.max(12, ...results.map(({ name }) => name.length));
  const lines = results.map(
    ({ name, passed, seconds, note }) =>
      `  ${passed ? 'ok    ' : 'FAILED'}  ${name.padEnd(width)} ${seconds.toFixed(1).padStart(6)} s  ${note}`,
  );
  const failed = results.filter(({ passed }) => !passed).map(({ name }) => name);
  const verdict = failed.length === 0 ? 'All passed.' : `Failed: ${failed.join(', ')}.`;
  const flaky = results
    .flatMap((result) => result.flaky ?? [])
    .map((file) => `  FLAKY   ${file} failed, and passed when it was repeated. Find the cause.`);
  return ['', 'Summary', ...lines.map((line) => line.trimEnd()), ...flaky, verdict].join('\n');
}

/** The tests of all steps together, in the plain form that continuous integrations read; undefined where none ran. */
export function totalOf(results: readonly StepResult[]): string | undefined {
  const sum = (word: string): number =>
    results.reduce((total, { note }) => total + Number(new RegExp(`(\\d+) ${word}`).exec(note)?.[1] ?? 0), 0);
  const [passed, failed] = [sum('passed'), sum('failed')];
  return passed + failed === 0 ? undefined : `${passed} passed, ${failed} failed`;
}
