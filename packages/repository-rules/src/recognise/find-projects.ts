import {
  type Ecosystem,
  type Folder,
  isPackageFolder,
  LINT_RULES,
  type Project,
  RECOGNISED,
} from '@whoosh/ecosystems';
import { type RepositoryFiles } from '../plan.ts';
import { WORKFLOWS } from './find-linters.ts';
import { RepositoryFolder } from './repository-folder.ts';
import { VERSION_FILES } from './version-files.ts';

const BUILD_TOOLS = RECOGNISED.filter(({ recogniser }) => recogniser.isFallback);
/** In each language, the first ecosystem that recognises a folder counts. */
const LANGUAGES = [
  ...Map.groupBy(
    RECOGNISED.filter((it) => !BUILD_TOOLS.includes(it)),
    (it) => it.basedOn ?? it,
  ).values(),
];

const FILES_READ_MAX = 150;
const FOLDERS_MAX = 30;
export const PROJECTS_MAX = 8;

/** The name becomes a part of commands, glob patterns and Markdown. */
const PLAIN_NAME = /^[\p{L}\p{N}_][\p{L}\p{N}_. -]{0,99}$/u;
const NOT_THE_PRODUCT =
  /^(docs?|documentation|website|site|examples?|samples?|demos?|playground|bench(es|marks?)?|perf|fuzz(ing)?|e2e|(.*[-_])?tests?|testdata|fixtures|templates?|scripts?|tools|ci|contrib|vendor|deps|external|(third|3rd)[-_]?party|dist|build)$/i;

export interface FoundProject extends Project {
  /** The name of its ecosystem. */
  readonly name: string;
  readonly folder: Folder;
}

/** The files whose texts `planEnvironment` needs. */
export function filesToRead(paths: readonly string[]): readonly string[] {
  const patterns = [WORKFLOWS, ...RECOGNISED.map(({ recogniser }) => recogniser.reads)];
  const wanted = foldersOf({ paths, texts: new Map() }).flatMap((folder) =>
    folder.paths
      .filter((path) => VERSION_FILES.includes(path) || patterns.some((it) => it.test(path)))
      .map((path) => folder.pathOf(path)),
  );
  const depth = (path: string): number => path.split('/').length;
  return [...new Set(wanted)].toSorted((a, b) => depth(a) - depth(b)).slice(0, FILES_READ_MAX);
}

/** Finds the projects in the root, and one folder down for the languages that have no check in the root. */
export function findProjects(files: RepositoryFiles): readonly FoundProject[] {
  const [root, ...below] = foldersOf(files);
  const hasCheck = (project: Project): boolean => project.checks.length > 0;
  const found = LANGUAGES.flatMap((ecosystems) => {
    const inRoot = recogniseFirst(ecosystems, root);
    if (inRoot.some(hasCheck)) return inRoot;
    return [...inRoot, ...below.flatMap((folder) => recogniseFirst(ecosystems, folder))];
  });
  const addBuildTools = (folder: Folder): void => {
    if (found.some((project) => project.folder === folder && hasCheck(project))) return;
    found.push(...recogniseFirst(BUILD_TOOLS, folder));
  };
  addBuildTools(root);
  const inRoot = found.filter((project) => project.folder === root);
  if (!inRoot.some(hasCheck)) below.forEach(addBuildTools);
  // Beside a main project, a folder without tests is not worth the risk that its install fails.
  const others = found.filter(
    (project) => project.folder !== root && (hasCheck(project) || !inRoot.some(hasCheck)),
  );
  return [...inRoot, ...others];
}

function recogniseFirst(ecosystems: readonly Ecosystem[], folder: Folder): FoundProject[] {
  for (const { name, recogniser } of ecosystems) {
    const project = recogniser.recognise(folder, LINT_RULES);
    if (project !== undefined) return [{ ...project, name, folder }];
  }
  return [];
}

function foldersOf(files: RepositoryFiles): [Folder, ...Folder[]] {
  const names = [...new Set(files.paths.flatMap((path) => markedFolder(path) ?? []))]
    .filter((name) => PLAIN_NAME.test(name) && mayHoldProduct(name))
    .toSorted()
    .slice(0, FOLDERS_MAX);
  return [new RepositoryFolder(files, ''), ...names.map((name) => new RepositoryFolder(files, name))];
}

/** Returns the folder of a file that lies one folder down, and marks a project. */
function markedFolder(path: string): string | undefined {
  const [folder, name, deeper] = path.split('/');
  if (name === undefined || deeper !== undefined) return undefined;
  return RECOGNISED.some(({ recogniser }) => recogniser.marker.test(name)) ? folder : undefined;
}

/** Returns false for a folder such as `docs`, `examples` or `vendor`. */
export function mayHoldProduct(name: string): boolean {
  return !NOT_THE_PRODUCT.test(name) && !isPackageFolder(name);
}
