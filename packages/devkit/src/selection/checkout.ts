/** Reads from git and vitest what the selection needs. */
import { execFile, execFileSync, spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { promisify } from 'node:util';
import { FileGraph, isTestFile } from './file-graph.ts';
import { Selection } from './select.ts';

const OUTPUT_BYTES_MAX = 64 * 2 ** 20;
/** The name of a stored release begins with its time, and ends with its commit. */
const RELEASES = 'test/releases/surface/releases';
const TARGET_VARIABLES = [
  'GITHUB_BASE_REF',
  'CI_MERGE_REQUEST_TARGET_BRANCH_NAME',
  'CI_COMMIT_TARGET_BRANCH',
];
/** vitest loads these before the tests of all projects except the two without any set-up. */
const SETUP_FILES = ['packages/testkit/src/global-setup.ts', 'packages/testkit/src/file-setup.ts'];
const TIDY_TEST = /^test\/(?:tidy\/|releases\/surface\/surface\.test\.ts$)/;
export const WITHOUT_SERVERS: ReadonlySet<string> = new Set(['unit', 'tidy']);

export interface TestFile {
  readonly path: string;
  readonly project: string;
}

function listPaths(root: string, ...args: string[]): string[] {
  const options = { cwd: root, encoding: 'utf8', maxBuffer: OUTPUT_BYTES_MAX } as const;
  return execFileSync('git', args, options).split('\0').filter(Boolean);
}

/** Returns the commit at which the checkout has left this branch or commit, if the clone has both. */
export function findMergeBase(root: string, name: string): string | undefined {
  const { status, stdout } = spawnSync('git', ['merge-base', name, 'HEAD'], { cwd: root, encoding: 'utf8' });
  return status === 0 ? stdout.trim() : undefined;
}

/** CI compares with the target of the pull request, or else with the newest stored release. A shallow clone can lack both. */
export function findBaseOfCi(root: string, env: NodeJS.ProcessEnv): string | undefined {
  const targets = TARGET_VARIABLES.flatMap((name) => (env[name] ? `origin/${env[name]}` : []));
  const release = /(\w+)\.json$/.exec(readdirSync(join(root, RELEASES)).toSorted().at(-1) ?? '')?.[1] ?? [];
  const head = findMergeBase(root, 'HEAD');
  const bases = [targets, release].flat().map((name) => findMergeBase(root, name));
  return bases.find((base) => base !== undefined && base !== head);
}

/** Files that are not committed count too. */
export function listChangedFiles(root: string, base: string): string[] {
  return [
    ...listPaths(root, 'diff', '--name-only', '--no-renames', '-z', base),
    ...listPaths(root, 'ls-files', '--others', '--exclude-standard', '-z'),
  ];
}

/** Returns a function that selects for changed files. `further` names those of them that git no longer has. */
export function openSelector(
  root: string,
  further: readonly string[] = [],
): (changed: readonly string[]) => Selection {
  const files = listPaths(root, 'ls-files', '--cached', '--others', '--exclude-standard', '-z');
  const graph = new FileGraph([...files, ...further], (file) => {
    const path = join(root, file);
    return statSync(path, { throwIfNoEntry: false })?.isFile() ? readFileSync(path, 'utf8') : '';
  });
  // The tidy tests read nearly every file, so they do not show who else uses one.
  const tests = files.filter((file) => isTestFile(file) && !TIDY_TEST.test(file));
  return (changed) => new Selection(graph, [...tests, ...SETUP_FILES, 'Makefile'], changed);
}

/** The files that vitest runs with this `TEST_SUITE`. */
export async function listTestFiles(root: string, suite: string | undefined): Promise<TestFile[]> {
  const { stdout } = await promisify(execFile)(
    join(root, 'node_modules/.bin/vitest'),
    ['list', '--filesOnly', '--json'],
    { cwd: root, env: { ...process.env, TEST_SUITE: suite }, maxBuffer: OUTPUT_BYTES_MAX },
  );
  const listed = JSON.parse(stdout) as { readonly file: string; readonly projectName: string }[];
  return listed.map(({ file, projectName }) => ({ path: relative(root, file), project: projectName }));
}

/** The files that a run of this test starts with. */
export function startsOf({ path, project }: TestFile): string[] {
  return WITHOUT_SERVERS.has(project) ? [path] : [path, ...SETUP_FILES];
}
