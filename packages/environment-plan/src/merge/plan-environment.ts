import { fetchesTools, type ToolNeed } from '@whoosh/ecosystems';
import { pathList } from '@whoosh/stdx';
import { chooseProjects } from './choose-projects.ts';
import { type RulesFile } from '@whoosh/repository-rules';
import {
  type Check,
  type CheckedProject,
  type Command,
  type EnvironmentPlan,
  type Install,
  type RepositoryFiles,
} from '../plan/plan.ts';
import { planLinters, type RunningCommand } from './plan-linters.ts';
import { planServices } from './plan-services.ts';
import { listSources, withFile } from './plan-sources.ts';
import { planTools } from './plan-tools.ts';
import {
  findProjects,
  type FoundProject,
  isMemberOf,
  PROJECTS_MAX,
} from '../facts/manifests/find-projects.ts';
import { FILES_READ_MAX, FOLDERS_MAX, projectFolders } from '../facts/manifests/project-folders.ts';
import { inFolder, isWithin, RepositoryFolder } from '../repository/repository-folder.ts';
import { readVersionFiles } from '../facts/manifests/version-files.ts';

const NAME_CHARACTERS_MAX = 80;
const NOTICES_MAX = 10;

/**
 * What the file sets, completed by what the other files of the repository show.
 *
 * @param today a date such as 2027-01-31. The date decides which version a name such as `lts/*` means
 */
export function planEnvironment(
  file: RulesFile,
  files: RepositoryFiles,
  today: string = '',
): EnvironmentPlan {
  return planProjects(file, files, chooseProjects(file, findProjects(files)), today);
}

/** What a translated plan has beside its projects. */
interface OfWorkflows {
  /** A tool with a version goes before those of all other files. */
  readonly tools: readonly ToolNeed[];
  readonly commands: readonly RunningCommand[];
}

/** As `planEnvironment`, for these projects. */
export function planProjects(
  file: RulesFile,
  files: RepositoryFiles,
  found: readonly FoundProject[],
  today: string,
  ofWorkflows: OfWorkflows = { tools: [], commands: [] },
): EnvironmentPlan {
  const projects = found.slice(0, PROJECTS_MAX);
  // The guessed setup completes the guessed install, so it is no use after an install of the repository.
  const installed = projects.filter(
    ({ ownSetup }) => file.install === undefined && !ownSetup?.test(file.setup || ''),
  );
  const root = new RepositoryFolder(files, '');
  const linted = planLinters(file, root, projects, installed, ofWorkflows.commands);
  const shared = projects.filter(({ isOnDemand }) => !isOnDemand);
  const sharedInstalls = installed.filter(({ isOnDemand }) => !isOnDemand);
  const hasOwnTools = fetchesTools(JSON.stringify([file.install, file.setup]));
  const pinsOf = (some: readonly FoundProject[]) =>
    [...new Set([root, ...some.map(({ folder }) => folder).filter(({ name }) => name !== '')])].map(
      (folder) => readVersionFiles(folder, today),
    );
  const needsOf = (some: readonly FoundProject[]) => [
    ...pinsOf(some).flatMap((it) => it.tools),
    ...some.flatMap((project) => withFile(project, project.tools)),
    ...some.flatMap((project) =>
      installed.includes(project) || hasOwnTools ? [] : withFile(project, project.toolsOfOwnInstall ?? []),
    ),
  ];
  const { tools, recognised, sources } = planTools(file.tools, [
    ...ofWorkflows.tools.filter(({ reason }) => reason !== undefined),
    ...needsOf(shared),
    ...ofWorkflows.tools,
    ...needsOf(projects).map((need) => ({ ...need, isOptional: true })),
  ]);
  const planned = planServices(file.services);
  const env = projects
    .filter(({ isOnDemand, name }) => !isOnDemand || !shared.some((it) => it.name === name))
    .flatMap((project) => Object.entries(project.env ?? {}));
  const path = shared.flatMap(({ folder, path = [] }) => path.map((it) => folder.pathOf(it)));
  return {
    tools,
    install: planInstall(file, shared, sharedInstalls),
    services: planned.services,
    setup: planSetup(file, sharedInstalls),
    checks:
      file.checks?.map(declaredCheck) ??
      linted.projects
        .flatMap((it) => guessedChecks(it, installOnDemand(file, it, installed)))
        .toSorted(byRank),
    ...(file.checks === undefined &&
      linted.projects.length > 0 && { projects: linted.projects.map((it) => checkedProject(it, found)) }),
    env: { ...Object.fromEntries(env.filter(([name]) => !file.secrets.includes(name))), ...file.env },
    path: file.path?.length === 0 ? [] : [...new Set([...(file.path ?? []), ...path])],
    secrets: file.secrets,
    image: file.image,
    leftOut: [],
    repairs: [],
    sources: [...sources, ...listSources(file, linted.projects, installed)],
    recognised: [
      ...linted.projects.flatMap((project, index) =>
        describe(
          project,
          file,
          installed.some((it) => it === projects[index]),
          ofWorkflows.commands.length > 0,
        ),
      ),
      ...linted.recognised,
      ...(file.checks === undefined ? describeLimits(found, files) : []),
      ...recognised,
      ...planned.recognised,
      ...(file.tools === undefined
        ? pinsOf(projects)
            .flatMap((it) => it.notices)
            .slice(0, NOTICES_MAX)
        : []),
    ],
  };
}

