/** How one check has ended on one commit, in the form that can be compared and stored. */
import { work } from '@whoosh/contracts';
import { withoutControls } from '@whoosh/stdx';
import * as z from 'zod';
import { type CheckLine, LAST_COMMAND_MARK } from './command-line.ts';
import { comparableDigest, findErrors } from './comparable.ts';
import { findObstacle, Obstacle } from './obstacle.ts';
import { withoutPassedGoTests } from './reports/compiled.ts';
import { readOutput, readReportFiles } from './reports/read-reports.ts';
import { findAll, hasLine, numbering, SCRIPT_FILE, splitLines, type TestReport } from './reports/report.ts';
import { EARLY_EXIT_MARK } from './runners.ts';

/** Raise it when the same run would give another outcome, so that stored outcomes are no longer used. */
export const OUTCOME_VERSION = 4;
const ERROR_CHARACTERS_MAX = 200;

const Tests = z.object({
  passed: z.number(),
  /** The tests that have passed, as far as the runner names them. */
  names: z.array(z.string()).optional(),
  /** Whether `passed` counts packages or programs, each with many tests. */
  isCoarse: z.boolean().optional(),
  /** `cause` is the digest of the error of a whole file or package. */
  failures: z.array(z.object({ name: z.string(), cause: z.string().optional() })),
  isComplete: z.boolean(),
});
export type Tests = z.infer<typeof Tests>;

export const Outcome = z.object({
  exitCode: z.int().nullable(),
  output: z.string(),
  outputDigest: z.string(),
  isCut: z.boolean(),
  /** The lines that report an error, by their digests. */
  errors: z.record(z.string(), z.string()),
  inFiles: Tests.optional(),
  inOutput: Tests.optional(),
  /** The tracked files that had to change for it. A lock file has the digest of its changed lines. */
  rewritten: z.record(z.string(), z.string()).optional(),
  /** Which part of the check has not run. */
  gap: z.enum(['time', 'program', 'tests', 'rest', 'chain']).optional(),
  /** Whether the runner has found tests, and skipped all of them. */
  isSkipped: z.boolean().optional(),
  obstacle: Obstacle.optional(),
  /** The beginning of the error of the first failed test. */
  firstError: z.string().optional(),
});
export type Outcome = z.infer<typeof Outcome>;

export interface FinishedCheck extends CheckLine {
  readonly exitCode: number | null;
  readonly output: string;
  readonly wholeOutput: string;
  readonly isCut: boolean;
  /** The texts of the reports that it has written. Undefined stands for one that could not be read. */
  readonly reports: readonly (string | undefined)[];
  readonly checkout: string;
  readonly home: string;
  /** Each run has another TMPDIR. */
  readonly temporary?: string;
}

const RUNNER =
  /\b(?:pytest|unittest|tox|jest|vitest|mocha|ava|rspec|ctest|(?:go|cargo) test|node .*--test|(?:mvnw?|gradlew?) .*\b(?:test|verify|check|build|package|install))(?![\w./-])/;
const FAIL_FAST =
  /(?:^|\s)(?:--?fail-?fast|--bail)\b(?![= ](?:0|false))|\b(?:mocha\b.* -b|unittest\b.* -f)\b/;
const MISSING =
  /(?:command not found|: not found|Error 12[67])$|Cannot find (?:module|package) '[^./]|No module named|Missing script:/m;
/** pytest or unittest, without a redirection or an option that keeps the summary from WHOOSH. */
const ALWAYS_REPORTS =
  /^(?!.*(?:[>|]| -qq| --(?:co\b|collect-only|version|help)))(?:.*(?: -m| run|&&) |\S*\/)?(?:pytest|unittest)(?: |$)/;
const SKIPPED =
  /\b[1-9]\d* (?:tests? )?(?:skip|pending|ignored)|\bskipped[ :=]+[1-9]|--- SKIP: |# SKIP\b(?! +0)/i;
/** node:test counts each file without tests as one passed test, also a helper in the folder `test`. */
const HELPER_FILE = /(?:^|\/)tests?\/(?!\S*(?:test|spec)[^/]*$)\S+$/;

export function outcomeOf(check: FinishedCheck): Outcome {
  const { exitCode, isCut, checkout, home } = check;
  const local = (text: string): string =>
    text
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
  const isVerbose = text.includes('=== RUN ');
  const shown = isVerbose ? withoutPassedGoTests(text) : text;
  const reports = [inFiles, inOutput].filter((report) => report !== undefined);
  const failures = reports[0]?.failures ?? [];
  const hasFailed = exitCode !== 0 || failures.length > 0;
  const messages =
    inFiles?.failures.flatMap(({ message, detail }) => splitLines(message ?? detail ?? '')) ?? [];
  const gap = findGap(check, lines, reports);
  const errors = !hasFailed ? [] : [...findErrors(isVerbose ? splitLines(shown) : lines)];
  return {
    exitCode,
    output: (isVerbose ? shown : withoutMark(check.output))
      .slice(-work.CHECK_OUTPUT_CHARACTERS_MAX)
      .toWellFormed(),
    outputDigest: comparableDigest(hasFailed ? shown : ''),
    isCut,
    errors: Object.fromEntries(errors.map(([key, line]) => [key, line.slice(0, ERROR_CHARACTERS_MAX)])),
    inFiles: inFiles && testsOf(inFiles),
    inOutput: inOutput && testsOf(inOutput),
    gap,
    ...(gap === 'tests' && !hasFailed && SKIPPED.test(text) && { isSkipped: true }),
    ...(hasFailed && {
      obstacle: findObstacle(exitCode, [...lines, ...messages], failures.length),
      firstError: (messages.find(Boolean) ?? findAll(splitLines(shown), /^ +\w+_test\.go:\d+: .*/)[0])?.slice(
        0,
        ERROR_CHARACTERS_MAX,
      ),
    }),
  };
}

