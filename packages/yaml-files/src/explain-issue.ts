import { nearestName } from '@whoosh/stdx';
import * as z from 'zod';
import { code, type Path, type Problem } from './problem.ts';

type Issue = z.core.$ZodIssue;
type Schema = z.core.$ZodType;

const TYPE_NAMES: Readonly<Record<string, string>> = {
  string: 'a text',
  array: 'a list',
  object: 'keys with values',
  record: 'keys with values',
  number: 'a number',
  int: 'a whole number',
  boolean: 'true or false',
};
/** Zod's own messages begin like this. A schema can have a better one. */
const DEFAULT_MESSAGE = /^Invalid (?:input|option|key)/;

/** Says in the terms of the file what the schema has rejected. The issue must contain its input. No message quotes a value. */
export function explainIssue(issue: Issue, root: Schema, above: Path = []): Problem[] {
  const path = [...above, ...issue.path];
  if (issue.code === 'unrecognized_keys')
    return issue.keys.map((key) => ({ path: [...path, key], message: unknownKey(key, root, path) }));
  if (!DEFAULT_MESSAGE.test(issue.message)) return [{ path, message: issue.message }];
  switch (issue.code) {
    case 'invalid_key':
      return issue.issues.slice(0, 1).map(({ message }) => ({ path, message }));
    case 'invalid_type':
      return [{ path, message: wrongType([expectedType(issue)], issue.input) }];
    case 'invalid_value': {
      const values = issue.values.map(String);
      if (issue.input === undefined)
        return [{ path, message: `this key is missing: write ${values.join(' or ')}` }];
      return [{ path, message: `expected ${values.join(' or ')}${didYouMean(issue.input, values)}` }];
    }
    case 'invalid_union': {
      const types = issue.errors.flat().map((inner) => (inner.path.length > 0 ? '' : expectedType(inner)));
      // The alternative with the type of the value is the one that the author meant.
      const meant = issue.errors
        .filter((all) => all.every((inner) => inner.path.length > 0 || expectedType(inner) === ''))
        .toSorted((one, other) => misfits(one) - misfits(other))[0];
      if (meant === undefined || (types.includes('a text') && isSplitText(issue.input)))
        return [{ path, message: wrongType(types.filter(Boolean), issue.input) }];
      return meant.flatMap((inner) => explainIssue(inner, root, path));
    }
    default:
      return [{ path, message: issue.message }];
  }
}

function misfits(issues: readonly Issue[]): number {
  return issues.flatMap((issue) => (issue.code === 'unrecognized_keys' ? issue.keys : [''])).length;
}

/** Returns an empty text for an issue of another kind. */
function expectedType(issue: Issue): string {
  if (issue.code === 'invalid_value') return issue.values.join(' or ');
  return issue.code === 'invalid_type' ? (TYPE_NAMES[issue.expected] ?? issue.expected) : '';
}

/** `echo "a: b"` is the key `echo "a` with the value `b"`. */
function isSplitText(input: unknown): boolean {
  const keys = typeof input === 'object' && input !== null ? Object.keys(input) : [];
  return keys.length === 1 && /[\s"']/.test(keys.join());
}

function wrongType(types: readonly string[], input: unknown): string {
  if (input === undefined) return 'this key is missing: add it, or check the indent of the keys around it';
  const expected = `expected ${types.join(', or ')}`;
  if (input === null) return `${expected}, and it is empty: write the value, or remove the line`;
  if (types.includes('a text')) {
    if (isSplitText(input))
      return `${expected}, but \`: \` inside it begins a key. Put the whole value into single quotes`;
    return `${expected} (put a text into quotes)`;
  }
  if (types.includes('a list')) return `${expected}: begin each entry with \`- \`, or write \`[a, b]\``;
  if (types.includes('keys with values'))
    return `${expected}: write \`key: value\`, with a space after the colon`;
  return types.includes('a number') ? `${expected}, such as 10 or 0.5, without a unit` : expected;
}

function didYouMean(given: unknown, known: readonly string[]): string {
  const nearest = typeof given === 'string' ? nearestName(given.toLowerCase(), known) : undefined;
  return nearest === undefined ? '' : ` (did you mean ${code(nearest)}?)`;
}

function unknownKey(key: string, root: Schema, path: Path): string {
  const known = keysAt(root, path);
  const inner = known.find((name) => keysAt(root, [...path, name]).includes(key));
  if (inner !== undefined) return `unknown key here: indent it below ${code(inner)}`;
  const nearest = didYouMean(key, known);
  if (nearest !== '') return `unknown key${nearest}`;
  if (/^\d+$/.test(key)) return 'unknown key: a comma ends a value, so write a number as 1.5 or 1000';
  const isAbove = path.some((_, length) => keysAt(root, path.slice(0, length)).includes(key));
  return `unknown key (the keys here are ${known.join(', ')})${isAbove ? '. If you mean the key of a level above, indent it less' : ''}`;
}

function keysAt(schema: Schema, path: Path): string[] {
  const [first, ...rest] = path;
  if (schema instanceof z.ZodObject) {
    if (first === undefined) return Object.keys(schema.shape);
    return Object.hasOwn(schema.shape, first) ? keysAt(schema.shape[String(first)] as Schema, rest) : [];
  }
  if (schema instanceof z.ZodUnion) return schema.options.flatMap((option) => keysAt(option, path));
  if (schema instanceof z.ZodPipe) return [...keysAt(schema.in, path), ...keysAt(schema.out, path)];
  if (schema instanceof z.ZodArray)
    return first === undefined ? [] : keysAt(schema.element, typeof first === 'number' ? rest : path);
  if (schema instanceof z.ZodRecord) return first === undefined ? [] : keysAt(schema.valueType, rest);
  const { innerType } = schema._zod.def as { innerType?: Schema };
  return innerType === undefined ? [] : keysAt(innerType, path);
}
