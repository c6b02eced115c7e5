/** Tells people what WHOOSH does with each project. */
import { type RulesFile } from '@whoosh/repository-rules';
import { pathList } from '@whoosh/stdx';
import { type Facts, hasTests as runsTests } from '../facts/facts.ts';
import { type FoundProject, PROJECTS_MAX } from '../facts/manifests/find-projects.ts';
import { FILES_READ_MAX, FOLDERS_MAX, projectFolders } from '../facts/manifests/project-folders.ts';
import { type RepositoryFiles } from '../plan/plan.ts';
import { type RemainingProject } from './match-projects.ts';
import { type PlannedLinters } from './linters.ts';

export function describeProjects(
  file: RulesFile,
  { files, jobs }: Facts,
  all: readonly RemainingProject[],
  linted: PlannedLinters,
): string[] {
  const unrun = all.flatMap((it) => it.unrun ?? []);
  return [
    ...(unrun.length > 0 ? [`These commands leave out tests in ${pathList(unrun)}.`] : []),
    ...linted.projects.flatMap((it) => describe(it, file, jobs.some(runsTests))),
    ...linted.recognised,
    ...(file.checks === undefined ? describeLimits(all, files) : []),
  ];
}

function describeLimits(found: readonly FoundProject[], files: RepositoryFiles): string[] {
  const unused = found.slice(PROJECTS_MAX).map(({ folder }) => folder.name);
  const { unread } = projectFolders(files);
  return [
    unused.length > 0 &&
      `WHOOSH checks at most ${PROJECTS_MAX} projects, and leaves out ${pathList(unused)}.`,
    unread.length > 0 &&
      `WHOOSH reads at most ${FILES_READ_MAX} files in ${FOLDERS_MAX} folders, and has not looked for projects in ${pathList(unread)}.`,
  ].filter((line) => line !== false);
}

function describe(project: FoundProject, file: RulesFile, hasOtherTests: boolean): string[] {
  const checks = project.checks.map(({ name }) => `\`${name}\``).join(' and ');
  const hasTests = hasOtherTests || project.checks.some(({ isLinter }) => !isLinter);
  const uses = [
    project.isInstalled && project.install !== undefined && 'installs the dependencies',
    project.isInstalled && (project.setup ?? []).length > 0 && 'sets the project up',
    file.checks === undefined && !hasTests && 'has found no tests',
    file.checks === undefined && checks !== '' && `checks with ${checks}`,
  ].filter((use) => typeof use === 'string');
  if (uses.length === 0) return [];
  const sentence = new Intl.ListFormat('en-GB').format(uses);
  return [`${project.name}, from \`${project.folder.pathOf(project.evidence)}\`: WHOOSH ${sentence}.`];
}
