/**
 * Text from outside as PostgreSQL and JSON accept it: without NUL, and without half a surrogate pair. Cleans all strings inside
 * objects and arrays as well.
 */
export function cleanText<T>(value: T): T {
  if (typeof value === 'string') return value.replaceAll('\0', '').toWellFormed() as T;
  if (Array.isArray(value)) return value.map(cleanText) as T;
  if (value === null || typeof value !== 'object') return value;
  return Object.fromEntries(Object.entries(value).map(([key, member]) => [key, cleanText(member)])) as T;
}