/** Returns undefined when no known runner has reported anything. */
export function countTests({ inFiles, inOutput }: Outcome): work.CheckResult['tests'] {
  const tests = inFiles ?? inOutput;
  if (tests === undefined) return undefined;
  const { passed, names = [], failures } = tests;
  const hasSingleTests = failures.some(({ name }) => !HELPER_FILE.test(name));
  const helpers = hasSingleTests
    ? names.filter((name) => SCRIPT_FILE.test(name) && HELPER_FILE.test(name))
    : [];
  return { passed: Math.max(0, passed - helpers.length), failed: failures.length };
}

/** The output, and the failures in report files. A runner that writes such a file may print nothing else. */
export function textOf({ wholeOutput, reports }: FinishedCheck): string {
  const failures = readReportFiles(reports)?.failures ?? [];
  const texts = failures.map(({ name, message, detail }) => `${name}\n${message ?? detail ?? ''}`);
  return splitLines(withoutControls([wholeOutput, ...texts].join('\n'))).join('\n');
}

/** For a report that is too large to store. */
export function withoutNames({ inFiles, inOutput, ...outcome }: Outcome): Outcome {
  const shorten = (tests: Tests | undefined) => tests && { ...tests, names: undefined };
  return { ...outcome, inFiles: shorten(inFiles), inOutput: shorten(inOutput) };
}

function testsOf({ passed, names, isCoarse, failures, isComplete, isStopped }: TestReport): Tests {
  const numbered = numbering();
  const causes = new Map<string, string>();
  return {
    passed,
    ...(names && { names: [...names] }),
    ...(isCoarse && { isCoarse }),
    failures: failures.map(({ name, detail }) => ({
      name: numbered(name),
      cause: detail === undefined ? undefined : causes.getOrInsertComputed(detail, comparableDigest),
    })),
    isComplete: isComplete && !isStopped,
  };
}

function findGap(
  check: FinishedCheck,
  lines: readonly string[],
  reports: readonly TestReport[],
): Outcome['gap'] {
  const { exitCode, line, isChain, wholeOutput } = check;
  const hasRunTests = reports.some(
    ({ passed, failures }) => passed > 0 || failures.some(({ detail }) => detail === undefined),
  );
  if (exitCode === null) return 'time';
  if (exitCode === 0) {
    if (hasExitedEarly(check, lines, reports)) return 'rest';
    // What WHOOSH has not read completely counts as the output of an unknown script.
    if (reports.length === 0 || check.isCut || check.reports.includes(undefined)) return undefined;
    if (reports.every((report) => report.isStopped || !report.isComplete)) return 'rest';
    return hasRunTests ? undefined : 'tests';
  }
  if (exitCode === 126 || exitCode === 127) return 'program';
  if (isChain && !wholeOutput.includes(LAST_COMMAND_MARK)) return 'chain';
  // npm, pnpm and yarn print the scripts that they run.
  const scripts = findAll(lines, /^[>$] (?!Task |\d+ \|)(.+)$/);
  const commands = [line, ...scripts];
  if (!hasRunTests && MISSING.test(check.output)) return 'program';
  if (!hasRunTests && (reports.length > 0 || commands.some((each) => RUNNER.test(each)))) return 'tests';
  // Only a report tells which command of a script has failed.
  const isLastTest = (script: string) =>
    hasRunTests && /test|tap|jest|mocha|ava/.test(script.split('&&').at(-1) ?? '');
  if (scripts.some((script) => script.includes(' && ') && !isLastTest(script))) return 'chain';
  const isStopped = reports.some((report) => report.isStopped || (!report.isComplete && !check.isCut));
  return isStopped || (hasRunTests && commands.some((each) => FAIL_FAST.test(each))) ? 'rest' : undefined;
}

/** Code under test can end its process with the exit code 0, and some runners do not notice it. */
function hasExitedEarly(
  { line }: FinishedCheck,
  lines: readonly string[],
  reports: readonly TestReport[],
): boolean {
  if (reports.length === 0)
    return ALWAYS_REPORTS.test(line) || hasLine(lines, /^ +● +process\.exit called with/);
  // node:test names a file as passed when none of its tests has reported.
  const exits = lines.filter((each) => each.includes(EARLY_EXIT_MARK));
  return reports.some(({ names }) =>
    names?.some((name) => SCRIPT_FILE.test(name) && exits.some((exit) => exit.endsWith(name))),
  );
}

export interface Run extends Outcome {
  /** The whole output, and the reports. */
  readonly text: string;
}
