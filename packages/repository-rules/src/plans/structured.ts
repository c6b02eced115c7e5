import { type Path, problemText, readYaml } from '@whoosh/yaml-files';
import * as z from 'zod';
import { type Reading } from './plan.ts';

const PROBLEMS_MAX = 10;
/** The gate tests contain files, so they can be longer than other YAML. */
const CHARACTERS_MAX = 8 * 1_048_576;

/** Only commands and ids change their meaning with a near miss. */
const isProse = (path: Path) =>
  !path.some((key) => key === 'run' || key === 'environment' || key === 'depends_on');

/** Reads YAML or JSON. The value is undefined when there are problems. */
export function readStructured<Value>(source: string, schema: z.ZodType<Value>): Reading<Value | undefined> {
  const { value, problems } = readYaml(source, schema, { isProse, charactersMax: CHARACTERS_MAX });
  return { value, problems: problems.slice(0, PROBLEMS_MAX).map((problem) => `${problemText(problem)}.`) };
}

/** A key without entries has the value null in YAML, and people write a single entry without brackets. */
export function listOf<Item>(item: z.ZodType<Item>, max: number): z.ZodType<Item[]> {
  return z.preprocess((value) => (value == null ? [] : [value].flat()), z.array(item).max(max));
}

export function duplicates(ids: readonly string[]): string[] {
  return [...new Set(ids.filter((id, at) => ids.indexOf(id) !== at))];
}
