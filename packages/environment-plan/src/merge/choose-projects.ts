/** Keeps nested projects from changing or delaying what works without them. */
import { type RulesFile } from '@whoosh/repository-rules';
import { type FoundProject, hasCheck, MAIN_PROJECTS_MAX } from '../facts/manifests/find-projects.ts';
import { type Facts, hasTests } from '../facts/facts.ts';
import { type RemainingProject, remainingProjects } from './match-projects.ts';

/** Returns the projects with the steps that are left to their manifests. */
export function chooseProjects(file: RulesFile, { projects, jobs, view }: Facts): RemainingProject[] {
  const alone = withoutJobs(file, projects);
  if (!jobs.some(hasTests)) return alone;
  // An install on demand would not get the secrets.
  const keepsInstall = ({ folder }: FoundProject): boolean =>
    file.secrets.length > 0 && alone.some((it) => it.folder === folder && !it.isOnDemand);
  return remainingProjects(projects, jobs, view).map((it) =>
    keepsInstall(it) ? { ...it, isOnDemand: false } : it,
  );
}

/** Beside main projects with checks, nested ones are installed on demand. With declared checks, only a check with `paths` can ask for one. */
function withoutJobs({ checks }: RulesFile, found: readonly FoundProject[]): FoundProject[] {
  if (checks !== undefined) {
    const lines = checks.flatMap((check) => (typeof check === 'object' && check.paths ? check.run : []));
    return found.filter(
      ({ isNested, folder, ownSetup }) =>
        !isNested || lines.some((line) => line.includes(folder.name) && !ownSetup?.test(line)),
    );
  }
  const isOnDemand =
    found.some((project) => !project.isNested && hasCheck(project)) ||
    found.filter(({ workspace }) => workspace === undefined).length > MAIN_PROJECTS_MAX;
  return found.map((project) => (project.isNested ? { ...project, isOnDemand } : project));
}
