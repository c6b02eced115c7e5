import { keysAt, textAt } from '../common/parsed-data.ts';
import { type Folder } from '../common/project.ts';
import { type ToolNeed } from '../common/tool-needs.ts';

/** How a package manager installs and tests one project with a package.json. */
export interface PackageManager {
  /** The name of its program. `NAME run SCRIPT` must run a script. */
  readonly name: string;
  /** Starts the program of a dependency, such as `pnpm exec`. */
  readonly exec: string;
  /** Runs the test files of a project that has no script for them. With it, `NAME test` does not run the script `test`. */
  readonly ownRunner?: string;
  /** What stands between a script and its options, such as ` --`. */
  readonly beforeOptions?: string;
  readonly evidence: string;
  /** Provide the manager when the guessed install, which fetches it, does not run. */
  readonly tools?: readonly ToolNeed[];
  /** The project needs it beside Node.js. */
  readonly runtime?: ToolNeed;
  /** Runs no script of a package. */
  readonly install: readonly string[];
  readonly key: readonly string[];
  /** Runs the scripts that the install has left out. */
  readonly setup: readonly string[];
  /** Runs the tests of all members of a workspace. The default is the command of npm. */
  readonly testMembers?: string;
}

export function dependencyNames(manifest: unknown): string[] {
  return ['dependencies', 'devDependencies'].flatMap((kind) => keysAt(manifest, kind));
}

/** Returns a pattern for this package manager, and for the usual ones that the scripts of any project may name. */
export function managerNames(name: string): string {
  return `(?:npm|pnpm|yarn|bun|${name})`;
}

/** Whether a project uses this package manager. The field `packageManager` decides. Without it, the files do, such as a lock file. */
export function usesManager(folder: Folder, name: string, hasItsFiles: boolean): boolean {
  const declared = declaredManager(folder);
  return declared === undefined ? hasItsFiles : declared.name === name;
}

/** Returns the version that `packageManager` or `.tool-versions` pins. */
export function managerVersion(folder: Folder, name: string): string | undefined {
  return (
    declaredManager(folder)?.version ??
    new RegExp(`^${name} +(\\d+\\.\\d+\\.\\d+)`, 'm').exec(folder.text('.tool-versions'))?.[1]
  );
}

/** Reads a value such as `pnpm@9.1.0+sha512.ab`. */
function declaredManager(folder: Folder): { name: string; version: string } | undefined {
  const field = textAt(folder.json('package.json'), 'packageManager') ?? '';
  const [, name, version = ''] = /^([a-z]+)@(\d+\.\d+\.\d+(?:-[\w.]+)?)/.exec(field) ?? [];
  return name === undefined ? undefined : { name, version };
}

/** The npm registry has every version of pnpm and yarn. conda-forge has few, each for one version of Node.js. */
export function fetchManager(spec: string): string {
  return `npm install --global ${spec}`;
}
