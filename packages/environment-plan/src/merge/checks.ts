/** Merges the checks of jobs and projects, and says what each one covers. */
import { testLines } from '../facts/ci/jobs/sort-lines.ts';
import { type Texts } from '../facts/ci/read/expressions.ts';
import { type JobLine } from '../facts/ci/translate/job-facts.ts';
import { describeLine } from '../shell/render.ts';
import { type Facts, hasTests } from '../facts/facts.ts';
import { type FoundProject } from '../facts/manifests/find-projects.ts';
import { type CheckedProject, type StepLine } from '../plan/plan.ts';
import { isWithin } from '../repository/repository-folder.ts';
import { claimName, distinct, type Draft, type DraftCheck } from './draft.ts';
import { testedPlaces } from './match-projects.ts';
import { lineOfJob, lineOfProject, preparationOf } from './steps.ts';

/**
 * @param projects the projects with the checks that no job replaces
 * @param all these include the projects over the limit
 */
export function mergeChecks(
  facts: Facts,
  projects: readonly FoundProject[],
  all: readonly FoundProject[],
  common: Texts,
): Pick<Draft, 'checks' | 'projects'> {
  const ofJobs = checksOfJobs(facts, common);
  const detected = projects
    .flatMap((it) => checksOfProject(it, preparationOf(it, projects)))
    .filter(({ name }) => !ofJobs.some(({ check }) => check.name === name));
  const hasJobs = facts.jobs.some(hasTests);
  // To repeat a check on the base, the verifier also runs all checks before it. And an extra check can leave files that disturb others.
  const rank = ({ isLinter, isExtra, nestedIn }: DraftCheck): number =>
    (nestedIn === undefined ? 0 : 4) + (isLinter ? 2 : 0) + (isExtra ? 1 : 0);
  // A linter must not stand in for tests that are left to CI.
  const counts = ({ checks }: CheckedProject): boolean =>
    !hasJobs || detected.some(({ name, isLinter }) => !isLinter && checks.includes(name));
  const ofProjects = projects.map((it) => checkedProject(it, all)).filter(counts);
  return {
    checks: [...ofJobs.map(({ check }) => check), ...detected].toSorted((a, b) => rank(a) - rank(b)),
    projects: [...ofJobs.flatMap(({ covered }) => covered), ...ofProjects],
  };
}

function checksOfJobs(
  { jobs, projects }: Facts,
  common: Texts,
): { check: DraftCheck; covered: CheckedProject[] }[] {
  const withServers = jobs.filter(({ servers }) => servers.length > 0);
  const taken = new Set<string>();
  const tests = jobs.flatMap(testLines);
  // All commands get the variables of the first tests. In CI, other tests of their folder do not.
  const withoutForeign = (line: JobLine, { role, folder }: JobLine): JobLine => {
    const first = role === 'tests' ? tests.find((it) => it.folder === folder) : undefined;
    const names = Object.keys(first?.env ?? {}).filter((name) => name in common && !(name in line.env));
    return names.length === 0 ? line : { ...line, prelude: [`unset ${names.join(' ')}`, ...line.prelude] };
  };
  return jobs.flatMap((job) =>
    job.checks.map(({ line, before, isExtra, needsEarlier }, index) => {
      const command = describeLine({ ...line, text: line.detected?.name ?? line.text });
      const entry = isExtra && taken.has(command) ? job.job.entry : undefined;
      const name = claimName(entry ? describeLine({ text: command, folder: entry }) : command, taken);
      const isFirstTest = line === testLines(job)[0];
      const check: DraftCheck = {
        name,
        lines: [...before, line].map((it) => lineOfJob(job, withoutForeign(it, line), common)),
        reports: line.detected?.reports ?? [],
        ...(line.role === 'lint' && { isLinter: true }),
        ...(isExtra && { isExtra }),
        ...(needsEarlier && { needsEarlier }),
        ...(index === 0 && job.checks.some((it) => it.needsEarlier) && { startsJob: true }),
        ...(isFirstTest && withServers.indexOf(job) > 0 && { resetsServers: true }),
        ...(job.job.paths.length > 0 && { paths: job.job.paths }),
      };
      const places = check.isLinter ? [] : distinct(testedPlaces(line, job, projects));
      return { check, covered: places.map((place) => ({ ...place, checks: [name] })) };
    }),
  );
}

function checksOfProject(project: FoundProject, preparation: readonly StepLine[]): DraftCheck[] {
  const { folder, isNested } = project;
  return project.checks.map(({ name, run, reports = [], isLinter, file, paths = project.paths }) => ({
    name: folder.name === '' ? name : `${name} (${folder.name})`,
    lines: [lineOfProject(project, isLinter ? 'lint' : 'tests', run, file)],
    preparation,
    reports: reports.map((pattern) => folder.pathOf(pattern)),
    ...(isLinter && { isLinter }),
    ...(isNested && { nestedIn: folder.name }),
    ...(paths && { paths }),
  }));
}

/** A project below that needs checks of its own is not covered as a member. */
function checkedProject(project: FoundProject, all: readonly FoundProject[]): CheckedProject {
  const { folder, extension } = project;
  const apart = all.filter(
    (it) => it.extension === extension && it.folder !== folder && isWithin(it.folder.name, folder.name),
  );
  const members = [
    ...(project.members ?? []),
    ...apart.map((it) => `!${it.folder.name.slice(folder.pathOf('').length)}`),
  ];
  const checks = checksOfProject(project, []).map(({ name }) => name);
  return { folder: folder.name, extension, members, checks };
}
