/** Settings whose value is the path of a YAML file, or the YAML itself. */
import { cleanFile } from '@whoosh/stdx';
import { readTextFile } from './read-files.ts';

/** An entry has a colon before a space or at its end. A file without entries is blank, or begins with a comment or a brace. */
export function isYamlContent(value: string): boolean {
  return /:(?:\s|$)|\n|^\s*(?:[#{]|$)/.test(value);
}

/** Returns the YAML. Throws a ConfigError when the file cannot be read. */
export function readPathOrContent(value: string): string {
  return isYamlContent(value) ? cleanFile(value) : readTextFile(value);
}
