/** Chooses the checks that a change needs. */
import {
  type Check,
  concerns,
  isWithin,
  REFERENCE,
  type Reference,
  referencedPaths,
} from '@whoosh/environment-plan';
import { type Repository } from '@whoosh/workspace/git';

/** A project that leads to more folders and files counts as using all. */
const REFERENCED_MAX = 200;

/** The guessed `paths` of a project know only its manifests, so its sources are searched too before its check is left out. */
export async function findNeeded(
  repository: Repository,
  checks: readonly Check[],
  head: string,
  changed: readonly string[],
): Promise<Check[]> {
  const usesChanged = async (folder: string): Promise<boolean> => {
    const seen = new Set<string>();
    let next = [folder];
    while (next.length > 0) {
      for (const path of next) seen.add(path);
      // An import can leave out the ending of its file.
      const isChanged = (it: string) =>
        changed.some((path) => isWithin(path, it) || path.startsWith(`${it}.`));
      if (next.some(isChanged) || seen.size > REFERENCED_MAX) return true;
      const places = [...next.map((it) => `:(literal)${it}`), ':(exclude)*.md'];
      const search = ['grep', '-IEoz', '-e', REFERENCE, head, '--', ...places];
      const found = (await repository.run(search, { accept: [0, 1] })).matchAll(/^\w+:([^\0]*)\0(.*)/gm);
      const references = Array.from(found, ([, file = '', text = '']): Reference => [file, text]);
      next = [...new Set(next.flatMap((it) => referencedPaths(it, references))).difference(seen)];
    }
    return false;
  };
  const searched = new Map<string, Promise<boolean>>();
  const uses = (folder: string) => searched.getOrInsertComputed(folder, usesChanged);
  const needed: Check[] = [];
  for (const check of checks)
    if (concerns(check, changed) || (check.nestedIn !== undefined && (await uses(check.nestedIn))))
      needed.push(check);
  return needed;
}
