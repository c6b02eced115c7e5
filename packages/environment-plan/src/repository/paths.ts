import { resolvePath } from '@whoosh/stdx';

/** Stands for `github.workspace` in all texts. */
export const WORKSPACE = '${GITHUB_WORKSPACE}';

/** Returns the path from the root of the repository, or undefined when it is outside or not plain. */
export function pathInRepository(folder: string | undefined, path: string): string | undefined {
  const absolute = path.replace(/^\$\{?GITHUB_WORKSPACE\}?/, '/checkout');
  if (folder === undefined || /[$`*]|^[~-]/.test(absolute)) return undefined;
  return /^\/checkout(?:$|\/)(.*)/.exec(resolvePath(`/checkout/${folder}`, absolute))?.[1];
}
