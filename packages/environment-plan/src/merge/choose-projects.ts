/** Keeps nested projects from changing or delaying what works without them. */
import { type RulesFile } from '@whoosh/repository-rules';
import { type FoundProject, hasCheck, MAIN_PROJECTS_MAX } from '../facts/manifests/find-projects.ts';

/** Beside main projects with checks, nested ones are installed on demand. With declared checks, only a check with `paths` can ask for one. */
export function chooseProjects({ checks }: RulesFile, found: readonly FoundProject[]): FoundProject[] {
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
