import { type work } from '@whoosh/contracts';
import { type EnvironmentPlan, findUncovered } from '@whoosh/repository-rules';
import { pathList } from '../domain/path-list.ts';
import { type WorkRepository } from '../git/work-repository.ts';
import { type Change, type CommitRun } from './types.ts';

/** Returns one result for each project whose source has changed, and that no guessed check covers. */
export async function uncoveredResults(
  repository: Pick<WorkRepository, 'changes' | 'paths'>,
  { projects }: EnvironmentPlan,
  { head, base }: Change,
  { outcomes, texts }: CommitRun,
  results: readonly work.CheckResult[],
): Promise<work.CheckResult[]> {
  if (projects === undefined || results.length === 0) return [];
  const tests = [...outcomes.values()].flatMap(({ inFiles }) => inFiles?.names ?? []);
  const uncovered = findUncovered({
    projects: projects.filter(({ checks }) => results.some(({ name }) => checks.includes(name))),
    changed: (await repository.changes(base, head)).map(({ path }) => path),
    paths: await repository.paths(head),
    reported: [...texts.values(), ...tests].join('\n'),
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
