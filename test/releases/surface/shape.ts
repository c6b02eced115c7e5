/** One notation for requests, messages, settings and TypeScript types, so that one comparison serves all of them. */

export const LOWER_LIMITS = [
  'minimum',
  'exclusiveMinimum',
  'minLength',
  'minItems',
  'minProperties',
] as const;
export const UPPER_LIMITS = [
  'maximum',
  'exclusiveMaximum',
  'maxLength',
  'maxItems',
  'maxProperties',
] as const;
export const FORMS = ['format', 'multipleOf'] as const;
type Limit = (typeof LOWER_LIMITS)[number] | (typeof UPPER_LIMITS)[number];
type Form = (typeof FORMS)[number];

/** A set of values, with the keywords of JSON Schema where it has them. The empty shape stands for any value. */
export interface Shape extends Partial<Record<Limit, number>>, Partial<Record<Form, string | number>> {
  readonly type?: string;
  readonly enum?: readonly unknown[];
  /** A text must match all of them. */
  readonly patterns?: readonly string[];
  readonly anyOf?: readonly Shape[];
  /** The name of an optional field ends in `?`. */
  readonly fields?: Readonly<Record<string, Shape>>;
  /** Unknown fields are rejected. */
  readonly strict?: true;
  /** The items of an array, or the values of a record. */
  readonly items?: Shape;
  readonly keys?: Shape;
  /** The parameters of a function, as fields named by their position. */
  readonly parameters?: Shape;
  readonly result?: Shape;
}

/** What other programs may send to one part of the surface, and what they get from it. An empty entry only has to exist. */
export interface Entry {
  readonly accepts?: Shape;
  readonly gives?: Shape;
  /** What the user must provide, such as the settings without a default. */
  readonly needs?: readonly string[];
}

export type Direction = 'accepts' | 'gives';

/** Entries by kind and name, such as `route GET /api/v1/tasks`. */
export type Surface = Readonly<Record<string, Entry>>;

export function objectShape(fields: Iterable<readonly [string, Shape]>): Shape {
  return { type: 'object', fields: Object.fromEntries(fields) };
}

export function fieldName(name: string, isRequired: boolean): string {
  return isRequired ? name : `${name}?`;
}

/** Flattens nested unions, and merges the literals of one type into one enum. */
export function unionShape(shapes: readonly Shape[]): Shape {
  const variants = new Map<string, Shape>();
  for (const shape of shapes.flatMap((each) => each.anyOf ?? [each])) {
    const key = JSON.stringify({ ...shape, enum: shape.enum && [] });
    const values = [...(variants.get(key)?.enum ?? []), ...(shape.enum ?? [])];
    variants.set(key, shape.enum ? { ...shape, enum: [...new Set(values)] } : shape);
  }
  const anyOf = [...variants.values()];
  return anyOf.length === 1 ? (anyOf[0] as Shape) : { anyOf };
}
