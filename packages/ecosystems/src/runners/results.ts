/** Reads what the runners of a check have printed and written. One check can run several runners. */
import { readJestJson } from './formats/jest-json.ts';
import { readJunit } from './formats/junit.ts';
import { readTap } from './formats/tap.ts';
import { RUNNERS } from './list.ts';
import { ownName } from './names.ts';
import { OTHER_MESSAGES } from './other-tools.ts';
import { combine, splitLines, type TestReport } from './report.ts';
import { type NamedTests, type PrintedRun, type RunnerMessage } from './runner.ts';

const READERS = [...new Set(RUNNERS.flatMap(({ readers }) => readers))];
const MESSAGES = [...RUNNERS.map(({ messages }) => messages), OTHER_MESSAGES];
const UNREADABLE: TestReport = { passed: 0, failures: [], isComplete: false, isStopped: false };

/** The globs by which report files are found. */
export const REPORT_FILES = {
  inCheckout: [
    ...RUNNERS.flatMap(({ reportFiles = [] }) => reportFiles),
    '**/{test-results,test-reports}/**/*.{xml,tap}',
    '**/{junit*,*[.-]junit,report,results,test-results,test-report}.xml',
  ],
  /** A report in these folders belongs to a dependency, or is test data. */
  excluded: ['**/node_modules', '**/site-packages', '**/{test-classes,resources,testdata,fixtures}'],
  inRequestFolder: ['*.{xml,json}'],
} as const;

/** Returns undefined when no known runner has written these lines. */
export function readOutput(lines: readonly string[]): TestReport | undefined {
  return combineFormats(READERS.map((read) => read(lines)));
}

/** @param texts the report files. Undefined stands for a file that could not be read */
export function readReportFiles(texts: readonly (string | undefined)[]): TestReport | undefined {
  const byReader = Map.groupBy(texts, (text = '') => {
    if (text.startsWith('{')) return readJestJson;
    return text.trimStart().startsWith('<') ? readJunit : readTapFile;
  });
  return combineFormats(
    [...byReader].map(([read, own]) =>
      combine(own.map((text) => (text === undefined ? UNREADABLE : read(text)))),
    ),
  );
}

function readTapFile(text: string): TestReport | undefined {
  return readTap(splitLines(text));
}

/** A runner with two reporters gives the same results in two formats. They count once. */
function combineFormats(reports: readonly (TestReport | undefined)[]): TestReport | undefined {
  const found = reports.filter((report) => report !== undefined);
  if (found.length < 2) return combine(found);
  const keys = found.map(({ passed, names = [], failures, isComplete, isStopped }, index) => {
    if (names.length < passed || !isComplete || isStopped) return index;
    return JSON.stringify(
      [names, failures.map(({ name }) => name)].map((each) => each.map(ownName).toSorted()),
    );
  });
  return combine(found.filter((_, index) => keys.findIndex((key) => key === keys[index]) === index));
}

/** Removes from an output what only the options of WHOOSH have added. */
export function shortenOutput(output: string): string {
  return RUNNERS.reduce((text, { shorten }) => shorten?.(text) ?? text, output);
}

export function putTitlesFirst(output: string): string {
  return RUNNERS.reduce((text, runner) => runner.putTitlesFirst?.(text) ?? text, output);
}

/** Code under test can end its process with the exit code 0, and some runners do not notice it. */
export function hasExitedEarly(run: PrintedRun): boolean {
  return RUNNERS.some((runner) => runner.hasExitedEarly?.(run));
}

export function countNonTests(report: NamedTests): number {
  return RUNNERS.reduce((sum, runner) => sum + (runner.countNonTests?.(report) ?? 0), 0);
}

export function runnerMessages(kind: RunnerMessage): RegExp[] {
  return MESSAGES.flatMap((messages) => messages?.[kind] ?? []);
}

export function hasRunnerMessage(kind: RunnerMessage, text: string): boolean {
  return MESSAGES.some((messages) => messages?.[kind]?.test(text));
}
