/** What upkeep wants to know about the pull request of a person or a bot, beyond its checks. No model is involved. */
import { type environments, type work } from '@whoosh/contracts';
import { type ProofOptions } from '../proof/runs.ts';
import { newFailures } from '../reproduction/domain/failures.ts';
import { proveHead } from './prove-head.ts';

export async function examinePull(
  options: Omit<ProofOptions, 'change'>,
  results: readonly work.CheckResult[],
  { proof: wanted }: NonNullable<environments.RunHead['pull']>,
): Promise<Pick<environments.RunReport, 'proof' | 'failing'>> {
  const { head } = options;
  if (wanted === undefined) {
    const broken = results.filter(({ status }) => status === 'failed');
    const outcomes = [...(head?.outcomes ?? [])].map(([{ name }, outcome]) => [name, outcome] as const);
    const [failing] = newFailures(
      outcomes.filter(([check]) => broken.some(({ name }) => name === check)),
      broken.flatMap(({ known_failures: known = [] }) => known),
    );
    return failing ? { failing } : {};
  }
  return { proof: await proveHead(options, results, wanted) };
}
