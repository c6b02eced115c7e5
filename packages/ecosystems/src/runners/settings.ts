/** Where a repository configures its runners. */
import { RUNNERS } from './list.ts';
import { OTHER_SETTINGS } from './other-tools.ts';

const SETTINGS = [...RUNNERS.flatMap(({ settings }) => settings ?? []), OTHER_SETTINGS];

/** The keys of `package.json` that configure a runner. */
export const RUNNER_MANIFEST_KEYS: readonly string[] = SETTINGS.flatMap(
  ({ manifestKey }) => manifestKey ?? [],
);

/** Whether a file of this name configures a runner and nothing else. */
export function isRunnerSettingsFile(name: string): boolean {
  return SETTINGS.some(({ files }) => files?.test(name));
}

/** Whether a runner loads a file of this name before the tests. */
export function isRunnerSetupFile(name: string): boolean {
  return SETTINGS.some(({ setupFiles }) => setupFiles?.test(name));
}

/** Returns a global pattern for the sections of runners in a shared file of this name, such as `pyproject.toml`. */
export function runnerSections(name: string): RegExp | undefined {
  const sources = SETTINGS.flatMap(({ section }) =>
    section?.files.includes(name) ? section.pattern.source : [],
  );
  return sources.length === 0 ? undefined : new RegExp(sources.join('|'), 'gm');
}

/** Whether this line of a build file lets the command pass although tests fail. */
export function ignoresTestFailures(line: string): boolean {
  return SETTINGS.some(({ ignoresFailures }) => ignoresFailures?.test(line));
}

/** Whether this line of code asks if a runner of tests has started it. */
export function detectsRunner(line: string): boolean {
  return SETTINGS.some(({ detection }) => detection?.test(line));
}
