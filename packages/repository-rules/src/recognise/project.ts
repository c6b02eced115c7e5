import { parse } from 'smol-toml';
import { parse as parseYaml } from 'yaml';
import { cleanFile } from '@whoosh/stdx';
import { type CheckedProject, type RepositoryFiles } from '../plan.ts';
import { type ToolNeed } from './tool-needs.ts';

/** What one package manager or build tool needs in one folder. Commands and paths are relative to this folder. */
export interface Project extends Partial<Pick<CheckedProject, 'extension' | 'members'>> {
  /** Such as "pnpm". */
  readonly name: string;
  /** The file that shows it. */
  readonly evidence: string;
  readonly tools: readonly ToolNeed[];
  /** The guessed install fetches these tools itself. An install of the repository needs them from conda-forge. */
  readonly toolsOfOwnInstall?: readonly ToolNeed[];
  /** Fetches only dependencies, because its result is copied into checkouts with other sources. */
  readonly install?: { readonly steps: readonly string[]; readonly key: readonly string[] } | undefined;
  /** The rest of the installation, which depends on the sources. */
  readonly setup?: readonly string[];
  /** Matches a `setup` of the repository that installs or configures this project itself. */
  readonly ownSetup?: RegExp;
  readonly checks: readonly ProjectCheck[];
  /** The lint and type commands in its manifest that its checks do not include. */
  readonly linters?: readonly string[];
  /**
   * Returns the line that runs a plain lint or type command here. Null when the checks include it already, and undefined when its program may be
   * missing.
   *
   * @param isInstalled whether the guessed install runs
   */
  readonly lintLine?: (command: string, isInstalled: boolean) => string | null | undefined;
  readonly env?: Readonly<Record<string, string>>;
  readonly path?: readonly string[];
}

export interface ProjectCheck {
  readonly name: string;
  readonly run: string;
  readonly reports?: readonly string[];
  readonly isLinter?: boolean;
}

export interface Ecosystem {
  /** Matches the paths, relative to a folder, whose texts `recognise` reads. */
  readonly reads: RegExp;
  /** Returns undefined when the folder has no such project. */
  recognise(folder: Folder): Project | undefined;
}

/** The files below one folder of a repository. A file that cannot be parsed reads like an empty one. */
export class Folder {
  /** Empty for the root. */
  readonly name: string;
  readonly paths: readonly string[];
  readonly #files: RepositoryFiles;

  constructor(files: RepositoryFiles, name: string) {
    this.name = name;
    this.#files = files;
    const prefix = this.pathOf('');
    this.paths = files.paths
      .filter((path) => path.startsWith(prefix))
      .map((path) => path.slice(prefix.length));
  }

  pathOf(path: string): string {
    return this.name === '' ? path : `${this.name}/${path}`;
  }

  /** Returns the first of these files that exists. */
  find(...paths: readonly string[]): string | undefined {
    return paths.find((path) => this.paths.includes(path));
  }

  has(...paths: readonly string[]): boolean {
    return this.find(...paths) !== undefined;
  }

  text(path: string): string {
    return cleanFile(this.#files.texts.get(this.pathOf(path)) ?? '');
  }

  json(path: string): unknown {
    return parseOrUndefined(JSON.parse, this.text(path));
  }

  yaml(path: string): unknown {
    return parseOrUndefined((text) => parseYaml(text, { logLevel: 'error' }), this.text(path));
  }

  toml(path: string): unknown {
    return parseOrUndefined((text) => parse(text, { integersAsBigInt: 'asNeeded' }), this.text(path));
  }
}

/** The tool that the guessed command starts will report the syntax error, and better than WHOOSH could. */
function parseOrUndefined(parser: (text: string) => unknown, text: string): unknown {
  try {
    return parser(text);
  } catch {
    return undefined;
  }
}

export function valueAt(data: unknown, ...keys: readonly string[]): unknown {
  return keys.reduce<unknown>(
    (value, key) =>
      typeof value === 'object' && value !== null && Object.hasOwn(value, key)
        ? Reflect.get(value, key)
        : undefined,
    data,
  );
}

export function textAt(data: unknown, ...keys: readonly string[]): string | undefined {
  const value = valueAt(data, ...keys);
  return typeof value === 'string' ? value : undefined;
}

/** The texts in a list, or a single text. */
export function textsAt(data: unknown, ...keys: readonly string[]): string[] {
  return [valueAt(data, ...keys)].flat().filter((value) => typeof value === 'string');
}

export function keysAt(data: unknown, ...keys: readonly string[]): string[] {
  const value = valueAt(data, ...keys);
  return typeof value === 'object' && value !== null ? Object.keys(value) : [];
}

/** Makes one word for the shell from any text. */
export function quote(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}
