import { type environments, type proof, type work } from '@whoosh/contracts';
import { hasNoCode } from '../checks/acceptance/domain/new-project.ts';
import { findProofCause } from '../proof/domain/cause.ts';
import { kindOf } from '../proof/domain/kind.ts';
import { prove } from '../proof/prove.ts';
import { readChange } from '../proof/read-change.ts';
import { type ProofOptions } from '../proof/runs.ts';
import { proveRepair } from '../reproduction/prove-repair.ts';
import { fetchUpdate } from '../work/dependency-update.ts';

/**
 * Finds the proof of a pull request after its checks, without a model.
 *
 * @param wanted what a round has found out about the change, or the title and labels of a person's pull request
 */
export async function proveHead(
  options: Omit<ProofOptions, 'change'>,
  results: readonly work.CheckResult[],
  wanted: environments.ProofOrder | Pick<work.TaskWork, 'title' | 'labels'>,
): Promise<proof.Proof> {
  const { repository, commits, all, head, areNew } = options;
  const change = await readChange(repository, commits, { lines: all.map(({ run }) => run), head, areNew });
  const { failing, update, ...kind }: environments.ProofOrder =
    'kind' in wanted ? wanted : kindOf(change, { ...wanted, rounds: [] }, []);
  const found = await prove({ ...options, change }, results);
  if (update) await fetchUpdate(repository, update);
  const repaired = failing && (await proveRepair({ ...options, change }, failing, update?.commit));
  const { verdict, finding, tests, notes } = repaired ?? found;
  const isFirst = hasNoCode(await repository.paths(commits.base));
  const facts = { change, checks: all, outcomes: head?.outcomes, results, isFirst };
  const cause = failing ? undefined : findProofCause({ verdict, finding }, facts);
  return {
    verdict,
    ...(finding && { finding }),
    ...(cause && { cause }),
    ...kind,
    tests: [...tests],
    weakened: [...found.weakened],
    ...(notes.length > 0 && { note: notes.join(' ') }),
  };
}
