/** Reads values from a parsed manifest, which can have any shape. */

export function valueAt(data: unknown, ...keys: readonly string[]): unknown {
  return keys.reduce<unknown>(
    (value, key) =>
      typeof value === 'object' && value !== null && Object.hasOwn(value, key)
        ? Reflect.get(value, key)
        : undefined,
    data,
  );
}

export function textAt(data: unknown, ...keys: readonly string[]): string | undefined {
  const value = valueAt(data, ...keys);
  return typeof value === 'string' ? value : undefined;
}

/** The texts in a list, or a single text. */
export function textsAt(data: unknown, ...keys: readonly string[]): string[] {
  return [valueAt(data, ...keys)].flat().filter((value) => typeof value === 'string');
}

export function keysAt(data: unknown, ...keys: readonly string[]): string[] {
  const value = valueAt(data, ...keys);
  return typeof value === 'object' && value !== null ? Object.keys(value) : [];
}
