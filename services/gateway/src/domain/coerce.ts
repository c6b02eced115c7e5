import * as z from 'zod';

/**
 * Converts the texts of a path or a query to the types of the schema's fields: numbers, booleans, and lists with commas. A text that cannot be converted
 * stays a text. The schema then rejects it with its own message.
 */
export function coerceTexts(
  schema: z.ZodObject,
  texts: Readonly<Record<string, unknown>>,
): Record<string, unknown> {
  return Object.fromEntries(
    Object.entries(texts).map(([name, text]) => {
      const field = Object.hasOwn(schema.shape, name) ? schema.shape[name] : undefined;
      return [name, field && typeof text === 'string' ? coerceText(innermost(field), text) : text];
    }),
  );
}

function coerceText(field: z.core.$ZodType, text: string): unknown {
  if (field instanceof z.ZodNumber) return /^-?\d+(\.\d+)?$/.test(text) ? Number(text) : text;
  if (field instanceof z.ZodBoolean) return text === 'true' ? true : text === 'false' ? false : text;
  if (field instanceof z.ZodArray) return text === '' ? [] : text.split(',');
  return text;
}

function innermost(field: z.core.$ZodType): z.core.$ZodType {
  let inner = field;
  while (inner instanceof z.ZodOptional || inner instanceof z.ZodDefault || inner instanceof z.ZodNullable) {
    inner = inner.unwrap();
  }
  return inner;
}

export interface FieldProblem {
  readonly field: string;
  readonly problem: string;
}

/** Lists the invalid fields of a request. Does not contain their values, which can be secret. */
export function fieldProblems(error: z.ZodError): FieldProblem[] {
  return error.issues.slice(0, 20).flatMap((issue) => {
    if (issue.code === 'unrecognized_keys') {
      return issue.keys.slice(0, 20).map((key) => ({
        field: [...issue.path, key].join('.').slice(0, 200),
        problem: 'unknown field',
      }));
    }
    return [{ field: issue.path.join('.') || 'body', problem: issue.message }];
  });
}
