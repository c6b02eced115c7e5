/** Finds changes of scripts and settings that no comparison of two runs shows. */
import { onlyListsTests, runnerSettings, testScripts } from './build-files.ts';
import { type Change } from './change.ts';
import { baseName, type ChangedFile, linesOnlyIn, mentions, subtract } from './changed-file.ts';
import { codeLines, indentOf } from './code-lines.ts';
import { roleOf } from './file-roles.ts';

const QUOTE_CHARACTERS_MAX = 100;
const IGNORES_FAILURES = /testFailureIgnore>true|ignoreFailures = true|\bWILL_FAIL +(?:TRUE|ON|1)\b/i;
const TEST_WORD = /(?:\b|_)(?:tests?|check)(?:\b|_)/i;

/** @param hasNames whether the reports show which tests no longer run. They cannot show that a failure would be ignored */
export function findExclusions(change: Change, hasNames: boolean): string[] {
  return change.files.flatMap((file) => {
    const { path, before, after } = file;
    if (file.isOpaque || !change.changedCommands.includes(path)) return [];
    const added = linesOnlyIn(after, before).find((line) => IGNORES_FAILURES.test(line));
    if (added !== undefined) return [`${path} ignores a failure of tests: ${shorten(added)}`];
    const isManifest = baseName(path) === 'package.json';
    const hasSettings = isManifest
      ? runnerSettings(before) !== runnerSettings(after)
      : roleOf(path) === 'runner';
    if (hasSettings && !hasNames && before !== undefined)
      return [`${path} changes the settings of tests, and no report shows which tests still run.`];
    if (isManifest) return changedScripts(file, change, hasNames);
    return hasSettings ? [] : removedCommands(file, change, hasNames);
  });
}

/** The lines of a file, by a key that also has the name of the file, the section and the enclosing lines. */
function withParents(path: string, text: string | undefined): Map<string, string> {
  const lines = new Map<string, string>();
  let parents: string[] = [];
  let section = '';
  for (const line of codeLines(path, text)) {
    // A plugin of Maven has its name beside its configuration.
    if (/^\[.*\]$|<artifactId>/.test(line)) section = line.trim();
    parents = parents.filter((parent) => indentOf(parent) < indentOf(line));
    const key = [baseName(path), section, ...parents, line]
      .map((part) => part.trim().replace(/,$/, ''))
      .join(' ');
    if (/\w/.test(line)) lines.set(key, line.trim());
    parents.push(line);
  }
  return lines;
}

function changedScripts(
  { path, before, after }: ChangedFile,
  { names }: Change,
  hasNames: boolean,
): string[] {
  if (after === undefined) return [];
  const now = testScripts(after, names.commands);
  return [...testScripts(before, names.commands)].flatMap(([name, old]) => {
    const line = now.get(name) ?? '';
    if (!/^test(?::|$)/.test(name) || /no test specified/.test(old) || onlyListsTests(old, line, names.tests))
      return [];
    const words = (text: string) => text.split(/\s+/);
    const added = subtract(words(line), words(old));
    const isIgnored = added.some((word) => /^(?:\|\|?|exit|true|#.*|.*;)$/.test(word));
    const isNarrowed =
      added.some((word) => /^-[tg]$|ignore|exclude|skip|pattern|grep|only|\.[cm]?[jt]sx?$/i.test(word)) ||
      subtract(words(old), words(line)).length > 0;
    return isIgnored || (isNarrowed && !hasNames)
      ? [`${path} changes the script "${name}" from "${shorten(old)}" to "${shorten(line)}".`]
      : [];
  });
}

/** In a Makefile, a CMake file or a script. */
function removedCommands(
  { path, before, after }: ChangedFile,
  { testFiles }: Change,
  hasNames: boolean,
): string[] {
  const code = (text: string | undefined) => codeLines(path, text).join('\n');
  const [old, now] = [withParents(path, before), withParents(path, after)];
  const isAboutTests = (key: string) => TEST_WORD.test(key.slice(baseName(path).length));
  const added = linesOnlyIn(code(after), code(before));
  const ignored = [...now].find(
    ([key, line]) =>
      !old.has(key) &&
      isAboutTests(key) &&
      /\|\| *(?:true|:|exit 0)|^-[\w.$]|^exit 0$/.test(line) &&
      !/\brm\b|^-[A-Z]/.test(line),
  );
  if (ignored !== undefined) return [`${path} ignores a failure of tests: ${shorten(ignored[1])}`];
  if (hasNames || /\.(?:xml|toml|cfg|ini|gradle|kts)$/.test(path)) return [];
  const deleted = testFiles
    .filter((file) => file.after === undefined)
    .map((file) => baseName(file.path).replace(/\..*/, ''));
  const words = (line: string): string[] => line.match(/[\w./$-]+/g) ?? [];
  const removed = [...old].find(
    ([key, line]) =>
      !now.has(key) &&
      isAboutTests(key) &&
      !/^(?:\.PHONY|@?echo|-?rm)\b/.test(line) &&
      linesOnlyIn(code(before), code(after)).includes(line) &&
      !deleted.some((name) => mentions(line, name)) &&
      !added.some((other) => subtract(words(line), words(other)).length === 0),
  );
  return removed === undefined
    ? []
    : [`${path} changes or removes a line that runs tests: ${shorten(removed[1])}`];
}

function shorten(text: string): string {
  return text.length > QUOTE_CHARACTERS_MAX ? `${text.slice(0, QUOTE_CHARACTERS_MAX)}…` : text;
}
