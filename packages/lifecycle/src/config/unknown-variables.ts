import { editDistance, nearestName } from '@whoosh/stdx';
import { COMMAND_VARIABLE_NAMES, VARIABLE_NAMES } from './variable-names.ts';

export type EnvSource = Readonly<Record<string, string | undefined>>;

const OWN_PREFIX = /^(?:WHOOSH|BACKBEAT|DEV)_/;
const LONG_PREFIXES = ['WHOOSH', 'BACKBEAT'] as const;
const FILE_SUFFIX = '_FILE';
/** A name without our prefix can belong to another program. So it must be this long, and very near to one of ours. */
const FOREIGN_LENGTH_MIN = 8;
const PREFIX_EDITS_MAX = 2;

export interface UnknownVariable {
  readonly name: string;
  /** The known name that is probably correct. */
  readonly nearest?: string;
}

/**
 * Variables that look like ours, and that no process reads: with our prefixes in any case, with a misspelt prefix, or one letter
 * away from a known name.
 *
 * @param written names from a file that was written for WHOOSH. These are also reported when they only lack the prefix
 */
export function unknownVariables(
  knownNames: Iterable<string>,
  source: EnvSource,
  written: Pick<ReadonlySet<string>, 'has'> = new Set(),
): UnknownVariable[] {
  const known = new Set([...knownNames].flatMap((name) => [name, name + FILE_SUFFIX]));
  return Object.keys(source)
    .filter((name) => source[name] !== undefined && !known.has(name))
    .toSorted()
    .flatMap((name) => {
      const upper = name.toUpperCase().replaceAll(/[.-]/g, '_');
      const nearest = OWN_PREFIX.test(upper)
        ? nearestName(upper, known)
        : nearForeign(upper, known, written.has(name));
      if (nearest !== undefined) return [{ name, nearest }];
      return OWN_PREFIX.test(upper) ? [{ name }] : [];
    });
}

function nearForeign(name: string, known: ReadonlySet<string>, isWritten: boolean): string | undefined {
  const [first = ''] = name.split('_');
  const prefix = LONG_PREFIXES.find((own) => editDistance(first, own) <= PREFIX_EDITS_MAX);
  if (prefix !== undefined) return nearestName(prefix + name.slice(first.length), known);
  const completed = ['', 'WHOOSH_', 'BACKBEAT_'].map((own) => own + name).find((one) => known.has(one));
  if (isWritten && name.includes('_') && completed !== undefined) return completed;
  if (name.length < FOREIGN_LENGTH_MIN) return undefined;
  return [...known].find((one) => isOneEditAway(name, one));
}

/** Each agent compares its variables with all names. One edit keeps one half of a name, which is quick to check. */
function isOneEditAway(name: string, other: string): boolean {
  if (Math.abs(name.length - other.length) > 1) return false;
  const middle = Math.floor(name.length / 2);
  const keepsHalf = other.startsWith(name.slice(0, middle)) || other.endsWith(name.slice(middle + 1));
  return keepsHalf && editDistance(name, other) <= 1;
}

/**
 * One sentence for each variable that looks like a setting and is none.
 *
 * @param places by name: the file and line that set it
 */
export function unknownVariableWarnings(
  source: EnvSource,
  places: ReadonlyMap<string, string> = new Map(),
): string[] {
  return unknownVariables([...VARIABLE_NAMES, ...COMMAND_VARIABLE_NAMES], source, places).map(
    ({ name, nearest }) => {
      const place = places.has(name) ? `${places.get(name)}: ` : '';
      return `${place}${name} is no setting of WHOOSH. ${nearest === undefined ? 'Remove it, or check its spelling' : `Did you mean ${nearest}?`}`;
    },
  );
}
