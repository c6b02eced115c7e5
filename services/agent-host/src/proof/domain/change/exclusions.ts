/** Finds changes of configuration that keep tests from running. */
import { onlyListsTests, runnerSettings, testScripts } from './build-files.ts';
import { type Change } from './change.ts';
import { baseName, type ChangedFile, linesOnlyIn, mentions, subtract } from './changed-file.ts';
import { codeLines, indentOf } from './code-lines.ts';
import { roleOf } from './file-roles.ts';

const QUOTE_CHARACTERS_MAX = 100;
/** A line is matched together with the lines that enclose it, and with its section. */
const EXCLUDES = [
  /\b(?:test|module)PathIgnorePatterns|testIgnore|testNamePattern|excludeSpecPattern|passWithNoTests/,
  /\b(?:collect_ignore|norecursedirs|pytest_ignore_collect|pytest_collection_modifyitems)/,
  /pytest.*(?:--(?:ignore|deselect)\b|[ "'=]-k\b|-m[ "',]+not\b)/,
  /--(?:exclude-pattern|test-skip-pattern|test-name-pattern|tag ~)|filter_run_excluding|\b(?:go|cargo) test.* --?skip\b|\bctest.* -E\b/,
  /\btest"?: ?\{(?!.*(?:coverage|deps|typecheck)).*\bexclude\b|^(?:\.mocharc|.*"mocha").*\b(?:ignore|exclude|grep)\b|\bava\b.*["']!/,
  /skipTests>true|-DskipTests|maven\.test\.skip|testFailureIgnore>true|(?:surefire|failsafe).*<(?:exclude|skip>true)/,
  /\b[tT]est\b.*\{.*\b(?:exclude\w*[ (]|enabled = false|ignoreFailures = true)/,
  /^Cargo\.toml.*\b(?:test|doctest|autotests) = false/,
  /\b(?:DISABLED|WILL_FAIL) +(?:TRUE|ON|1)\b/i,
];
/** What is removed from these lists no longer runs. */
const INCLUDES =
  /\b(?:testMatch|testRegex|testpaths|python_files)\b|\btest"?: ?\{(?!.*coverage).*\binclude\b|surefire.*<include>/;
const TEST_WORD = /(?:\b|_)(?:tests?|check)(?:\b|_)/i;

export function findExclusions(change: Change): string[] {
  return change.files.flatMap((file) => {
    const role = roleOf(file.path);
    const isScript = change.changedCommands.includes(file.path);
    const isSetting =
      role === 'build' || role === 'runner' || /(?:conftest\.py|_helper\.rb)$/.test(file.path);
    if (file.isOpaque || !(isSetting || isScript)) return [];
    if (baseName(file.path) !== 'package.json')
      return [
        ...changedSettings(file),
        ...(isScript && role !== 'runner' ? removedCommands(file, change) : []),
      ];
    const settings = { ...file, before: runnerSettings(file.before), after: runnerSettings(file.after) };
    return [...changedSettings(settings), ...changedScripts(file, change)];
  });
}

function changedSettings({ path, before, after }: ChangedFile): string[] {
  const [old, now] = [withParents(path, before), withParents(path, after)];
  const only = (lines: Map<string, string>, others: Map<string, string>) =>
    [...lines].filter(([key]) => !others.has(key));
  const added = only(now, old).filter(([key]) => EXCLUDES.some((pattern) => pattern.test(key)));
  // A list in one line is only narrowed when one of its entries is gone.
  const removed = only(old, now).filter(
    ([key, line]) =>
      INCLUDES.test(key) && (line.match(/[\w*./-]+/g) ?? []).some((word) => !after?.includes(word)),
  );
  const quote = (lines: [string, string][]) => shorten(lines.map(([, line]) => line).join(' '));
  return [
    ...(added.length > 0 ? [`${path} excludes tests: ${quote(added)}`] : []),
    ...(removed.length > 0 && after !== undefined
      ? [`${path} no longer selects these tests: ${quote(removed)}`]
      : []),
  ];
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

function changedScripts({ path, before, after }: ChangedFile, { names }: Change): string[] {
  if (after === undefined) return [];
  const now = testScripts(after, names.commands);
  return [...testScripts(before, names.commands)].flatMap(([name, old]) => {
    const line = now.get(name) ?? '';
    if (!/^test(?::|$)/.test(name) || /no test specified/.test(old) || onlyListsTests(old, line, names.tests))
      return [];
    const words = (text: string) => text.split(/\s+/);
    const isNarrowed = subtract(words(line), words(old)).some((word) =>
      /^(?:\|\|?|exit|true|#.*|-[tg]|.*;)$|ignore|exclude|skip|pattern|grep|only|\.[cm]?[jt]sx?$/i.test(word),
    );
    return isNarrowed || subtract(words(old), words(line)).length > 0
      ? [`${path} changes the script "${name}" from "${shorten(old)}" to "${shorten(line)}".`]
      : [];
  });
}

/** In a Makefile, a CMake file or a script. */
function removedCommands({ path, before, after }: ChangedFile, { testFiles }: Change): string[] {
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
  if (/\.(?:xml|toml|cfg|ini|gradle|kts)$/.test(path)) return [];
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
