import {
  type Ecosystem,
  type Folder,
  isListedFolder,
  LINT_RULES,
  type Project,
  RECOGNISED,
} from '@whoosh/ecosystems';
import { type RepositoryFiles } from '../../plan/plan.ts';
import { projectFolders } from './project-folders.ts';
import { concernedPaths } from './project-paths.ts';
import { isWithin } from '../../repository/repository-folder.ts';

const BUILD_TOOLS = RECOGNISED.filter(({ recogniser }) => recogniser.isFallback);
/** In each language, the first ecosystem that recognises a folder counts. */
const LANGUAGES = [
  ...Map.groupBy(
    RECOGNISED.filter((it) => !BUILD_TOOLS.includes(it)),
    (it) => it.basedOn ?? it,
  ).values(),
];

export const PROJECTS_MAX = 40;
/** Each checkout installs at most so many projects. */
export const MAIN_PROJECTS_MAX = 8;

export interface FoundProject extends Project {
  /** The name of its ecosystem. */
  readonly name: string;
  readonly folder: Folder;
  /** A member has this. The project of its workspace installs it. */
  readonly workspace?: Folder;
  /** True unless it is a main project. See `Check.nestedIn`. */
  readonly isNested?: boolean;
  /** The `paths` of its checks. */
  readonly paths?: readonly string[] | undefined;
  /** It is installed only before its own checks. */
  readonly isOnDemand?: boolean;
  /** Its detected install runs, because no step of `.whoosh.yaml` takes its place. */
  readonly isInstalled?: boolean;
}

/**
 * Finds the main projects, and then the nested ones. Main projects are in the root, and one folder down for the languages that have no check in
 * the root. A member of a workspace is listed only when it needs a check of its own.
 */
export function findProjects(files: RepositoryFiles): readonly FoundProject[] {
  const { folders } = projectFolders(files);
  const groups = LANGUAGES.map((ecosystems) => findInLanguage(ecosystems, folders));
  groups.push(findBuildTools(folders, groups.flat()));
  const all = groups.flat();
  const inRoot = all.filter(({ folder }) => folder.name === '');
  const oneDown = groups
    .filter((group) => !group.some((project) => inRoot.includes(project) && hasCheck(project)))
    .flat()
    .filter(({ folder, workspace }) => /^[^/]+$/.test(folder.name) && workspace === undefined)
    // Beside a main project, a folder without tests is not worth the risk that its install fails.
    .filter((project) => hasCheck(project) || !inRoot.some(hasCheck));
  const main = [...inRoot, ...oneDown].slice(0, MAIN_PROJECTS_MAX);
  // A project without tests can build the assets of another one in its folder.
  const checked = new Set(
    all.filter((it) => hasCheck(it) && !main.includes(it)).map(({ folder, workspace = folder }) => workspace),
  );
  const nested = all.filter((it) => !main.includes(it) && (hasCheck(it) || checked.has(it.folder)));
  const standalone = all.filter(({ workspace }) => workspace === undefined);
  const pathsOf = concernedPaths(standalone, files);
  return [
    ...main,
    ...nested.map((project, index) => {
      // The members of a workspace can import each other without saying so.
      const whole = all.find((it) => isMemberOf(project, it)) ?? project;
      const paths = main.includes(whole) || index >= PROJECTS_MAX ? undefined : pathsOf(whole);
      return { ...project, isNested: true, paths };
    }),
  ];
}

export function hasCheck({ checks }: Project): boolean {
  return checks.length > 0;
}

export function isMemberOf(member: FoundProject, { folder, name }: FoundProject): boolean {
  return member.workspace === folder && member.name === name;
}

function findInLanguage(ecosystems: readonly Ecosystem[], folders: readonly Folder[]): FoundProject[] {
  const found: FoundProject[] = [];
  for (const folder of folders) {
    const evidence = folder.paths.find(
      (path) => !path.includes('/') && ecosystems.some(({ recogniser }) => recogniser.marker.test(path)),
    );
    const above = found.filter((it) => it.workspace === undefined && isWithin(folder.name, it.folder.name));
    if (evidence === undefined && folder.name !== '') continue;
    const member = above.flatMap((project) => asMember(project, folder, evidence ?? '')).at(-1);
    const leave = above.findLast((it) => it.leaveWorkspace)?.leaveWorkspace;
    if (member === undefined)
      found.push(...recogniseFirst(ecosystems, folder).map((it) => outsideOfWorkspace(it, leave)));
    else if (hasCheck(member)) found.push(member);
  }
  return found;
}

function asMember(project: FoundProject, folder: Folder, evidence: string): FoundProject[] {
  const { name, extension, members = [], memberChecks, folder: workspace } = project;
  const path = folder.name.slice(workspace.pathOf('').length);
  const checks = memberChecks ? memberChecks(folder, path) : isListedFolder(path, members) && [];
  if (!checks) return [];
  return [{ name, folder, workspace, evidence, tools: [], checks, ...(extension && { extension }) }];
}

function outsideOfWorkspace(project: FoundProject, leave: string | undefined): FoundProject {
  if (leave === undefined || project.leaveWorkspace !== undefined) return project;
  const { install, checks } = project;
  return {
    ...project,
    install: install && { ...install, steps: [leave, ...install.steps] },
    checks: checks.map((check) => ({ ...check, run: `${leave} && ${check.run}` })),
  };
}

/** A build tool counts where no project in or above its folder has a check. */
function findBuildTools(folders: readonly Folder[], others: readonly FoundProject[]): FoundProject[] {
  const found: FoundProject[] = [];
  for (const folder of folders)
    if (![...others, ...found].some((it) => hasCheck(it) && isWithin(folder.name, it.folder.name)))
      found.push(...recogniseFirst(BUILD_TOOLS, folder));
  return found;
}

function recogniseFirst(ecosystems: readonly Ecosystem[], folder: Folder): FoundProject[] {
  for (const { name, recogniser } of ecosystems) {
    const project = recogniser.recognise(folder, LINT_RULES);
    if (project !== undefined) return [{ ...project, name, folder }];
  }
  return [];
}
