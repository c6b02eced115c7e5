/** Finds the members of a workspace, and decides whether the test script of its root runs their tests. */
import { simpleCommands } from '../../shell/read-script.ts';
import { keysAt, textAt, textsAt, valueAt } from '../common/parsed-data.ts';
import { type Folder, type ProjectCheck } from '../common/project.ts';
import { dependencyNames, type PackageManager } from './package-manager.ts';

export const RUNNER_SETTINGS = ['vitest.config', 'vitest.workspace', 'vite.config', 'jest.config'].flatMap(
  (name) => ['js', 'mjs', 'cjs', 'ts', 'mts', 'json'].map((ending) => `${name}.${ending}`),
);
const RECURSIVE =
  /--workspaces\b| -ws\b|\bpnpm\b.* (-r|--recursive)\b|\bworkspaces (foreach|run)\b|\b(turbo|nx|lerna|wsrun|lage|moon)\b/;
const FILTER = / (?:--filter|-F|--scope|--workspace|-w|workspace|--include|--projects)[ =]['"]?([^\s'"]+)/g;
/** Without arguments, these runners search all folders. */
const SEARCHING =
  /\b(vitest|jest|bun test|(?<=--)test)\b(?:\.js)?(?: run)?(?: (?:--config|-c) \S+| -\S+)* *$/;
const RUNNERS = ['vitest run', 'jest', 'mocha', 'ava'];

export function workspaceGlobs(folder: Folder): string[] {
  const manifest = folder.json('package.json');
  return [
    ...textsAt(manifest, 'workspaces'),
    ...textsAt(manifest, 'workspaces', 'packages'),
    ...textsAt(folder.yaml('pnpm-workspace.yaml'), 'packages'),
  ];
}

/** In doubt a member's tests do not run, because a second run does less harm than none. */
export function runsMember(root: Folder, line: string, member: Folder, path: string): boolean {
  const [manifest, own] = [root.json('package.json'), member.json('package.json')];
  const scripts = keysAt(own, 'scripts').filter((it) => it.startsWith('test'));
  const names = [path, textAt(own, 'name') ?? path];
  const isChosen = (filter: string): boolean => {
    const [start = '', ...rest] = filter.replaceAll(/^\.\/|\/$/g, '').split('*');
    return names.some((it) => (rest.length === 0 ? it === start : it.startsWith(start)));
  };
  return expandScripts(manifest, line).some((command) => {
    const words = command.split(/[\s='"]+/);
    const filters = [...command.matchAll(FILTER)].map(([, filter = '']) => filter);
    if (RECURSIVE.test(command) || filters.length > 0)
      return scripts.some((it) => words.includes(it)) && (filters.length === 0 || filters.some(isChosen));
    const namesFolder = words.some((word) => word.includes('/') && !word.startsWith('*') && isChosen(word));
    if (namesFolder || words.includes(path)) return /^cd |test|jest|mocha|ava/.test(command);
    const runner = SEARCHING.exec(command)?.[1];
    const script = textAt(own, 'scripts', 'test');
    if (runner === undefined || (script !== undefined && SEARCHING.exec(script)?.[1] !== runner))
      return false;
    const settings =
      JSON.stringify(valueAt(manifest, 'jest') ?? '') + RUNNER_SETTINGS.map((it) => root.text(it)).join('');
    const isNarrowed = /\b(include|roots?|rootDir|dir|testMatch|testRegex|projects)"?:/.test(settings);
    return !isNarrowed || settings.includes(path) || settings.includes(`${path.split('/')[0]}/*`);
  });
}

/** Returns the commands of a line and of the scripts that it starts. A set also visits what is added during the loop. */
function expandScripts(manifest: unknown, line: string): string[] {
  const commands = new Set([line]);
  for (const command of commands) {
    const started = /^(?:(?:npm|pnpm|yarn|bun)(?: run)?|run-[sp]|npm-run-all) (.*)/.exec(command)?.[1] ?? '';
    if (RECURSIVE.test(command) || command.search(FILTER) >= 0) continue;
    for (const name of started.split(' '))
      for (const inner of simpleCommands(textAt(manifest, 'scripts', name) ?? '')) commands.add(inner);
  }
  return [...commands];
}

/** Runs the test files of a member without a test script, with the runner that it or its workspace depends on. */
export function checksWithoutScript(root: Folder, member: Folder, manager: PackageManager): ProjectCheck[] {
  const [own = [], shared = []] = [member, root].map((it) => dependencyNames(it.json('package.json')));
  const runnerOf = (names: string[]) => RUNNERS.find((it) => names.includes(it.replace(/ .*/, '')));
  // Tests in a browser need a running application.
  if (runnerOf(own) === undefined && own.some((name) => /playwright|cypress/.test(name))) return [];
  const runner = runnerOf(own) ?? runnerOf(shared);
  const plain = manager.ownRunner ?? 'node --test';
  return [{ name: runner ?? plain, run: runner === undefined ? plain : `${manager.exec} ${runner}` }];
}

/** A runner of the root that searches all folders runs once, and not in each member. */
export function checksOfSharedRunner(root: Folder, manager: PackageManager): ProjectCheck[] {
  return checksWithoutScript(root, root, manager).filter(
    ({ name }) => RUNNERS.includes(name) && SEARCHING.test(name),
  );
}
