/** How one check has ended on one commit, in the form that can be compared and stored. */
import { work } from '@whoosh/contracts';
import {
  countNonTests,
  hasExitedEarly,
  hasRunnerMessage,
  mayRunTests,
  numbering,
  ownName,
  printedScripts,
  putTitlesFirst,
  readOutput,
  readReportFiles,
  shortenOutput,
  splitLines,
  startsRunner,
  stopsAtFirstFailure,
  type TestReport,
} from '@whoosh/ecosystems/runners';
import { withoutControls } from '@whoosh/stdx';
import { type CommandResult } from '@whoosh/workspace';
import * as z from 'zod';
import { type CheckLine, LAST_COMMAND_MARK } from './command-line.ts';
import { comparableDigest, findErrors } from './comparable.ts';
import { ignoresTests, makeIgnoresTests } from './ignored-tests.ts';
import { findObstacle, NOT_INSTALLED, Obstacle } from './obstacle.ts';

/** Raise this number when the same run would give another outcome, so that stored outcomes are no longer used. */
export const OUTCOME_VERSION = 13;
const ERROR_CHARACTERS_MAX = 200;
const QUOTED_FAILURES_MAX = 5;

const Tests = z.object({
  passed: z.number(),
  skipped: z.number().optional(),
  /** The tests that have passed, as far as the runner names them. */
  names: z.array(z.string()).optional(),
  /** Whether `passed` counts packages or programs, each with many tests. */
  isCoarse: z.boolean().optional(),
  /** `cause` is the digest of the error of a whole file or package. */
  failures: z.array(z.object({ name: z.string(), cause: z.string().optional() })),
  isComplete: z.boolean(),
});
export type Tests = z.infer<typeof Tests>;

/** The numbers of executable lines. A statement of several lines can have only its first one here. */
const Lines = z.object({
  run: z.array(z.int()),
  missed: z.array(z.int()),
  /** They can have run where the collector does not look, such as in a killed process. */
  unseen: z.array(z.int()).optional(),
  /** The lines of `run` with a further statement that has not run, such as the body of a function. */
  partial: z.array(z.int()).optional(),
});
export type Lines = z.infer<typeof Lines>;

export const Outcome = z.object({
  exitCode: z.int().nullable(),
  output: z.string(),
  outputDigest: z.string(),
  isCut: z.boolean(),
  /** The lines that report an error, by their digests. */
  errors: z.record(z.string(), z.string()),
  inFiles: Tests.optional(),
  inOutput: Tests.optional(),
  /** The tracked files that had to change for the check. A lock file has the digest of its changed lines. */
  rewritten: z.record(z.string(), z.string()).optional(),
  /** Which part of the check has not run. */
  gap: z.enum(['time', 'program', 'tests', 'rest', 'chain', 'ignored']).optional(),
  /** Whether the runner has found tests, and skipped all of them. */
  isSkipped: z.boolean().optional(),
  /** Whether this is the outcome of the check's failed `prepare`. */
  isUnprepared: z.boolean().optional(),
  /** Whether only the tests have run that fail with the change. Such an outcome is never stored. */
  isPartial: z.boolean().optional(),
  /** Whether a server that WHOOSH had started for the check has ended. */
  hasLostServer: z.boolean().optional(),
  obstacle: Obstacle.optional(),
  /** For each file that was to be measured. `unloaded`: a collector would have seen it, and nothing has loaded it. `unseen`: nobody can tell. */
  coverage: z.record(z.string(), z.union([Lines, z.enum(['unloaded', 'unseen'])])).optional(),
  /** Whether a collector of coverage has run inside of the check. */
  isInstrumented: z.boolean().optional(),
  /** The beginning of the error of the first failed test. */
  firstError: z.string().optional(),
});
export type Outcome = z.infer<typeof Outcome>;

export interface FinishedCheck extends CheckLine, CommandResult {
  /** The texts of the reports that the check has written. Undefined stands for one that could not be read. */
  readonly reports: readonly (string | undefined)[];
  readonly checkout: string;
  readonly home: string;
  /** Each run has another TMPDIR. */
  readonly temporary?: string;
}

/** Examples: `3 skipped`, `1 test pending` and `skipped=2`. */
const SKIPPED = /\b[1-9]\d* (?:tests? )?(?:skip|pending|ignored)|\bskipped[ :=]+[1-9]/i;

