/** Queries about the imports of a file. */
import { findLanguage, withoutEnding, withoutIndexFile } from './files.ts';
import { LANGUAGES } from './list.ts';
import { findNames } from './messages.ts';
import { anyOf } from './patterns.ts';
import { quotedPaths, type Reference, resolveFrom } from './references.ts';

const KEYWORDS = new Set(['import', 'from', 'as', 'const', 'let', 'var', 'require']);

/** The endings of the files whose imports `importsFile` can follow. */
export const IMPORTER_ENDINGS = LANGUAGES.flatMap(({ imports, endings }) => (imports ? endings : []));

/** The path by which a file is imported: `src/cart` for `src/cart.js` and for `src/cart/index.js`. */
export function modulePath(path: string): string {
  const folder = findLanguage(path)?.importsFolders ? path.replace(/\/[^/]+$/, '') : withoutIndexFile(path);
  return folder === path ? withoutEnding(path) : folder;
}

/** Whether the line has a relative path to the file, in quotes. */
export function quotesFile({ path, line }: Reference, file: string): boolean {
  return quotedPaths(line).some((quoted) => modulePath(resolveFrom(path, quoted)) === modulePath(file));
}

export function importsFile(reference: Reference, file: string): boolean {
  const imports = findLanguage(reference.path)?.imports;
  if (imports !== 'relative paths') return imports?.(reference, modulePath(file)) ?? false;
  return /\b(?:from|import|require\w*|include)\b/.test(reference.line) && quotesFile(reference, file);
}

/**
 * Removes the imports that have failed according to the output: the whole statement for a missing module, and only the name for a missing export.
 * All lines keep their numbers. `removed` has the names that the file no longer imports.
 */
export function withoutFailedImports(
  path: string,
  text: string,
  output: string,
): { text: string; removed: string[] } {
  const modules = findNames('missingModule', output).map(lastPart);
  const exports = findNames('missingExport', output);
  const importStatements = anyOf(findLanguage(path)?.importStatements ?? []);
  const removed: string[] = [];
  const kept = text.replaceAll(new RegExp(importStatements, 'gm'), (statement) => {
    const module = lastPart(importStatements.exec(statement)?.groups?.['module'] ?? '');
    const shorter = exports.reduce(withoutName, statement).replace(/, *$/, '');
    const rest = modules.includes(module) || /import[\s()]*$/.test(shorter) ? '' : shorter;
    removed.push(...importedNames(statement).difference(importedNames(rest)));
    return rest + '\n'.repeat(statement.split('\n').length - rest.split('\n').length);
  });
  return { text: kept, removed };
}

/** Returns `cart` for `../shop/cart.js` and for `shop.cart`, because an error can name a module in another way than its import. */
function lastPart(module: string): string {
  return module.includes('/') ? module.replaceAll(/^.*\/|\.\w+$/g, '') : module.replace(/^.*\./, '');
}

/** Removes `total,` or `total as sum,`, but no module of that name. */
function withoutName(statement: string, name: string): string {
  return statement.replace(new RegExp(String.raw`(?<![\w./'"-])${name}\b(?! import)(?: as \w+)? *,?`), '');
}

function importedNames(statement: string): Set<string> {
  return new Set(statement.replaceAll(/['"].*?['"]|^from \S+/g, '').match(/\w+/g)).difference(KEYWORDS);
}
