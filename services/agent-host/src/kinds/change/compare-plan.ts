import { planDifferences } from '../../results/plan-differences.ts';
import { type Prepared } from '../../round/prepare.ts';
import { type Round } from '../../round/round.ts';

/** Where the change of this head leaves the task plan that a person has accepted. */
export async function comparePlan(
  { git }: Round,
  { branch }: Prepared,
  { plan, reproduction }: Round['task'],
  head: string,
): Promise<ReturnType<typeof planDifferences> | undefined> {
  if (plan === undefined) return undefined;
  const changes = await git.repository.changes(await branch.origin(head), head);
  return planDifferences(
    plan,
    changes.map(({ path }) => path),
    reproduction?.diff,
  );
}
