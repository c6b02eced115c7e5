/** Merges the installs and setups of projects and jobs. */
import { listsDependencies } from '@whoosh/ecosystems';
import { type Texts } from '../facts/ci/read/expressions.ts';
import { type JobLine } from '../facts/ci/translate/job-facts.ts';
import { type Facts } from '../facts/facts.ts';
import { type FoundProject, isMemberOf } from '../facts/manifests/find-projects.ts';
import { type StepLine } from '../plan/plan.ts';
import { pathInRepository } from '../repository/paths.ts';
import { distinct } from './draft.ts';
import { type ChosenJob } from '../facts/ci/jobs/sort-lines.ts';

const KEY_PATTERNS_MAX = 200;

type Stage = 'install' | 'setup';

export function lineOfProject(
  { name, folder, evidence, stepFiles }: FoundProject,
  role: StepLine['role'],
  text: string,
  file?: string,
): StepLine {
  return {
    text,
    folder: folder.name,
    role,
    origin: 'manifest',
    file: stepFiles?.[text] ?? file ?? folder.pathOf(evidence),
    group: `${name} in ${folder.name}/`,
    env: {},
    prelude: [],
  };
}

function linesOfProject(project: FoundProject, stage: Stage): StepLine[] {
  return ((stage === 'install' ? project.install?.steps : project.setup) ?? []).map((text) =>
    lineOfProject(project, stage, text),
  );
}

/** Returns the lines that install a project on demand. */
export function preparationOf(project: FoundProject, projects: readonly FoundProject[]): StepLine[] {
  const isNeeded = (it: FoundProject): boolean =>
    isMemberOf(project, it) ||
    (it.folder === project.folder && (project.isNested || it.name === project.name));
  return projects
    .filter((it) => it.isInstalled && it.isOnDemand && isNeeded(it))
    .flatMap((it) => [...linesOfProject(it, 'install'), ...linesOfProject(it, 'setup')]);
}

/** @param common the variables that all commands get from the plan */
export function lineOfJob({ job }: ChosenJob, line: JobLine, common: Texts): StepLine {
  const { text, folder, role, file, prelude, needsErrexit, startedBy } = line;
  const env = Object.fromEntries(Object.entries(line.env).filter(([name, value]) => common[name] !== value));
  return {
    text,
    folder,
    role,
    origin: 'ci',
    file,
    group: groupOfJob(job),
    env,
    prelude,
    ...(needsErrexit && { needsErrexit }),
    ...(startedBy && { startedBy }),
  };
}

export function groupOfJob({ file, name, entry }: ChosenJob['job']): string {
  return `job ${name}${entry ? ` (${entry})` : ''} in ${file}`;
}

/** The projects come first. A job does not repeat a line of an earlier job. */
export function mergeLines(
  stage: Stage,
  projects: readonly FoundProject[],
  jobs: readonly ChosenJob[],
  common: Texts,
): StepLine[] {
  const ofJobs: StepLine[] = [];
  for (const job of jobs) {
    const added = job[stage].filter(
      (line) =>
        line.isForOwnServers === true ||
        !ofJobs.some(({ text, folder }) => text === line.text && folder === line.folder),
    );
    ofJobs.push(...added.map((line) => lineOfJob(job, line, common)));
  }
  return [...projects.flatMap((it) => linesOfProject(it, stage)), ...ofJobs];
}

export function keyOfProjects(projects: readonly FoundProject[]): string[] {
  return distinct(
    projects.flatMap(({ folder, install }) => (install?.key ?? []).map((it) => folder.pathOf(it))),
  );
}

/** One list of dependencies can include another, so all of them count, and each file that a command names. */
export function keyOfJobs({ jobs, projects, files }: Facts): string[] {
  const named = jobs
    .flatMap(({ install }) => install)
    .flatMap(({ text, prelude, folder }) => {
      const words = [...prelude, text].join(' ').split(/[\s='"]+/);
      return words.map((word) => pathInRepository(folder, word));
    });
  const key = distinct([
    ...keyOfProjects(projects),
    ...files.paths.filter((path) => listsDependencies(path) || named.includes(path)),
  ]);
  const short = key.filter(
    (path) => path.startsWith('**/') || !key.includes(path.replace(/^(?:.*\/)?/, '**/')),
  );
  return short.length > KEY_PATTERNS_MAX || short.length === 0 || short.includes('**') ? ['**'] : short;
}
