/** Regular expressions, each with a text that it matches. The expressions are joined, so they have no flags and no numbered back references. */
export type Patterns = readonly (readonly [pattern: RegExp, example: string])[];

/** One expression that matches what any of the patterns matches. */
export function anyOf(patterns: Patterns, flags = ''): RegExp {
  return new RegExp([...new Set(patterns.map(([{ source }]) => source))].join('|') || '(?!)', flags);
}
