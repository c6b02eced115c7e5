/** Generates values for a JSON Schema, and values that differ from it in one place. */
import * as fc from 'fast-check';
import { type Schema } from './api-document.ts';

/** Values of existing objects by the name of the parameter or field, so that requests reach more than a 404. */
export type KnownValues = Readonly<Record<string, readonly string[]>>;

const ARRAY_ITEMS_MAX = 4;

/** Texts that programs often handle wrongly. */
export const ODD_TEXTS = [
  '',
  ' ',
  '\0',
  'a\0b',
  '\uD800',
  '\uFEFF',
  '\u202Eabc',
  'e\u0301'.repeat(40),
  '👩‍👩‍👧‍👦',
  '../../etc/passwd',
  '..%2f..%2f',
  "' OR 1=1 --",
  '$(id)',
  '%s%n',
  'a\r\nX-Injected: 1',
  '__proto__',
  'constructor',
  'null',
  'NaN',
  '-1',
  '1e999',
  '99999999999999999999',
  'x'.repeat(5_000),
];

const ODD_VALUES: readonly unknown[] = [
  null,
  true,
  0,
  -1,
  1.5,
  2 ** 53,
  1e308,
  [],
  {},
  [[]],
  { toString: 1 },
  ...ODD_TEXTS,
];

/** Values that the schema allows. */
export function valueOf(schema: Schema, known: KnownValues, name = ''): fc.Arbitrary<unknown> {
  const value = plainValueOf(schema, known, name);
  const existing = known[name];
  if (existing === undefined || existing.length === 0 || schema['type'] !== 'string') return value;
  return fc.oneof({ weight: 3, arbitrary: fc.constantFrom(...existing) }, { weight: 1, arbitrary: value });
}

function plainValueOf(schema: Schema, known: KnownValues, name: string): fc.Arbitrary<unknown> {
  if ('const' in schema) return fc.constant(schema['const']);
  if (Array.isArray(schema['enum'])) return fc.constantFrom(...(schema['enum'] as unknown[]));
  if (Array.isArray(schema['anyOf']))
    return fc.oneof(...(schema['anyOf'] as Schema[]).map((one) => valueOf(one, known, name)));
  switch (schema['type']) {
    case 'string':
      return textOf(schema);
    case 'integer':
      return fc.integer({
        min: numberIn(schema, 'minimum', 0),
        max: numberIn(schema, 'maximum', 2 ** 31 - 1),
      });
    case 'number':
      return fc.double({
        min: numberIn(schema, 'minimum', -1e9),
        max: numberIn(schema, 'maximum', 1e9),
        noNaN: true,
      });
    case 'boolean':
      return fc.boolean();
    case 'null':
      return fc.constant(null);
    case 'array': {
      const minLength = numberIn(schema, 'minItems', 0);
      return fc.array(valueOf((schema['items'] ?? {}) as Schema, known, name), {
        minLength,
        maxLength: Math.max(
          minLength,
          Math.min(ARRAY_ITEMS_MAX, numberIn(schema, 'maxItems', ARRAY_ITEMS_MAX)),
        ),
      });
    }
    case 'object':
      return objectOf(schema, known);
    default:
      return fc.jsonValue({ maxDepth: 2 });
  }
}

function objectOf(schema: Schema, known: KnownValues): fc.Arbitrary<unknown> {
  const properties = Object.entries((schema['properties'] ?? {}) as Record<string, Schema>);
  return fc.record(Object.fromEntries(properties.map(([key, one]) => [key, valueOf(one, known, key)])), {
    requiredKeys: (schema['required'] ?? []) as string[],
    noNullPrototype: true,
  });
}

function textOf(schema: Schema): fc.Arbitrary<string> {
  const minLength = numberIn(schema, 'minLength', 0);
  const maxLength = numberIn(schema, 'maxLength', 200);
  switch (schema['format']) {
    case 'uuid':
      return fc.uuid();
    case 'uri':
      // An address of this machine where nothing listens, because WHOOSH sends requests to some of them.
      return fc.webPath().map((path) => `http://127.0.0.1:1${path}`);
    case 'date-time':
      return fc
        .date({ noInvalidDate: true, min: new Date(0), max: new Date(4e12) })
        .map((date) => date.toISOString());
    case 'date':
      return fc
        .date({ noInvalidDate: true, min: new Date(0), max: new Date(4e12) })
        .map((date) => date.toISOString().slice(0, 10));
    default:
  }
  if (typeof schema['pattern'] === 'string') return matching(schema['pattern'], minLength, maxLength);
  return fc.oneof(
    fc.string({ minLength, maxLength: Math.max(minLength, Math.min(maxLength, 60)) }),
    fc.string({ minLength, maxLength: Math.max(minLength, Math.min(maxLength, 60)), unit: 'binary' }),
    fc.constant('x'.repeat(maxLength)),
  );
}

/** fast-check cannot generate texts for lookaheads. So this removes them, and filters with the complete pattern. */
function matching(pattern: string, minLength: number, maxLength: number): fc.Arbitrary<string> {
  const complete = new RegExp(pattern, 'u');
  return fc
    .stringMatching(new RegExp(withoutLookaheads(pattern), 'u'), { maxLength: Math.min(maxLength, 300) })
    .filter((text) => text.length >= minLength && complete.test(text));
}

function withoutLookaheads(pattern: string): string {
  const start = pattern.indexOf('(?!');
  if (start === -1) return pattern;
  let end = start;
  let depth = 0;
  do {
    if (pattern[end] === '\\') end += 1;
    else if (pattern[end] === '(') depth += 1;
    else if (pattern[end] === ')') depth -= 1;
    end += 1;
  } while (depth > 0);
  return withoutLookaheads(pattern.slice(0, start) + pattern.slice(end));
}

/** Changes one field of an object: removes it, replaces its value, or adds an unknown one. */
export function changeOneField(value: unknown): fc.Arbitrary<unknown> {
  if (typeof value !== 'object' || value === null) return fc.constantFrom(...ODD_VALUES);
  const keys = Object.keys(value);
  const added = fc.constantFrom('unexpected', 'id', 'role', '__proto__', 'constructor', 'a\0b', '\uD800', '');
  const change = fc
    .tuple(added, fc.constantFrom(...ODD_VALUES))
    .map(([key, odd]) => Object.fromEntries([...Object.entries(value), [key, odd]]));
  if (keys.length === 0) return change;
  const key = fc.constantFrom(...keys);
  return fc.oneof(
    change,
    key.map((gone) => Object.fromEntries(Object.entries(value).filter(([name]) => name !== gone))),
    fc.tuple(key, fc.constantFrom(...ODD_VALUES)).map(([name, odd]) => ({ ...value, [name]: odd })),
  );
}

function numberIn(schema: Schema, name: string, otherwise: number): number {
  const value = schema[name];
  return typeof value === 'number' ? value : otherwise;
}
