import { type RepositoryFiles } from '../plan.ts';
import { cargo } from './ecosystems/cargo.ts';
import { cmake } from './ecosystems/cmake.ts';
import { go } from './ecosystems/go.ts';
import { gradle } from './ecosystems/gradle.ts';
import { make } from './ecosystems/make.ts';
import { maven } from './ecosystems/maven.ts';
import { node } from './ecosystems/node.ts';
import { pip } from './ecosystems/pip.ts';
import { poetry } from './ecosystems/poetry.ts';
import { uv } from './ecosystems/uv.ts';
import { WORKFLOWS } from './find-linters.ts';
import { type Ecosystem, Folder, type Project } from './project.ts';
import { VERSION_FILES } from './version-files.ts';

/** In each language, the first ecosystem that recognises a folder counts. */
const LANGUAGES: readonly (readonly Ecosystem[])[] = [
  [node],
  [uv, poetry, pip],
  [go],
  [cargo],
  [maven, gradle],
];
/** Projects of all languages have these files, so they count only where nothing else has a check. */
const BUILD_TOOLS: readonly Ecosystem[] = [cmake, make];

const FILES_READ_MAX = 150;
const FOLDERS_MAX = 30;
export const PROJECTS_MAX = 8;

const MANIFEST =
  /^([^/]+)\/(package\.json|pyproject\.toml|setup\.py|requirements[^/]*\.txt|go\.mod|Cargo\.toml|pom\.xml|(build|settings)\.gradle(\.kts)?|CMakeLists\.txt|(GNUm|M|m)akefile)$/;
/** The name becomes a part of commands, glob patterns and Markdown. */
const PLAIN_NAME = /^[\p{L}\p{N}_][\p{L}\p{N}_. -]{0,99}$/u;
export const NOT_THE_PRODUCT =
  /^(docs?|documentation|website|site|examples?|samples?|demos?|playground|bench(es|marks?)?|perf|fuzz(ing)?|e2e|(.*[-_])?tests?|testdata|fixtures|templates?|scripts?|tools|ci|contrib|vendor|deps|external|(third|3rd)[-_]?party|node_modules|dist|build)$/i;

export interface FoundProject extends Project {
  readonly folder: Folder;
}

/** The files whose texts `planEnvironment` needs. */
export function filesToRead(paths: readonly string[]): readonly string[] {
  const patterns = [
    VERSION_FILES,
    WORKFLOWS,
    ...[...LANGUAGES.flat(), ...BUILD_TOOLS].map(({ reads }) => reads),
  ];
  const wanted = foldersOf({ paths, texts: new Map() }).flatMap((folder) =>
    folder.paths.filter((path) => patterns.some((it) => it.test(path))).map((path) => folder.pathOf(path)),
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
  for (const ecosystem of ecosystems) {
    const project = ecosystem.recognise(folder);
    if (project !== undefined) return [{ ...project, folder }];
  }
  return [];
}

function foldersOf(files: RepositoryFiles): [Folder, ...Folder[]] {
  const names = [...new Set(files.paths.flatMap((path) => MANIFEST.exec(path)?.[1] ?? []))]
    .filter((name) => PLAIN_NAME.test(name) && !NOT_THE_PRODUCT.test(name))
    .toSorted()
    .slice(0, FOLDERS_MAX);
  return [new Folder(files, ''), ...names.map((name) => new Folder(files, name))];
}
