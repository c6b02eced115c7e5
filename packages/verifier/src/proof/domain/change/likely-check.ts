/** Guesses which check runs the tests of a change, before any report tells. */
import { bareCommand, findLanguage as findCommandLanguage, simpleCommands } from '@whoosh/ecosystems';
import { findLanguage } from '@whoosh/ecosystems/languages';

/** Prefers the first check with a program in the language of the test files, and then the first whose language is unknown, such as a script. */
export function findLikelyCheck<Check extends { readonly run: string }>(
  checks: readonly Check[],
  testPaths: readonly string[],
): Check | undefined {
  const wanted = new Set(testPaths.flatMap((path) => findLanguage(path) ?? []));
  const languagesOf = ({ run }: Check) =>
    simpleCommands(run).flatMap((part) => {
      const { extension } = findCommandLanguage(bareCommand(part)) ?? {};
      return (extension && findLanguage(`any${extension}`)) || [];
    });
  return (
    checks.find((check) => languagesOf(check).some((language) => wanted.has(language))) ??
    checks.find((check) => languagesOf(check).length === 0) ??
    checks[0]
  );
}