/**
 * Removes the paths of this run, so that two runs can be compared, and reads the single tests from the output and from the report files.
 * A failed run also keeps its lines of errors, and the signs of a problem in the environment.
 */
export function outcomeOf(check: FinishedCheck): Outcome {
  const { exitCode, isCut = false, checkout, home } = check;
  const local = (text: string): string =>
    text
      .replaceAll(encodeURI(checkout), checkout)
      .replaceAll(encodeURI(home), home)
      .replaceAll(`file://${checkout}/`, '')
      .replaceAll(`${checkout}/`, '')
      .replaceAll(checkout, '.')
      .replaceAll(check.temporary ?? `${home}/tmp`, '~/tmp')
      .replaceAll(home, '~');
  const withoutMark = (text: string): string => local(text).replaceAll(`${LAST_COMMAND_MARK}\n`, '');
  const text = withoutMark(check.wholeOutput);
  const lines = splitLines(text);
  const inOutput = readOutput(lines);
  const written = readReportFiles(check.reports.map((report) => report && local(report)));
  // A second runner of the check may write no file, or replace that of the first.
  const inFiles =
    inOutput?.isCoarse || (written?.passed ?? 0) >= (inOutput?.passed ?? 0) ? written : undefined;
  const shown = shortenOutput(text);
  const isVerbose = shown !== text;
  const reports = [inFiles, inOutput].filter((report) => report !== undefined);
  const failures = reports[0]?.failures ?? [];
  const messages =
    inFiles?.failures.flatMap(({ message, detail }) => splitLines(message ?? detail ?? '')) ?? [];
  const gap = findGap(check, lines, reports);
  const hasFailed = exitCode !== 0 || failures.length > 0;
  const errors = !hasFailed ? [] : [...findErrors(isVerbose ? splitLines(shown) : lines, reports.length > 0)];
  return {
    exitCode,
    output: withFailures(isVerbose ? shown : withoutMark(check.output), shown, failures).toWellFormed(),
    outputDigest: comparableDigest(hasFailed ? shown : ''),
    isCut,
    errors: Object.fromEntries(errors.map(([key, line]) => [key, line.slice(0, ERROR_CHARACTERS_MAX)])),
    inFiles: inFiles && testsOf(inFiles),
    inOutput: inOutput && testsOf(inOutput),
    gap,
    ...(gap === 'tests' && !hasFailed && mentionsSkips(text) && { isSkipped: true }),
    ...((hasFailed || gap === 'program' || gap === 'ignored') && {
      obstacle: findObstacle(exitCode, [...lines, ...messages], failures.length, check.refusals),
      firstError: (
        messages.find(Boolean) ?? splitLines(shown).find((line) => hasRunnerMessage('testError', line))
      )?.slice(0, ERROR_CHARACTERS_MAX),
    }),
  };
}

/** Returns the end of an output. Half of its room goes to the first failures, if the rest is long enough to have lost them. */
function withFailures(end: string, whole: string, failures: TestReport['failures']): string {
  const max = work.CHECK_OUTPUT_CHARACTERS_MAX;
  const quoted = whole.length > max ? failures.slice(0, QUOTED_FAILURES_MAX) : [];
  const texts = quoted.map(({ name, detail, message = detail }) => {
    const text = message?.trim() || whole.slice(Math.max(0, whole.indexOf(ownName(name))));
    return `${`[Failed: ${name}]\n${text}`.slice(0, max / 2 / quoted.length)}\n\n`;
  });
  const start = texts.length > 0 ? `${texts.join('')}[The end of the output:]\n` : '';
  return start + end.slice(start.length - max);
}

export function mentionsSkips(output: string): boolean {
  return SKIPPED.test(output) || hasRunnerMessage('skippedTest', output);
}

/** Returns undefined when no known runner has reported anything. */
export function countTests({ inFiles, inOutput }: Outcome): work.CheckResult['tests'] {
  const tests = inFiles ?? inOutput;
  if (tests === undefined) return undefined;
  return {
    passed: Math.max(0, tests.passed - countNonTests(tests)),
    failed: tests.failures.length,
    ...(tests.skipped && { skipped: tests.skipped }),
  };
}

/** The output, and the failures in report files. A runner that writes such a file may print nothing else. */
export function textOf(check: Pick<FinishedCheck, 'wholeOutput' | 'reports' | 'checkout' | 'home'>): string {
  const { wholeOutput, reports, checkout, home } = check;
  const failures = readReportFiles(reports)?.failures ?? [];
  const texts = failures.map(({ name, message, detail }) => `${name}\n${message ?? detail ?? ''}`);
  const text = splitLines(withoutControls([putTitlesFirst(wholeOutput), ...texts].join('\n'))).join('\n');
  return text.replaceAll(framesIn(checkout), '').replaceAll(framesIn(home), '~/');
}

