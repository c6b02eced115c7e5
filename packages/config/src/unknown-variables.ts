import { type EnvSource } from './env.ts';
import { nearestName } from '@whoosh/stdx';

const OWN_PREFIXES = ['WHOOSH_', 'BACKBEAT_'] as const;
const FILE_SUFFIX = '_FILE';

export interface UnknownVariable {
  readonly name: string;
  /** The known name that is probably correct. */
  readonly nearest?: string;
}

/** Variables with our prefixes that no process reads. Most of them are misspelt, so each service warns about them at start. */
export function unknownVariables(knownNames: Iterable<string>, source: EnvSource): UnknownVariable[] {
  const known = new Set([...knownNames].flatMap(withFile));
  return Object.keys(source)
    .filter((name) => source[name] !== undefined && OWN_PREFIXES.some((prefix) => name.startsWith(prefix)))
    .filter((name) => !known.has(name))
    .toSorted()
    .map((name) => {
      const nearest = nearestName(name, known);
      return nearest === undefined ? { name } : { name, nearest };
    });
}

function withFile(name: string): string[] {
  return [name, name + FILE_SUFFIX];
}
