/** Relates the tests in the reports of runners to each other, and to the tests in the files. */
import { type Outcome, type Tests } from '../../../checks/domain/outcome.ts';
import { baseName, mentions, stemOf } from '../change/changed-file.ts';
import { type TestCode } from '../change/test-cases.ts';

/** A report file and the output name the same test differently. Only files name all tests that pass, so they come first. */
export const SOURCES = ['inFiles', 'inOutput'] as const;
export type Source = (typeof SOURCES)[number];

/** A table of cases can give a report many thousands of failures. */
const FAILED = new WeakMap<Tests, ReadonlySet<string>>();

/** The report in which a check has run single tests. */
export function sourceOf(outcome: Outcome | undefined): Source | undefined {
  return SOURCES.find((source) => countRun(outcome?.[source]) > 0);
}

export function countRun(tests: Tests | undefined): number {
  return (tests?.passed ?? 0) + namedFailures(tests).length;
}

/** Without the files and packages that fail as a whole. */
export function namedFailures(tests: Tests | undefined): string[] {
  return (tests?.failures ?? []).filter(({ cause }) => cause === undefined).map(({ name }) => name);
}

export function hasFailure(tests: Tests | undefined, name: string): boolean {
  if (tests === undefined) return false;
  return FAILED.getOrInsertComputed(tests, () => new Set(tests.failures.map((failure) => failure.name))).has(
    name,
  );
}

export function listsAllPassed(tests: Tests | undefined): boolean {
  return tests?.names !== undefined && tests.names.length >= tests.passed;
}

/** Whether a name in a report is that of this test, or of one of its cases. A title can have placeholders. */
export function isNameOf(reported: string, { name }: Pick<TestCode, 'name'>): boolean {
  if (name === '') return false;
  // Minitest makes a method of a title.
  if (
    reported.endsWith(`#test_${name.replaceAll(/\s+/g, '_')}`) ||
    reported.replace(/#test_\d{4}_/, ' ').endsWith(` ${name}`)
  )
    return true;
  const parts = name.split(/\$\{[^}]*\}|#\{[^}]*\}|%[a-z#]|\$\w+/).map((part) => part.trim());
  if (parts.length > 1) return parts.join('') !== '' && parts.every((part) => reported.includes(part));
  const at = reported.lastIndexOf(name);
  return (
    at >= 0 &&
    !/\w/.test(reported[at - 1] ?? '') &&
    /^(?:$|[[(/:]| [›>([])/.test(reported.slice(at + name.length))
  );
}

export function isInFile(reported: string, path: string): boolean {
  return reported.includes(baseName(path)) || mentions(reported, stemOf(path));
}

/** Whether a report names this test as passed. Some runners add the error to the name of a failure, or name only the parts of a test. */
export function isListed({ names = [] }: Tests, name: string): boolean {
  const begins = (long: string, short: string) =>
    long.startsWith(short) && /^(?:$| ?[›:])/.test(long.slice(short.length));
  return names.some((passed) => begins(passed, name) || begins(name, passed));
}

/** Whether a test that fails in one run passes in another. A test that is skipped there, or missing, does not. */
export function passesIn(other: Tests, failing: Tests, name: string): boolean {
  if (hasFailure(other, name)) return false;
  if (isListed(other, name)) return true;
  if (listsAllPassed(other) && !other.isCoarse) return false;
  const broken = other.failures.filter((failure) => !hasFailure(failing, failure.name)).length;
  // Go counts only packages, and a package with another failure does not pass.
  const isBeside =
    other.isCoarse &&
    other.isComplete &&
    other.failures.some((failure) => failure.name.startsWith(`${name.split(' › ')[0]} › `));
  return isBeside === true || other.passed + Math.min(broken, namedFailures(other).length) > failing.passed;
}
