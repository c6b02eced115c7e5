import { findLanguage, keysAt, programNamed, valueAt } from '@whoosh/ecosystems';
import { chooseServer } from '@whoosh/ecosystems/servers';
import { type Contexts, fillValue } from './expressions.ts';

/** GitHub has the same limit. */
const ENTRIES_MAX = 256;
/** A further version can have steps of its own, or replace one that cannot run. */
const VERSIONS_TRIED_MAX = 8;
const ENTRIES_TRIED_MAX = 20;
/** Examples: `3.12`, `18.x` and `Node.js 18.x`. */
const VERSION = /^(?:[a-z.]+ (?=\d+\.))?(\d+(?:\.\d+)*)(?:\.x)?$/i;
/** Matches entries such as `{"version":"3.15-dev"}`, whose tools conda-forge lacks. */
const UNSTABLE =
  /nightly|beta|alpha|canary|pypy|-dev"|-rc|\dt"|"(?:head|main|master|tip|next)"|"experimental":true/;

const VERSION_KEY =
  /version|^(?:os|platform|system|arch\w*|runner|runs-on|image|container|distribution|goos|goarch|experimental)$/i;
const VERSION_VALUE =
  /^(?:\D*\d+\.[\dx*].*|(?:\w+:|py|node|jdk|[v^~<>=]*)\d+(?:-\w+)?|(?:\w+:)?(?:latest|lts.*)|(?:old)?stable|current|node|\*|(?:ubuntu|linux).*)$/i;
/** The numbers of such a key are no versions. */
const PART_KEY = /shard|part|group|chunk|index|suite|split/i;

type Entry = Readonly<Record<string, unknown>>;

/** Returns the entries of a matrix, best first: stable before experimental, the newest of a list of versions, and else in their order. */
export function listEntries(written: unknown, contexts: Contexts): Entry[] {
  const matrix = fillValue(written, contexts);
  const list = (key: string): unknown[] =>
    [fillValue(valueAt(matrix, key), contexts) ?? []]
      .flat()
      .slice(0, ENTRIES_MAX)
      .map((it) => fillValue(it, contexts));
  const axes = keysAt(matrix).filter((key) => key !== 'include' && key !== 'exclude');
  let product: Entry[] = axes.length === 0 ? [] : [{}];
  for (const axis of axes) {
    const values = newestFirst(list(axis));
    product = product
      .flatMap((entry) => values.map((value) => ({ ...entry, [axis]: value })))
      .slice(0, ENTRIES_MAX);
  }
  const excluded = list('exclude');
  product = product.filter((entry) => !excluded.some((other) => agree(entry, other, keysAt(other))));
  const added: Entry[] = [];
  for (const other of list('include').filter((it) => typeof it === 'object')) {
    const shared = keysAt(other).filter((key) => axes.includes(key));
    const fits = (entry: Entry): boolean => agree(entry, other, shared);
    if (product.some(fits)) product = product.map((entry) => (fits(entry) ? { ...entry, ...other } : entry));
    else added.push({ ...other });
  }
  const all = [...product, ...added];
  const unstable = findUnstable(all);
  return all.length === 0 ? [{}] : [...all.filter((it) => !unstable.includes(it)), ...unstable];
}

/** Matches `3.12` and `py312`. A plain number, or a name such as `v2`, can be anything. */
export function isVersionText(text: string): boolean {
  return VERSION_VALUE.test(text) && !/^v?\d+$|^node$|[/ ][a-z-]/i.test(text);
}

/** Only a key with the name of a version, or with a version among its values, counts. Elsewhere, `main` and `beta` are ordinary names. */
function findUnstable(all: readonly Entry[]): Entry[] {
  const isVersion = ([key, value]: [string, unknown]): boolean =>
    VERSION_KEY.test(key) || (!PART_KEY.test(key) && /\d|stable|latest|nightly/.test(JSON.stringify(value)));
  const keys = new Set(all.flatMap((entry) => Object.entries(entry).filter(isVersion)).map(([key]) => key));
  const versionsOf = (entry: Entry) => Object.entries(entry).filter(([key]) => keys.has(key));
  return all.filter((entry) => UNSTABLE.test(JSON.stringify(Object.fromEntries(versionsOf(entry)))));
}

/** The plain numbers of such a key are versions. */
function namesTool(key: string): boolean {
  return (
    /^(?:v|ver|jdk|py|pg)$/.test(key) || Boolean(findLanguage(key) ?? programNamed(key) ?? chooseServer(key))
  );
}

/** Returns what tells an entry from the others apart from versions and systems, such as `suite: api`. */
function describeEntry(entry: Entry): string {
  const describe = ([key, value]: [string, unknown]): string[] => {
    if (VERSION_KEY.test(key)) return [];
    if (typeof value === 'object') return Object.entries(value ?? {}).flatMap(describe);
    const text = String(value as string);
    const isVersion =
      !PART_KEY.test(key) &&
      (namesTool(key.toLowerCase()) && !/^[01]$/.test(text) ? VERSION_VALUE.test(text) : isVersionText(text));
    // An image such as `mysql:8` has more than a version.
    const rest = isVersion ? /^(\w+):/.exec(text)?.[1] : text;
    return rest === undefined ? [] : [`${key}: ${rest}`];
  };
  return Object.entries(entry).flatMap(describe).join(', ');
}

/** Keeps the first entries, and the first of each further kind. An unstable version has no kind. */
export function entriesToTry(entries: readonly Entry[]): { matrix: Entry; kind: string | undefined }[] {
  const unstable = findUnstable(entries);
  const kinds = entries.map((it) => (unstable.includes(it) ? undefined : describeEntry(it)));
  return entries
    .map((matrix, index) => ({ matrix, kind: kinds[index] }))
    .filter(({ kind }, index) => index < VERSIONS_TRIED_MAX || kinds.indexOf(kind) === index)
    .slice(0, ENTRIES_TRIED_MAX);
}

function agree(entry: Entry, other: unknown, keys: readonly string[]): boolean {
  const text = (data: unknown, key: string): string =>
    JSON.stringify([valueAt(data, key)]).replaceAll('"', '');
  return keys.every((key) => text(entry, key) === text(other, key));
}

function newestFirst(values: readonly unknown[]): unknown[] {
  const versions = values.filter((it) => typeof it !== 'object' && VERSION.test(String(it as string)));
  const numberOf = (version: unknown): string => String(version).replace(VERSION, '$1');
  return [
    ...versions.toSorted((one, other) =>
      numberOf(other).localeCompare(numberOf(one), 'en', { numeric: true }),
    ),
    ...values.filter((it) => !versions.includes(it)),
  ];
}
