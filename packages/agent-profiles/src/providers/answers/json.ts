/** Reads JSON of another program, in which any field can be missing or have another type. */
export type Json = Readonly<Record<string, unknown>>;

/** @param path such as `choices.0.delta` */
export function at(value: unknown, path: string): unknown {
  return path.split('.').reduce<unknown>((inner, name) => (inner as Json | null | undefined)?.[name], value);
}

export function listAt(value: unknown, path: string): readonly unknown[] {
  const list = at(value, path);
  return Array.isArray(list) ? list : [];
}

export function textAt(value: unknown, path: string): string | undefined {
  const text = at(value, path);
  return typeof text === 'string' && text !== '' ? text : undefined;
}

export type Headers = Readonly<Record<string, string | string[] | undefined>>;
