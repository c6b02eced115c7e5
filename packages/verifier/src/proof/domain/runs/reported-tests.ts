/** Relates the tests in the reports of runners to each other, and to the tests in the files. */
import { type Tests } from '../../../checks/domain/outcome.ts';
import {
  hasFailure,
  isListed,
  listsAllPassed,
  namedFailures,
} from '../../../checks/domain/report-queries.ts';
import { baseName, mentions, stemOf } from '../change/changed-file.ts';
import { type TestCode } from '../change/test-cases.ts';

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
