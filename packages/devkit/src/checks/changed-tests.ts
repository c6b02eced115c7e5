/** Chooses the tests for `make test-changed`: those of the changed workspaces, and of all that depend on them. */
import { execFileSync } from 'node:child_process';

const IN_WORKSPACE = /^(?:packages|services|test)\//;
/** Only the tidy tests, and the unit tests of `READERS_OF_DOCS`, read these. */
const NO_CODE = /^(?:docs\/|\.ci\/|\.gitea\/|\.whoosh\.yaml$|[^/]+\.md$|LICENSE$)/;
const READERS_OF_DOCS = ['packages/beat-signatures/', 'packages/devkit/'];
/** These tests start the services as programs, so they depend on each workspace without importing it. */
const WHOLE_SYSTEM = ['bench', 'chaos', 'e2e', 'integration', 'operations', 'releases'].map(
  (name) => `test/${name}/`,
);

export interface Selection {
  /** Filters for vitest. Without any, all files run. */
  readonly folders: readonly string[];
  readonly needsServers: boolean;
}

/** @param affected the folders of the workspaces that have changed, or that depend on one */
export function selectTests(changed: readonly string[], affected: readonly string[]): Selection {
  if (changed.some((path) => !IN_WORKSPACE.test(path) && !NO_CODE.test(path)))
    return { folders: [], needsServers: true };
  const needsServers = affected.length > 0;
  const own = affected.filter((folder) => folder !== 'test').map((folder) => `${folder}/`);
  return {
    folders: [...new Set([...own, ...READERS_OF_DOCS, ...(needsServers ? WHOLE_SYSTEM : [])])],
    needsServers,
  };
}

/** Compares the working tree with the commit at which it has left `base`. */
export function findChangedTests(base: string): Selection {
  const read = (program: string, ...args: string[]): string =>
    execFileSync(program, args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] }).trim();
  const commit = read('git', 'merge-base', base, 'HEAD');
  const changed = [
    read('git', 'diff', '--name-only', '--no-renames', '-z', commit),
    read('git', 'ls-files', '--others', '--exclude-standard', '-z'),
  ].flatMap((paths) => paths.split('\0').filter(Boolean));
  const { packages } = JSON.parse(read('turbo', 'ls', `--filter=...[${commit}]`, '--output=json')) as {
    packages: { items: { path: string }[] };
  };
  const affected = packages.items.map(({ path }) => path);
  return selectTests(changed, affected);
}