/** People read parts of the text, so stack frames lose this folder. Other paths keep it, or a missing file would look like a package. */
function framesIn(folder: string): RegExp {
  const frame = String.raw`[^\n'":]{1,500}(?::\d|", line \d|:line \d)`;
  return new RegExp(`(?:file://)?${RegExp.escape(folder)}/(?=${frame})`, 'g');
}

function testsOf({ passed, skipped, names, isCoarse, failures, isComplete, isStopped }: TestReport): Tests {
  const numbered = numbering();
  const causes = new Map<string, string>();
  return {
    passed,
    ...(skipped && { skipped }),
    ...(names && { names: [...names] }),
    ...(isCoarse && { isCoarse }),
    failures: failures.map(({ name, detail }) => ({
      name: numbered(name),
      cause: detail === undefined ? undefined : causes.getOrInsertComputed(detail, comparableDigest),
    })),
    isComplete: isComplete && !isStopped,
  };
}

/**
 * Finds the part of a check that has not run. After the exit code 0, only a report or a runner's own sign shows such a part. After a failure,
 * the earliest one counts: a missing program, the rest of a chain, all tests, or the tests after the first failure.
 */
function findGap(
  check: FinishedCheck,
  lines: readonly string[],
  reports: readonly TestReport[],
): Outcome['gap'] {
  const { exitCode, line, isChain, wholeOutput } = check;
  const hasRunTests = reports.some(
    ({ passed, failures }) => passed > 0 || failures.some(({ detail }) => detail === undefined),
  );
  const scripts = printedScripts(lines);
  const commands = [line, ...scripts];
  if (exitCode === null) return 'time';
  if (exitCode === 0) {
    if (hasExitedEarly({ command: line, lines, reports })) return 'rest';
    if (reports.length === 0) return findHiddenGap(commands, lines);
    // What WHOOSH has not read completely counts as the output of an unknown script.
    if (check.isCut || check.reports.includes(undefined)) return undefined;
    if (reports.every((report) => report.isStopped || !report.isComplete)) return 'rest';
    return hasRunTests ? undefined : 'tests';
  }
  if (exitCode === 126 || exitCode === 127) return 'program';
  if (isChain && !wholeOutput.includes(LAST_COMMAND_MARK)) return 'chain';
  if (!hasRunTests && NOT_INSTALLED.some((pattern) => pattern.test(check.output))) return 'program';
  if (!hasRunTests && (reports.length > 0 || commands.some(startsRunner))) return 'tests';
  // Only a report tells which command of a script has failed.
  const isLastTest = (script: string): boolean => {
    const last = script.split('&&').at(-1) ?? '';
    return hasRunTests && (last.includes('test') || mayRunTests(last));
  };
  if (scripts.some((script) => script.includes(' && ') && !isLastTest(script))) return 'chain';
  const isStopped = reports.some((report) => report.isStopped || (!report.isComplete && !check.isCut));
  return isStopped || (hasRunTests && commands.some(stopsAtFirstFailure)) ? 'rest' : undefined;
}

/** Without a report, only the exit code 0 speaks for the tests. `|| true` always gives that, and so can a script whose runner is missing. */
function findHiddenGap(commands: readonly string[], lines: readonly string[]): Outcome['gap'] {
  if (commands.some((each) => ignoresTests(each))) return 'ignored';
  if (commands.some((each) => /\bg?make\b/.test(each)) && makeIgnoresTests(lines)) return 'ignored';
  const lacksRunner = (line: string) => NOT_INSTALLED.some((each) => each.test(line)) && startsRunner(line);
  return lines.some(lacksRunner) ? 'program' : undefined;
}

/** An outcome with what is never stored. */
export interface Run extends Outcome {
  /** The whole output, and the failures in its report files. */
  readonly text: string;
  /** The tracked files that the check has changed. */
  readonly changed?: readonly string[] | undefined;
}

/** The outcomes of those of the checks that have run. */
export function outcomesIn<Key>(
  run: { outcomes: ReadonlyMap<Key, Run> } | undefined,
  checks: readonly Key[],
): Run[] {
  return checks.flatMap((check) => run?.outcomes.get(check) ?? []);
}
