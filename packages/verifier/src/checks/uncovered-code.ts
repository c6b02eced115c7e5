import { type work } from '@whoosh/contracts';
import { type EnvironmentPlan, findUncovered } from '@whoosh/repository-rules';
import { pathList } from '@whoosh/stdx';
import { type Repository } from '../git/repository.ts';
import { type Change, type CommitRun } from './types.ts';

/** Returns one result for each project whose source has changed, and that no guessed check covers. */
export async function uncoveredResults(
  repository: Pick<Repository, 'changes' | 'paths'>,
  { projects }: EnvironmentPlan,
  { head, base }: Change,
  run: CommitRun,
  results: readonly work.CheckResult[],
): Promise<work.CheckResult[]> {
  if (projects === undefined || results.length === 0) return [];
  const uncovered = findUncovered({
    projects: projects.filter(({ checks }) => results.some(({ name }) => checks.includes(name))),
    changed: (await repository.changes(base, head)).map(({ path }) => path),
    paths: await repository.paths(head),
    reported: reportedText(run),
  });
  return [...uncovered].map(([name, paths]) => ({
    name,
    status: 'could_not_run',
    cause: 'uncovered',
    exit_code: null,
    output: '',
    note: `The change touches ${pathList(paths)}.`,
  }));
}

/** Returns all projects of a commit that its guessed checks leave out. */
export function listUncovered(
  { projects = [] }: EnvironmentPlan,
  paths: readonly string[],
  run: CommitRun,
): string[] {
  const checked = projects.filter(({ checks }) => checks.length > 0);
  if (checked.length === 0) return [];
  return [...findUncovered({ projects: checked, changed: paths, paths, reported: reportedText(run) }).keys()];
}

function reportedText({ outcomes, texts }: CommitRun): string {
  return [...texts.values(), ...outcomes.values().flatMap(({ inFiles }) => inFiles?.names ?? [])].join('\n');
}
