/** Finds what would keep the result of a team, or the plan of a council, from becoming a pull request, before the work has its cost. */
import { type ForgeRepository, type PullRequest } from '@whoosh/forge';
import { kickoffBranch } from '../../kickoffs/domain/kickoff.ts';
import { findObstacle } from '../../repositories/domain/obstacle.ts';
import { ensureDefaultBranch } from '../../repositories/ensure-default-branch.ts';
import { Blocked } from '../../shared/domain/blocked.ts';
import { type Content } from '../../tasks/domain/content.ts';
import { branchName } from '../../tasks/domain/work.ts';
import { closingPullRequest } from './domain/closing-pull-request.ts';
import { type Trigger } from './domain/trigger.ts';

export interface RepositoryReader {
  readonly remote: ForgeRepository;
  readonly openPulls: () => Promise<PullRequest[]>;
  readonly ensureDefault: () => Promise<void>;
}

/** Makes each request only once, so use the result for one batch of issues. */
export function readOnce(remote: ForgeRepository): RepositoryReader {
  let pulls: Promise<PullRequest[]> | undefined;
  let ensured: Promise<void> | undefined;
  return {
    remote,
    openPulls: () => (pulls ??= remote.pulls.listOpen()),
    ensureDefault: () => (ensured ??= ensureDefaultBranch(remote)),
  };
}

/** Returns undefined when the work can start. An empty repository then has its default branch, from which agents begin. */
export async function checkRepository(
  { remote, openPulls, ensureDefault }: RepositoryReader,
  { kind, number, title }: Pick<Content, 'kind' | 'number' | 'title'>,
  closedBy: readonly number[],
): Promise<Pick<Trigger, 'obstacle' | 'otherPullRequest' | 'protectedBranches'> | undefined> {
  const obstacle = findObstacle(await remote.get());
  if (obstacle !== undefined) return { obstacle };
  const isBrief = kind === 'brief';
  // A pull request that closes a brief does not replace its plan.
  const other = isBrief ? undefined : closingPullRequest(await openPulls(), number ?? 0, closedBy);
  if (other !== undefined) return { otherPullRequest: other.number };
  const branch = isBrief ? kickoffBranch(number ?? 0, 1) : branchName(number ?? 0, title, 1);
  const rule = await remote.branches.findBlockingRule(branch);
  if (rule !== undefined) return { protectedBranches: rule };
  try {
    await ensureDefault();
    return undefined;
  } catch (error) {
    if (!(error instanceof Blocked)) throw error;
    return { obstacle: error.message };
  }
}
