import { type LookupAddress, type LookupAllOptions, type LookupOptions } from 'node:dns';

const SHARED_MS = 2_000;
const NAMES_MAX = 100;

type Lookup<Options> = (name: string, options: Options) => Promise<LookupAddress[]>;

/**
 * Lets connections that begin together share one lookup. A package manager opens dozens at once. Name servers drop a part of such a burst, and
 * each lost answer holds up all other lookups of the process for seconds.
 */
export function shareLookups(lookup: Lookup<LookupAllOptions>): Lookup<LookupOptions> {
  const shared = new Map<string, Promise<LookupAddress[]>>();
  return (name, options) => {
    const key = JSON.stringify([name, options]);
    const result = shared.get(key) ?? lookup(name, { ...options, all: true });
    if (!shared.has(key) && shared.size < NAMES_MAX) {
      const forget = (): boolean => shared.delete(key);
      shared.set(key, result);
      result.then(() => setTimeout(forget, SHARED_MS).unref(), forget);
    }
    return result;
  };
}