function planInstall(
  { install, secrets }: RulesFile,
  projects: readonly FoundProject[],
  installed: readonly FoundProject[],
): Install | undefined {
  if (install === false) return undefined;
  if (install === undefined) {
    const run = joinSteps(installed, (project) => project.install?.steps);
    return run === '' ? undefined : { run, key: keyOf(installed), isGuessed: true };
  }
  const { run, key } = typeof install === 'string' ? { run: install, key: undefined } : install;
  // Any file can decide the result of an unknown command. But then each change repeats it, and without the secrets it would fail.
  const recognised = secrets.length === 0 ? [] : keyOf(projects);
  return { run, key: [key ?? (recognised.length === 0 ? '**' : recognised)].flat(), isGuessed: false };
}

function keyOf(projects: readonly FoundProject[]): string[] {
  return [
    ...new Set(
      projects.flatMap(({ folder, install }) => (install?.key ?? []).map((it) => folder.pathOf(it))),
    ),
  ];
}

function planSetup({ setup }: RulesFile, installed: readonly FoundProject[]): Command | undefined {
  if (setup === false) return undefined;
  const guessed = joinSteps(installed, (project) => project.setup);
  if (guessed === '') return setup === undefined ? undefined : { run: setup, isGuessed: false };
  if (setup === undefined) return { run: guessed, isGuessed: true };
  // A guess that fails must not stop the repository's own command.
  return {
    run: `(${guessed}) || echo 'The recognised part of the setup failed.'\n${setup}`,
    isGuessed: false,
  };
}

function installOnDemand(
  { setup }: RulesFile,
  project: FoundProject,
  installed: readonly FoundProject[],
): string {
  const own = installed.filter(
    (it) => it.isOnDemand && (isMemberOf(project, it) || (project.isNested && it.folder === project.folder)),
  );
  return joinSteps(own, (it) => [...(it.install?.steps ?? []), ...(setup === false ? [] : (it.setup ?? []))]);
}

function joinSteps(
  projects: readonly FoundProject[],
  stepsOf: (project: FoundProject) => readonly string[] | undefined,
): string {
  const lines = projects.flatMap((project) => {
    const steps = stepsOf(project) ?? [];
    return steps.length === 0 ? [] : [inFolder(project.folder, steps.join(' && '))];
  });
  return joinIndependent(lines);
}

/** After the failure of one line the others go on, and the result fails at its end. */
export function joinIndependent(lines: readonly string[]): string {
  if (lines.length < 2) return lines.join('');
  return `{ failed=0; ${lines.map((line) => `${line} || failed=1; `).join('')}test $failed = 0; }`;
}

