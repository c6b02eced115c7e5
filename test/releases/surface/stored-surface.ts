/** The files in `releases/`: one line per entry, and each object that occurs more than once in a line of its own. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Shape, type Surface } from './shape.ts';

export const RELEASES_DIRECTORY = join(import.meta.dirname, 'releases');
/** A shorter shape is easier to read in its place than behind a name. */
const SHARED_CHARACTERS_MIN = 80;
const SHARED = 'shape ';

export interface Release {
  readonly commit: string;
  readonly surface: Surface;
}

/** Returns the releases, oldest first. Their files are named `<time>-<commit>.json`. */
export function readReleases(): Release[] {
  return readdirSync(RELEASES_DIRECTORY)
    .toSorted()
    .map((name) => ({
      commit: name.replaceAll(/^.*-|\.json$/g, ''),
      surface: parseSurface(readFileSync(join(RELEASES_DIRECTORY, name), 'utf8')),
    }));
}

export function formatSurface(surface: Surface): string {
  const entries = Object.entries(surface).toSorted(([a], [b]) => (a < b ? -1 : 1));
  const counts = new Map<string, number>();
  JSON.stringify(entries, (key, value: unknown) => {
    if (!isShape(key, value)) return value;
    const text = JSON.stringify(value);
    counts.set(text, (counts.get(text) ?? 0) + 1);
    // The parts of a repeated shape are written only once, so they are counted only once.
    return counts.get(text) === 1 ? value : undefined;
  });
  const names = new Map<string, string>();
  const shared = new Map<string, string>();
  const format = (root: unknown): string =>
    JSON.stringify(root, (key, value: unknown) => {
      if (value === root || !isShape(key, value)) return value;
      const text = JSON.stringify(value);
      if (counts.get(text) === 1 || text.length < SHARED_CHARACTERS_MIN) return value;
      if (!names.has(text)) {
        const name = freeName(value, shared);
        names.set(text, name);
        shared.set(name, '').set(name, format(value));
      }
      return { $ref: names.get(text) };
    });
  const lines = entries.map(([name, entry]) => `${JSON.stringify(name)}: ${format(entry)}`);
  const sharedLines = [...shared].map(([name, text]) => `${JSON.stringify(name)}: ${text}`);
  return `{\n${[...lines, ...sharedLines.toSorted()].join(',\n')}\n}\n`;
}

export function parseSurface(text: string): Surface {
  const stored = JSON.parse(text) as Record<string, unknown>;
  const expand = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(expand);
    if (typeof value !== 'object' || value === null) return value;
    if ('$ref' in value && typeof value.$ref === 'string') return expand(stored[value.$ref]);
    return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, expand(inner)]));
  };
  return expand(
    Object.fromEntries(Object.entries(stored).filter(([name]) => !name.startsWith(SHARED))),
  ) as Surface;
}

function isShape(key: string, value: unknown): value is Shape {
  if (typeof value !== 'object' || value === null || key === 'fields') return false;
  return typeof (value as Shape).type === 'string' || Array.isArray((value as Shape).anyOf);
}

/** Names a shape after its content, so that it has the same name in the files of different releases. */
function freeName(shape: Shape, taken: ReadonlyMap<string, string>): string {
  const main = shape.anyOf?.[0] ?? shape.items ?? shape;
  const words = main.enum ?? Object.keys(main.fields ?? {});
  const name = SHARED + (words.slice(0, 3).join(',') || (main.format ?? main.type ?? 'any'));
  let free = name;
  for (let count = 2; taken.has(free); count += 1) free = `${name} ${count}`;
  return free;
}
