/** What the languages tell from the path of a file. */
import { type FileNames, type Language } from './language.ts';
import { LANGUAGES } from './list.ts';

const BY_ENDING = new Map(
  LANGUAGES.flatMap((language) => language.endings.map((ending) => [ending, language])),
);
/** Matches `cart.test.*`, `cart_spec.*`, `test_cart.*` and `tests.*`. */
const TEST_NAME = /[._-](?:tests?|spec|e2e)(?:-d)?\.\w+$|^tests?(?:[_-].*)?\.\w+$/;

export function findLanguage(path: string): Language | undefined {
  return BY_ENDING.get(/\.(\w+)$/.exec(path)?.[1] ?? '');
}

/** Removes the ending of a source file or of JSON: `lib/cart.rb` becomes `lib/cart`, and `shop.cart` stays. */
export function withoutEnding(path: string): string {
  return findLanguage(path) || path.endsWith('.json') ? path.slice(0, path.lastIndexOf('.')) : path;
}

/** Returns the folder for a file that stands for it, such as `cart/index.js`. Any other path stays. */
export function withoutIndexFile(path: string): string {
  const [, folder, stem] = /^(.*)\/(\w+)\.\w+$/.exec(path) ?? [];
  return folder !== undefined && LANGUAGES.some(({ indexFile }) => indexFile === stem) ? folder : path;
}

/** Whether only a type check judges this test file, and nothing runs it. */
export function isTypeTest(path: string): boolean {
  return matchesFiles('typeTests', path);
}

/** Whether any language has such a pattern for this name or path. */
export function matchesFiles(kind: Exclude<keyof FileNames, 'tests' | 'isEnforced'>, path: string): boolean {
  return LANGUAGES.some(({ files }) => files?.[kind]?.some(([pattern]) => pattern.test(path)));
}

/** @param name the name of a file, without its folder */
export function isTestName(name: string): boolean {
  const { tests = [], isEnforced } = findLanguage(name)?.files ?? {};
  return tests.some(([pattern]) => pattern.test(name)) || (!isEnforced && TEST_NAME.test(name));
}
