/** The named commands in the manifest of a package, such as its script `test`. */
import { findBuildFormat, simpleCommands } from '@whoosh/ecosystems';
import { mentions } from './changed-file.ts';

/** The scripts that the checks can reach: those for tests, those that a command names, those that these name, and so on. */
export function reachableScripts(
  path: string,
  text: string | undefined,
  commands: string,
): Map<string, string> {
  const manifest = findBuildFormat(path)?.manifest;
  const scripts = Object.entries(manifest?.read(text)?.scripts ?? {});
  const reached = new Map<string, string>();
  for (let size = -1; size < reached.size;) {
    size = reached.size;
    const lines = [commands, ...reached.values()].join('\n');
    for (const [name, line] of scripts)
      if (manifest?.runsWithTests(name) || mentions(lines, name)) reached.set(name, line);
  }
  return reached;
}

/** Whether a command line only gains or loses these tests, as from `run old` to `run old new`, or to `run old && run new`. */
export function onlyListsTests(before: string, after: string, tests: readonly string[]): boolean {
  const withoutTests = (line: string, other: string): string[] =>
    simpleCommands(line).flatMap((command) => {
      const words = command.split(/\s+/);
      const kept = words.filter((word) => !tests.some((name) => mentions(word, name))).join(' ');
      const isOnlyForTest = kept !== command && !simpleCommands(other).includes(kept);
      return isOnlyForTest ? [] : [kept];
    });
  return withoutTests(before, after).join('\n') === withoutTests(after, before).join('\n');
}
