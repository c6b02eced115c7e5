import {
  type Direction,
  fieldName,
  FORMS,
  LOWER_LIMITS,
  type Shape,
  unionShape,
  UPPER_LIMITS,
} from '../shape.ts';

export interface JsonSchema {
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly format?: string;
  readonly pattern?: string;
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly JsonSchema[];
  readonly oneOf?: readonly JsonSchema[];
  readonly allOf?: readonly JsonSchema[];
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly required?: readonly string[];
  readonly additionalProperties?: boolean | JsonSchema;
  readonly propertyNames?: JsonSchema;
  readonly items?: JsonSchema;
}

/**
 * Converts a JSON Schema. Limits are kept only for what is accepted, because they do not restrict a reader.
 * @param root the document that references point into
 */
export function schemaShape(schema: JsonSchema, direction: Direction, root: object = schema): Shape {
  const convert = (node: JsonSchema, open: readonly string[]): Shape => {
    const {
      $ref,
      type,
      properties,
      required = [],
      additionalProperties: others,
      propertyNames,
      items,
    } = node;
    // A recursive schema is followed once.
    if ($ref !== undefined) return open.includes($ref) ? {} : convert(resolve(root, $ref), [...open, $ref]);
    const inner = (each: JsonSchema): Shape => convert(each, open);
    const variants = node.anyOf ?? node.oneOf;
    if (variants) return unionShape(variants.map(inner));
    if (typeof type === 'object') return unionShape(type.map((each) => inner({ ...node, type: each })));
    const values = 'const' in node ? [node.const] : node.enum;
    const rest = items ?? (typeof others === 'object' ? others : undefined);
    const fields = Object.entries(properties ?? {}).map(
      ([name, each]) => [fieldName(name, required.includes(name)), inner(each)] as const,
    );
    return {
      ...((type ?? values) && { type: type ?? typeof values?.[0] }),
      ...(values && { enum: values }),
      ...(properties && { fields: Object.fromEntries(fields) }),
      ...(rest && { items: inner(rest) }),
      ...(direction === 'accepts' && {
        ...limits(node),
        ...(others === false && { strict: true }),
        ...(propertyNames && { keys: inner(propertyNames) }),
      }),
    };
  };
  return convert(schema, []);
}

function limits(node: JsonSchema): Shape {
  // Zod writes several patterns into `allOf`. The long pattern beside a standard format only spells out this format.
  const patterns = (node.allOf ?? (node.format === undefined ? [node] : [])).flatMap(
    ({ pattern }) => pattern ?? [],
  );
  const names: readonly string[] = [...LOWER_LIMITS, ...UPPER_LIMITS, ...FORMS];
  const kept = Object.entries(node).filter(
    ([name, value]) => names.includes(name) && Math.abs(Number(value)) !== Number.MAX_SAFE_INTEGER,
  );
  return { ...Object.fromEntries(kept), ...(patterns.length > 0 && { patterns }) };
}

function resolve(root: object, reference: string): JsonSchema {
  const found = reference
    .split('/')
    .slice(1)
    .reduce<unknown>((node, key) => (node as Record<string, unknown> | undefined)?.[key], root);
  if (found === undefined) throw new Error(`The reference ${reference} leads to no schema.`);
  return found as JsonSchema;
}