function declaredCheck(check: NonNullable<RulesFile['checks']>[number]): Check {
  if (typeof check !== 'string') {
    const { name, run, report = [], coverage, paths, linter } = check;
    return {
      name,
      run,
      reports: [report].flat(),
      ...(coverage && { coverage: [coverage].flat() }),
      isGuessed: false,
      ...(paths && { paths: [paths].flat() }),
      ...(linter && { isLinter: true }),
    };
  }
  const line = check.trim().split('\n')[0] ?? '';
  const name = line.length > NAME_CHARACTERS_MAX ? `${line.slice(0, NAME_CHARACTERS_MAX - 1)}…` : line;
  return { name, run: check, reports: [], isGuessed: false };
}

function guessedChecks(
  { folder, checks, isNested, paths: ofProject }: FoundProject,
  prepare: string = '',
): Check[] {
  return checks.map(({ name, run, reports = [], isLinter, paths = ofProject }) => ({
    name: folder.name === '' ? name : `${name} (${folder.name})`,
    run: inFolder(folder, run),
    reports: reports.map((pattern) => folder.pathOf(pattern)),
    isGuessed: true,
    ...(isLinter && { isLinter }),
    ...(isNested && { nestedIn: folder.name }),
    ...(paths && { paths }),
    ...(prepare !== '' && { prepare }),
  }));
}

/** A project below that needs checks of its own is not covered as a member. */
function checkedProject(project: FoundProject, found: readonly FoundProject[]): CheckedProject {
  const { folder, extension } = project;
  const apart = found.filter(
    (it) => it.extension === extension && it.folder !== folder && isWithin(it.folder.name, folder.name),
  );
  const members = [
    ...(project.members ?? []),
    ...apart.map((it) => `!${it.folder.name.slice(folder.pathOf('').length)}`),
  ];
  return { folder: folder.name, extension, members, checks: guessedChecks(project).map(({ name }) => name) };
}

/** To repeat a check on the base, the verifier also runs all checks before it. */
function byRank(one: Check, other: Check): number {
  const rank = ({ isLinter, nestedIn }: Check): number =>
    (nestedIn === undefined ? 0 : 2) + (isLinter ? 1 : 0);
  return rank(one) - rank(other);
}

function describeLimits(found: readonly FoundProject[], files: RepositoryFiles): string[] {
  const unused = found.slice(PROJECTS_MAX).map(({ folder }) => folder.name);
  const { unread } = projectFolders(files);
  return [
    ...(unused.length > 0
      ? [`WHOOSH checks at most ${PROJECTS_MAX} projects, and leaves out ${pathList(unused)}.`]
      : []),
    ...(unread.length > 0
      ? [
          `WHOOSH reads at most ${FILES_READ_MAX} files in ${FOLDERS_MAX} folders, and has not looked for projects in ${pathList(unread)}.`,
        ]
      : []),
  ];
}

function describe(
  project: FoundProject,
  file: RulesFile,
  isInstalled: boolean,
  hasOtherTests: boolean,
): string[] {
  const checks = project.checks.map(({ name }) => `\`${name}\``).join(' and ');
  const hasTests = hasOtherTests || project.checks.some(({ isLinter }) => !isLinter);
  const uses = [
    ...(isInstalled && project.install !== undefined ? ['installs the dependencies'] : []),
    ...(isInstalled && file.setup !== false && (project.setup ?? []).length > 0
      ? ['sets the project up']
      : []),
    ...(file.checks === undefined && !hasTests ? ['has found no tests'] : []),
    ...(file.checks === undefined && checks !== '' ? [`checks with ${checks}`] : []),
  ];
  if (uses.length === 0) return [];
  const sentence = new Intl.ListFormat('en-GB').format(uses);
  return [`${project.name}, from \`${project.folder.pathOf(project.evidence)}\`: WHOOSH ${sentence}.`];
}
