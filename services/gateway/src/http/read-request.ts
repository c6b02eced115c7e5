import { type Request } from 'express';
import type * as z from 'zod';
import { HttpError } from '../domain/failure.ts';
import { coerceTexts, fieldProblems, type FieldProblem } from '../domain/coerce.ts';
import { textProblems } from '../domain/text-check.ts';
import { inputOf, splitRequest, type Route } from '../routes/route.ts';

/**
 * Returns a function that builds the request of a route from path, query and body. It validates with the schema that the called
 * service uses too, and throws an HttpError that names each invalid field.
 */
export function requestReader(route: Route, onUnknownField: (field: string) => void) {
  const { fromPath, fromInput } = splitRequest(route);
  const input = inputOf(route);
  const params = Object.entries(route.params ?? {});

  return (request: Request): Readonly<Record<string, unknown>> => {
    const path = Object.fromEntries(params.map(([name, field]) => [field, request.params[name]]));
    const pathFields = validate(fromPath, coerceTexts(fromPath, path), 'path');
    const given =
      input === 'query' ? coerceTexts(fromInput, singleTexts(request)) : bodyOf(request, route, fromInput);
    return { ...validate(fromInput, given, input), ...pathFields };
  };

  function bodyOf(request: Request, { lenient }: Route, schema: z.ZodObject): Record<string, unknown> {
    const body: unknown = request.body;
    if (typeof body !== 'object' || body === null || Array.isArray(body)) {
      throw new HttpError('invalid_argument', 'The body must be a JSON object.');
    }
    if (!lenient) return { ...body };
    const entries = Object.entries(body);
    for (const [name] of entries) if (!Object.hasOwn(schema.shape, name)) onUnknownField(name);
    return Object.fromEntries(entries.filter(([name]) => Object.hasOwn(schema.shape, name)));
  }
}

function singleTexts(request: Request): Record<string, string> {
  const texts: Record<string, string> = {};
  for (const [name, value] of Object.entries(request.query)) {
    if (typeof value !== 'string')
      throw invalid('query', [{ field: name.slice(0, 200), problem: 'given more than once' }]);
    texts[name] = value;
  }
  return texts;
}

function validate(schema: z.ZodObject, value: unknown, where: Part): Record<string, unknown> {
  const read = schema.safeParse(value);
  if (!read.success) throw invalid(where, fieldProblems(read.error));
  const unstorable = textProblems(read.data);
  if (unstorable.length > 0) throw invalid(where, unstorable);
  return read.data;
}

type Part = 'path' | 'query' | 'body';

/** The sentence names the fields too, because many clients show only the sentence. */
function invalid(where: Part, fields: readonly FieldProblem[]): HttpError {
  const named = fields
    .slice(0, 3)
    .map(({ field, problem }) => `${field}: ${problem}`)
    .join('; ');
  return new HttpError('invalid_argument', `The ${where} of the request is invalid. ${named}`, { fields });
}
