import { editDistance } from '@whoosh/stdx';

export const RULES_FILE = '.whoosh.yaml';
const FILES_MAX = 3;
/** Without its dot or in a folder, such a file can also be another one, such as a workflow or a stack. */
const OTHER_PLACE =
  /^(?:\.gitea\/|\.github\/|\.forgejo\/|\.config\/)?\.?whoosh\.ya?ml$|^\.whoosh\/(?:config|whoosh)\.ya?ml$/i;

export interface MisnamedFile {
  readonly path: string;
  /** False when only its content can tell. */
  readonly isCertain: boolean;
}

/** The files of a repository that were probably meant to be `.whoosh.yaml`. */
export function misnamedRulesFiles(paths: readonly string[]): MisnamedFile[] {
  const found = paths.flatMap((path) => {
    if (path === RULES_FILE || path.length > RULES_FILE.length * 2) return [];
    const name = path
      .toLowerCase()
      .replace(/(?:\.txt|\.ya?ml)$/, '')
      .replace(/\.ya?ml$/, '');
    const isCertain = /\.(?:ya?ml|txt)$/i.test(path)
      ? name.startsWith('.') && editDistance(name, '.whoosh') <= 1
      : editDistance(path, RULES_FILE) <= 1;
    return isCertain || OTHER_PLACE.test(path) ? [{ path, isCertain }] : [];
  });
  return found.slice(0, FILES_MAX);
}
