/** Settings whose value is the path of a YAML file, or the YAML itself. */
import { readFileSync } from 'node:fs';

/** An entry has a colon before a space or at its end. A file without entries is blank, or begins with a comment or a brace. */
export function isYamlContent(value: string): boolean {
  return /:(?:\s|$)|\n|^\s*(?:[#{]|$)/.test(value);
}

/** Returns the YAML without a byte order mark. Throws when the file cannot be read. */
export function readPathOrContent(value: string): string {
  if (isYamlContent(value)) return value.replace(/^\uFEFF/, '');
  const bytes = readFileSync(value);
  // Windows PowerShell writes UTF-16. The decoder removes the byte order mark.
  return new TextDecoder(bytes[0] === 0xff && bytes[1] === 0xfe ? 'utf-16le' : 'utf-8').decode(bytes);
}
