/** Finds the other parts of a repository that a project uses, by the relative paths in its files. A false find only makes a check run. */
import { resolvePath, SOURCE_KINDS } from '@whoosh/ecosystems';
import { foldersAbove, isWithin, parentFolder } from '../../repository/repository-folder.ts';

const SEARCH_PATHS = SOURCE_KINDS.flatMap(({ searchPath }) => searchPath ?? []);

/** Matches `../lib`, `= ".."`, and the name in `ROOT / "lib"` or `'..', 'lib'`. Both JavaScript and `git grep -E` understand it. */
export const REFERENCE: string = [
  String.raw`\.\./[A-Za-z0-9_@./-]*`,
  String.raw`(=>|=|:|-e) *"?\.\.("| |$)`,
  String.raw`(/|\.\.['"],) +['"][A-Za-z0-9_@][A-Za-z0-9_.-]*`,
  ...SEARCH_PATHS.map((text) => text.replaceAll('.', '[.]')),
].join('|');

/** The text is a match of `REFERENCE`. */
export type Reference = readonly [file: string, text: string];

/** Returns the folders and files outside of this folder that its files name. The root has an empty name. */
export function referencedPaths(folder: string, references: readonly Reference[]): string[] {
  const above = foldersAbove(folder);
  const targets = references
    .filter(([file]) => isWithin(file, folder))
    .flatMap(([file, text]) => {
      if (SEARCH_PATHS.includes(text)) return [''];
      const name = /['"]([\w@][\w.-]*)$/.exec(text)?.[1];
      if (name !== undefined) return above.map((it) => resolvePath(it, name));
      return [resolvePath(parentFolder(file), text.startsWith('../') ? text : '..')];
    })
    .filter((target) => !isWithin(target, folder))
    // A source file can import its neighbours, so the whole branch of the tree counts.
    .map((target) => (SOURCE_KINDS.some(({ ending }) => ending.test(target)) ? parentFolder(target) : target))
    .map((target) => foldersAbove(target).findLast((it) => !above.includes(it)) ?? target);
  return [...new Set(targets)];
}
