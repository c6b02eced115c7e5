import { type Folder, quote } from '@whoosh/ecosystems';
import { parse } from 'smol-toml';
import { parse as parseYaml } from 'yaml';
import { cleanFile } from '@whoosh/stdx';
import { type RepositoryFiles } from '../plan.ts';

/** The parsers are here, so that a program which needs only the facts about ecosystems does not load them. */
export class RepositoryFolder implements Folder {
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

export function inFolder({ name }: Folder, line: string): string {
  return name === '' ? line : `(cd ${quote(name)} && ${line})`;
}
