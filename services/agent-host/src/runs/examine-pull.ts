/** What upkeep wants to know about the pull request of a person or a bot, beyond its checks. No model is involved. */
import { type environments, type work } from '@whoosh/contracts';
import { hasNoCode } from '../checks/acceptance/domain/new-project.ts';
import { findProofCause } from '../proof/domain/cause.ts';
import { kindOf } from '../proof/domain/kind.ts';
import { prove } from '../proof/prove.ts';
import { readChange } from '../proof/read-change.ts';
import { type ProofOptions } from '../proof/runs.ts';
import { newFailures } from '../reproduction/domain/failures.ts';

export async function examinePull(
  options: Omit<ProofOptions, 'change'>,
  results: readonly work.CheckResult[],
  { proof: wanted }: NonNullable<environments.RunHead['pull']>,
): Promise<Pick<environments.RunReport, 'proof' | 'failing'>> {
  const { repository, commits, all, head, areNew } = options;
  if (wanted === undefined) {
    const broken = results.filter(({ status }) => status === 'failed');
    const outcomes = [...(head?.outcomes ?? [])].map(([{ name }, outcome]) => [name, outcome] as const);
    const [failing] = newFailures(
      outcomes.filter(([check]) => broken.some(({ name }) => name === check)),
      broken.flatMap(({ known_failures: known = [] }) => known),
    );
    return failing ? { failing } : {};
  }
  const change = await readChange(repository, commits, { lines: all.map(({ run }) => run), head, areNew });
  const { verdict, finding, tests, weakened, notes } = await prove({ ...options, change }, results);
  const isFirst = hasNoCode(await repository.paths(commits.base));
  const cause = findProofCause(
    { verdict, finding },
    { change, checks: all, outcomes: head?.outcomes, results, isFirst },
  );
  const proof = {
    verdict,
    ...(finding && { finding }),
    ...(cause && { cause }),
    ...kindOf(change, { ...wanted, rounds: [] }, []),
    tests: [...tests],
    weakened: [...weakened],
    ...(notes.length > 0 && { note: notes.join(' ') }),
  };
  return { proof };
}
