import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { isInside } from '../backend.ts';

/** Landlock can only allow. So a folder with a hidden one in it is replaced by its other entries. A link gets the rights of its target. */
export function allExcept(path: string, hidden: readonly string[]): string[] {
  if (hidden.some((folder) => isInside(path, folder))) return [];
  if (!hidden.some((folder) => isInside(folder, path))) return [path];
  return readdirSync(path, { withFileTypes: true })
    .filter((entry) => !entry.isSymbolicLink())
    .flatMap(({ name }) => allExcept(join(path, name), hidden));
}
