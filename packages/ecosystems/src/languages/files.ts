/** What the languages tell from the path of a file. */
import { type Language } from './language.ts';
import { LANGUAGES } from './list.ts';
import { anyOf } from './patterns.ts';

const BY_ENDING = new Map(
  LANGUAGES.flatMap((language) => language.endings.map((ending) => [ending, language])),
);
const TYPE_TEST = anyOf(LANGUAGES.flatMap(({ typeTests = [] }) => typeTests));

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
  return TYPE_TEST.test(path);
}
