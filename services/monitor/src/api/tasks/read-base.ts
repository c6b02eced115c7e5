/** Reads the base of an attempt from Gitea, because a person can have changed it since the last poll. */
import { type project, type work } from '@whoosh/contracts';
import { type Connection } from '@whoosh/db';
import { type ForgeRepository, type MergeStyle } from '@whoosh/forge';
import { presentBranch } from '../../pull-requests/find-own-pull.ts';
import { hasEnded, isOwnAdmission } from '../../pull-requests/merge-queue/domain/entry.ts';
import { requiredStyle } from '../../pull-requests/merge-queue/read-facts.ts';
import * as queueStore from '../../pull-requests/merge-queue/store.ts';
import { listFormerBases } from '../../pull-requests/read-fork-point.ts';
import { ShownRecord } from '../../pull-requests/shown-record.ts';
import { type AttemptKey, type Work } from '../../tasks/domain/work.ts';
import { branchOf } from '../../tasks/issue-content.ts';

/** These put the commits of a branch into the base one by one, so the branch must have no merge of the base. */
const LINEAR_STYLES: ReadonlySet<MergeStyle | null> = new Set([
  'fast-forward-only',
  'rebase',
  'rebase-merge',
]);

interface Attempt extends AttemptKey {
  readonly issue: number;
  readonly work: Work;
  readonly step: project.StepLink | undefined;
  /** The base by the database. */
  readonly planned: string;
}

export async function readBase(
  db: Connection,
  remote: ForgeRepository,
  attempt: Attempt,
): Promise<Pick<work.TaskWork, 'base_branch' | 'former_bases' | 'base_update' | 'is_approved'>> {
  const { pullRequest, baseBranch } = attempt.work;
  const update = LINEAR_STYLES.has(requiredStyle(attempt) ?? (await remote.get()).mergeStyle)
    ? 'rebase'
    : 'merge';
  const pull = pullRequest && (await remote.pulls.find(pullRequest.number));
  if (!pull) return { base_branch: await readPlanned(remote, attempt), base_update: update };
  const [shown, entry] = await Promise.all([ShownRecord.read(db, attempt), queueStore.find(db, attempt)]);
  return {
    base_branch: pull.baseBranch,
    former_bases: await listFormerBases(
      remote,
      shown.value.forkPoint ?? { branch: baseBranch },
      pull.baseBranch,
    ),
    base_update: update,
    is_approved: entry !== undefined && !hasEnded(entry) && !isOwnAdmission(entry.admission),
  };
}

/** No other branch takes the place of one that the issue names. */
async function readPlanned(remote: ForgeRepository, { issue, work, planned }: Attempt): Promise<string> {
  const present = await presentBranch(remote, planned);
  if (present === planned) return planned;
  if (work.request?.pull !== undefined) return (await remote.pulls.find(issue))?.baseBranch ?? planned;
  return branchOf((await remote.issues.find(issue))?.ref ?? '') === planned ? planned : present;
}
