/** Finds the files of the product that have the name or the folder of a test. */
import { type ChangedFile, stemOf } from './changed-file.ts';
import { roleOf } from './file-roles.ts';
import { readTests } from './test-cases.ts';

/** A line of any file of the repository. */
export interface Reference {
  readonly path: string;
  readonly line: string;
}

/** No package ships these folders. */
const ONLY_TESTS = /(?:^|\/)(?:__\w+__|testdata)\/|^(?:tests?|specs?)\/|_test\.go$/;
const ENTRY_POINT = /^\s*(?:\{.*)?"(?:main|module|browser|bin|import|require|default|node|\.[^"]*)": *"/;

export function mayBeShipped({ path, before, after }: ChangedFile): boolean {
  if (!['test', 'helper', 'data'].includes(roleOf(path)) || ONLY_TESTS.test(path)) return false;
  return readTests(path, after ?? before).cases.length === 0;
}

/** The word that each reference to this file contains. */
export function importNameOf(path: string): string {
  return stemOf(moduleOf(path));
}

/** Whether the manifest of a package names the file as an entry point, or the product imports it. */
export function isShipped(file: string, references: readonly Reference[]): boolean {
  const wanted = moduleOf(file);
  return references.some(({ path, line }) => {
    const folder = path.split('/').slice(0, -1);
    const quoted = [...line.matchAll(/["'<]([\w@./-]+)["'>]/g)].map(([, text = '']) => text);
    const isRelative = (name: string) => moduleOf(resolve(folder, name)) === wanted;
    if (path.endsWith('package.json')) return ENTRY_POINT.test(line) && quoted.some(isRelative);
    if (roleOf(path) !== 'source') return false;
    if (path.endsWith('.go')) return quoted.some((name) => name.endsWith(`/${wanted}`));
    if (path.endsWith('.py'))
      return pythonImports(folder, line).some((name) =>
        [name, `src/${name}`, `lib/${name}`].includes(wanted),
      );
    if (path.endsWith('.rs')) return /^pub mod \w+;/.test(line) && wanted.startsWith(folder.join('/'));
    return /\b(?:from|import|require\w*|include)\b/.test(line) && quoted.some(isRelative);
  });
}

/** Without its extension. Go imports folders, and so does the name of an index file. */
function moduleOf(path: string): string {
  return path.replace(
    /\/(?:[^/]+\.go|(?:index|__init__|mod)\.\w+)$|\.(?:[cm]?[jt]sx?|json|py|rs|rb|[ch](?:pp)?|cc)$/,
    '',
  );
}

function resolve(folder: readonly string[], relative: string): string {
  const parts = [...folder];
  for (const part of relative.split('/')) {
    if (part === '..') parts.pop();
    else if (part !== '.' && part !== '') parts.push(part);
  }
  return parts.join('/');
}

function pythonImports(folder: readonly string[], line: string): string[] {
  const [, dots = '', from = '', names = ''] = /^\s*(?:from (\.*)([\w.]*) )?import (.+)/.exec(line) ?? [];
  const start = dots === '' ? [] : folder.slice(0, folder.length + 1 - dots.length);
  return ['', ...(names.match(/[\w.]+/g) ?? [])].map((name) =>
    resolve(start, `${from}/${name}`.replaceAll('.', '/')),
  );
}
