/** Decides which changes of build files and manifests the tests need on the base. The others stay a part of the change. */
import { diffLines } from 'diff';
import * as z from 'zod';
import { baseName, type ChangedFile, linesOf, mentions, subtract } from './changed-file.ts';
import { codeLines } from './code-lines.ts';
import { isInTestFolder } from './file-roles.ts';

const EDITS_MAX = 2_000;
const RUNNER_KEYS = ['jest', 'ava', 'mocha', 'tap'];
const PYTEST_SECTION = /^\[tool[.:]pytest[^\n]*(?:\n(?!\[).*)*/gm;
/** These commands prepare a test, and `$@` or `$<` is the target of a rule. */
const HARMLESS_COMMAND = /^[@-]*(?:echo|mkdir|rm|cd|cp|chmod)\b|\$[@<^]/;
const Manifest = z.looseObject({ scripts: z.record(z.string(), z.string()).optional() });

export interface Names {
  /** By these names, a build file can register a test of the change. */
  readonly tests: readonly string[];
  /** The source files that the change adds or deletes. */
  readonly sources: readonly string[];
  /** The command lines of the checks. */
  readonly commands: string;
}

export interface SharedBuildFile {
  /** For the run without the change. */
  readonly text: string | undefined;
  /** Whether the change may make a check do something else than run more tests. Then its exit code says nothing about a test. */
  readonly changesCommand: boolean;
}

interface Hunk {
  readonly removed: string;
  readonly added: string;
}

export function shareBuildFile(file: ChangedFile, names: Names): SharedBuildFile {
  const { path, before, after } = file;
  if (file.isOpaque) return { text: before, changesCommand: true };
  if (baseName(path) === 'package.json' && before !== undefined) return sharePackageJson(file, names);
  if (/(?:^|\/)(?:pyproject\.toml|setup\.cfg)$/.test(path) && before !== undefined) {
    const [old, now] = [before, after ?? ''].map(
      (text) => text.match(PYTEST_SECTION)?.join('\n').trim() ?? '',
    );
    const text = old === now ? before : `${before.replaceAll(PYTEST_SECTION, '')}\n${now}\n`;
    return { text, changesCommand: old !== now };
  }
  let text = '';
  let changesCommand = false;
  for (const hunk of hunksOf(before ?? '', after ?? '')) {
    const isNeeded = registers(path, hunk, names.tests);
    text += isNeeded ? hunk.added : hunk.removed;
    changesCommand ||= !isNeeded && !isWithoutEffect(path, hunk) && !registers(path, hunk, names.sources);
  }
  if (isInTestFolder(path)) return { text: after, changesCommand };
  // A part of a new file is no valid file.
  return { text: before === undefined ? undefined : text, changesCommand };
}

/** The scripts of a `package.json` that the checks can reach. */
export function testScripts(text: string | undefined, commands: string): Map<string, string> {
  const scripts = Object.entries(readManifest(text)?.scripts ?? {});
  const reached = new Map<string, string>();
  for (let size = -1; size < reached.size;) {
    size = reached.size;
    const lines = [commands, ...reached.values()].join('\n');
    for (const [name, line] of scripts)
      if (/^(?:pre|post)?test(?::|$)/.test(name) || mentions(lines, name)) reached.set(name, line);
  }
  return reached;
}

/** The settings of test runners in a `package.json`, as lines. */
export function runnerSettings(text: string | undefined): string {
  const manifest = readManifest(text);
  return JSON.stringify(Object.fromEntries(RUNNER_KEYS.map((key) => [key, manifest?.[key]])), null, 1);
}

/** Whether a command line only gains or loses these tests. */
export function onlyListsTests(before: string, after: string, tests: readonly string[]): boolean {
  const rest = (line: string, other: string): string[] =>
    commandsOf(line).flatMap((command) => {
      const words = command.split(/\s+/);
      const kept = words.filter((word) => !tests.some((name) => mentions(word, name))).join(' ');
      // A command of its own for a test is left out as a whole.
      const isOwn = kept !== command && !commandsOf(other).includes(kept);
      return isOwn ? [] : [kept];
    });
  return rest(before, after).join('\n') === rest(after, before).join('\n');
}

/** Both runs get the scripts of the change, so that another command cannot make the difference. */
function sharePackageJson({ before, after }: ChangedFile, { commands, tests }: Names): SharedBuildFile {
  const [old, now] = [readManifest(before), readManifest(after)];
  if (old === undefined || now === undefined) return { text: before, changesCommand: true };
  const [oldScripts, scripts] = [testScripts(before, commands), testScripts(after, commands)];
  const changed = [...new Set([...oldScripts.keys(), ...scripts.keys()])].filter(
    (name) => old.scripts?.[name] !== now.scripts?.[name],
  );
  const hasNewSettings = runnerSettings(before) !== runnerSettings(after);
  if (changed.length === 0 && !hasNewSettings) return { text: before, changesCommand: false };
  const shared = {
    ...old,
    ...Object.fromEntries(RUNNER_KEYS.map((key) => [key, now[key]])),
    scripts: { ...old.scripts, ...Object.fromEntries(changed.map((name) => [name, now.scripts?.[name]])) },
  };
  const isListed = (name: string) =>
    onlyListsTests(old.scripts?.[name] ?? '', now.scripts?.[name] ?? '', tests);
  return {
    text: `${JSON.stringify(shared, null, 2)}\n`,
    changesCommand: hasNewSettings || !changed.every(isListed),
  };
}

function readManifest(text: string | undefined): z.infer<typeof Manifest> | undefined {
  try {
    return Manifest.parse(JSON.parse(text ?? ''));
  } catch {
    return undefined;
  }
}

/** Unchanged lines are a hunk with two equal sides. */
function hunksOf(before: string, after: string): Hunk[] {
  const parts = diffLines(before, after, { maxEditLength: EDITS_MAX });
  if (parts === undefined) return [{ removed: before, added: after }];
  const hunks: Hunk[] = [];
  for (const [index, { value, added, removed }] of parts.entries()) {
    const replaced = added && parts[index - 1]?.removed ? hunks.pop()?.removed : undefined;
    hunks.push({ removed: added ? (replaced ?? '') : value, added: removed ? '' : value });
  }
  return hunks;
}

/** Whether a hunk names one of these files, and adds no command that is about something else. */
function registers(path: string, { removed, added }: Hunk, names: readonly string[]): boolean {
  const count = (text: string, name: string) => linesOf(text).filter((line) => mentions(line, name)).length;
  if (!names.some((name) => count(added, name) !== count(removed, name))) return false;
  const isMakefile = /akefile|\.mk$/.test(path);
  const commands = (text: string) =>
    codeLines(path, text)
      .filter((line) => (isMakefile ? line.startsWith('\t') : /\.(?:ba)?sh$/.test(path)))
      .flatMap(commandsOf);
  return subtract(commands(added), commands(removed)).every(
    (command) => HARMLESS_COMMAND.test(command) || names.some((name) => mentions(command, name)),
  );
}

/** Comments, versions and the dependencies of Rust do not change what a check runs. */
function isWithoutEffect(path: string, { removed, added }: Hunk): boolean {
  const code = (text: string) =>
    codeLines(path, text).filter((line) => !/version/i.test(line) && !/^[\w-]+ = "[\d^~=]/.test(line));
  return code(removed).join('\n') === code(added).join('\n');
}

function commandsOf(line: string): string[] {
  return line.split(/&&|\|\||;/).flatMap((command) => command.trim() || []);
}
