import { parseDocument } from 'yaml';
import * as z from 'zod';
import { text } from '@whoosh/contracts';

const CHECKS_MAX = 50;
const PATTERNS_MAX = 200;

const Command = z.string().min(1).max(10_000);
const Patterns = z.array(z.string().min(1).max(1_000)).max(PATTERNS_MAX).default([]);

const RulesFile = z.strictObject({
  setup: Command.optional(),
  checks: z
    .array(z.union([Command, z.strictObject({ name: text(200).min(1), run: Command })]))
    .max(CHECKS_MAX)
    .optional(),
  secrets: z.array(z.string()).optional(),
  image: z.string().optional(),
  branch_prefix: z.string().optional(),
  agent: z.string().min(1).max(32).optional(),
  limits: z
    .strictObject({
      turn_minutes: z.number().positive().optional(),
      task_minutes: z.number().positive().optional(),
      files: z.int().min(1).optional(),
    })
    .default({}),
  paths: z.strictObject({ protected: Patterns, allowed: Patterns }).prefault({}),
});
export type RulesFile = z.infer<typeof RulesFile>;

/**
 * Returns a text with the problem when the file is invalid.
 *
 * @param source the file's text; undefined when the repository has no such file
 */
export function readRulesFile(source: string | undefined): RulesFile | string {
  const document = parseDocument(source ?? '');
  const [broken] = document.errors;
  if (broken !== undefined) return `it is not valid YAML: ${broken.message.split('\n')[0]}`;
  const read = RulesFile.safeParse(document.toJS({ maxAliasCount: 100 }) ?? {});
  if (read.success) return read.data;
  return read.error.issues
    .map(({ path, message }) => `${path.join('.') || 'the file'}: ${message}`)
    .join('; ');
}
