/** Whether a change edits how CI starts the tests. Then CI may pass without running them. */
import { bareCommand, findBuildFormat, isBuildFile, resolvePath } from '@whoosh/ecosystems';
import { isRunnerSettingsFile, isRunnerSetupFile, runnerSections } from '@whoosh/ecosystems/runners';
import { isCiFile } from '@whoosh/environment-plan';
import { type CiJob } from '@whoosh/forge';
import { baseName } from '@whoosh/stdx';
import { commandsOf } from './jobs.ts';

const OTHER_CI = /^(?:Jenkinsfile|\.(?:gitlab-ci|circleci|buildkite|travis|drone|woodpecker|ci)\b)/;
/** Examples: `scripts/test`, `ci/unit.sh` and `tests/run-tests.sh`. */
const TEST_SCRIPT =
  /^ci\/|^(?:(?:scripts?|bin|hack|tools)\/[^/.]*test[^/.]*(?:\.sh)?|test\.sh)$|(?:^|\/)run[-_]?tests?\.\w+$/;
const STARTED_FILE = /^(?:(?:ba)?sh +(?:-\w+ +)*)?([\w./-]+)/;
/** In a file with the fixtures of tests, only such a line changes which tests run and how they end. */
const HOOK = /\bpytest_\w+|collect_ignore|exit\(/;
const ABOUT_TESTS = /test|skip|ignore/i;

export function onlyStartsTests(path: string, jobs: readonly CiJob[]): boolean {
  const isStarted = jobs.flatMap(commandsOf).some(({ text, folder }) => {
    const file = STARTED_FILE.exec(bareCommand(text))?.[1];
    return file !== undefined && resolvePath(folder, file) === path;
  });
  return (
    isStarted ||
    isCiFile(path) ||
    OTHER_CI.test(path) ||
    TEST_SCRIPT.test(path) ||
    isRunnerSettingsFile(baseName(path))
  );
}

/** Such a file also has other things, such as dependencies. So `startOfTests` compares its versions. */
export function alsoStartsTests(path: string): boolean {
  return isBuildFile(path) || isRunnerSetupFile(baseName(path));
}

/** Returns the parts of a file that decide how tests are started. */
export function startOfTests(path: string, text: string | undefined, jobs: readonly CiJob[]): string {
  if (text === undefined) return '';
  const format = findBuildFormat(path);
  const manifest = format?.manifest?.read(text);
  if (manifest !== undefined) {
    const commands = jobs.flatMap(commandsOf).map((command) => command.text);
    return JSON.stringify([reachableScripts(manifest.scripts, commands), manifest.runnerSettings]);
  }
  const sections = runnerSections(baseName(path));
  const lines = text.split('\n');
  if (sections !== undefined) return (text.match(sections) ?? []).join('\n').trim();
  if (isRunnerSetupFile(baseName(path))) return lines.filter((line) => HOOK.test(line)).join('\n');
  return lines.filter((line) => ABOUT_TESTS.test(line) || format?.commandLine?.test(line)).join('\n');
}

function reachableScripts(scripts: Readonly<Record<string, string>>, commands: readonly string[]): string[] {
  const all = Object.entries(scripts);
  const texts = new Set([...commands, ...Object.keys(scripts).filter((name) => name.includes('test'))]);
  const found = new Set<string>();
  for (const text of texts) {
    const named = text.split(/[^\w:.-]+/).flatMap((word) => [word, `pre${word}`, `post${word}`]);
    for (const [name, script] of all.filter(([each]) => named.includes(each))) {
      found.add(`${name}: ${script}`);
      texts.add(script);
    }
  }
  return [...found].toSorted();
}
