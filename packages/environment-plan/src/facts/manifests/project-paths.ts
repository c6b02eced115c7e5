import { type Folder, listsDependencies, type Project, SOURCE_KINDS } from '@whoosh/ecosystems';
import { type RepositoryFiles } from '../../plan/plan.ts';
import { REFERENCE, referencedPaths } from './references.ts';
import { foldersAbove, isWithin } from '../../repository/repository-folder.ts';

/** With fewer exclusions a check only runs more often, and its patterns fit into `.whoosh.yaml`. */
const EXCLUSIONS_MAX = 100;

type Located = Project & { readonly folder: Folder };

/**
 * Returns a function for the `paths` of a nested project. Any file concerns it, except documentation and the code of projects that its manifests
 * do not lead to. The function returns undefined when they lead to the root.
 */
export function concernedPaths(
  projects: readonly Located[],
  files: RepositoryFiles,
): (project: Located) => string[] | undefined {
  const folders = new Set(projects.map(({ folder }) => folder.name).filter(Boolean));
  const references = [...files.texts].flatMap(([file, text]) =>
    file.includes('/')
      ? (text.match(new RegExp(REFERENCE, 'gm')) ?? []).map((found) => [file, found] as const)
      : [],
  );
  let ofRoot: string[] | undefined;
  return ({ folder }) => {
    // A set also visits what is added during the loop.
    const used = new Set([folder.name]);
    for (const each of used) for (const path of referencedPaths(each, references)) used.add(path);
    if (used.has('')) return undefined;
    ofRoot ??= codeOfRoot(projects, folders, files.paths);
    const others = [...ofRoot, ...folders].filter(
      (other) => !used.values().some((it) => isWithin(other, it)),
    );
    return ['**', '!**.md', ...others.slice(0, EXCLUSIONS_MAX).map((it) => `!${it}`), ...used];
  };
}

/** Returns patterns for the entries of the root that hold code of its own projects, and no other code. */
function codeOfRoot(
  projects: readonly Located[],
  folders: ReadonlySet<string>,
  paths: readonly string[],
): string[] {
  const own = SOURCE_KINDS.filter(({ ending }) =>
    projects.some(
      ({ folder, extension = '', checks }) =>
        folder.name === '' && checks.length > 0 && ending.test(extension),
    ),
  );
  if (own.length === 0) return [];
  const [found, shared] = [
    new Set(paths.filter((it) => !it.includes('/') && listsDependencies(it))),
    new Set<string>(),
  ];
  for (const path of paths) {
    const above = foldersAbove(path);
    const kind = !above.some((it) => folders.has(it)) && SOURCE_KINDS.find(({ ending }) => ending.test(path));
    if (kind) (own.includes(kind) ? found : shared).add(above.at(-2) ?? path.replace(/.*\./, '*.'));
  }
  return [...found.difference(shared)].filter((it) => /^(\*\.)?[\w.-]+$/.test(it));
}
