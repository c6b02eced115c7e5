import { cleanFile } from '@whoosh/stdx';
import { parseDocument } from 'yaml';
import * as z from 'zod';
import { type Reading } from './plan.ts';

const ALIASES_MAX = 100;
const PROBLEMS_MAX = 10;

/** Reads YAML or JSON. The value is undefined when there are problems. */
export function readStructured<Value>(source: string, schema: z.ZodType<Value>): Reading<Value | undefined> {
  const document = parseDocument(cleanFile(source), { logLevel: 'error' });
  let content: unknown;
  try {
    if (document.errors[0] !== undefined) throw document.errors[0];
    content = document.toJS({ maxAliasCount: ALIASES_MAX });
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    return { value: undefined, problems: [`Its syntax is invalid: ${message.replace(/:?\n.*/s, '')}.`] };
  }
  const read = schema.safeParse(content);
  if (read.success) return { value: read.data, problems: [] };
  const problems = read.error.issues
    .slice(0, PROBLEMS_MAX)
    .map(({ path, message }) => `${z.core.toDotPath(path) || 'The file'}: ${message}.`);
  return { value: undefined, problems };
}

/** A key without entries has the value null in YAML, and people write a single entry without brackets. */
export function listOf<Item>(item: z.ZodType<Item>, max: number): z.ZodType<Item[]> {
  return z.preprocess((value) => (value == null ? [] : [value].flat()), z.array(item).max(max));
}

export function duplicates(ids: readonly string[]): string[] {
  return [...new Set(ids.filter((id, at) => ids.indexOf(id) !== at))];
}
