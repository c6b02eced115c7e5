import { sha256Hex } from './hash.ts';

const MARK_CHARACTERS = 12;

/**
 * Encloses a text that other people wrote in marks, so that it cannot pretend to end: the marks contain a hash of the text itself.
 *
 * @param name such as `order`: the marks are `<order-1f…>` and `</order-1f…>`
 */
export function delimit(name: string, text: string): string {
  const mark = `${name}-${sha256Hex(text).slice(0, MARK_CHARACTERS)}`;
  return `<${mark}>\n${text}\n</${mark}>`;
}
