import { lastUnits } from './truncate.ts';

const PATHS_MAX = 10;
const PATH_CHARACTERS_MAX = 70;

/** Paths for a notice. It says how many it does not name. */
export function pathList(paths: readonly string[]): string {
  const shown = paths.slice(0, PATHS_MAX).map((path) => {
    const end = path.length > PATH_CHARACTERS_MAX ? `…${lastUnits(path, PATH_CHARACTERS_MAX)}` : path;
    return `\`${end.replaceAll('`', "'").toWellFormed()}\``;
  });
  return `${shown.join(', ')}${paths.length > PATHS_MAX ? ` and ${paths.length - PATHS_MAX} more` : ''}`;
}
