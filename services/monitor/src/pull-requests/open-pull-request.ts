/** Opens the one pull request of an attempt. */
import { isForgeError, type PullRequest } from '@whoosh/forge';
import { findStepBase } from '../briefs/finish/branch/step-base.ts';
import { code } from '../comments/domain/status-comment.ts';
import { commentOnFailure } from '../comments/status-comments.ts';
import { closingPullRequest } from '../intake/triggers/domain/closing-pull-request.ts';
import { findObstacle } from '../repositories/domain/obstacle.ts';
import { pullRequestText } from './domain/description.ts';
import { collectEvidence } from './domain/evidence.ts';
import { confirmed, eitherOf } from './domain/own-text.ts';
import { presentBranch } from './find-own-pull.ts';
import { type PublishDeps, type PullContext } from './publish-results.ts';
import { requireWanted } from './require-wanted.ts';

/**
 * It begins as a draft: nobody merges it before its files are checked. Returns undefined while something is in its way.
 *
 * @param commit the newest one that an agent has submitted
 */
export async function openPullRequest(
  deps: PublishDeps,
  context: PullContext,
  commit: string,
): Promise<PullRequest | undefined> {
  const { due, task, remote, results, team, shown } = context;
  const { branch: head, baseBranch } = task.work;
  const heading = `**No pull request yet** for the branch ${code(head)}`;
  const base = await presentBranch(remote, await findStepBase(deps.db, task, baseBranch));
  const obstacle = findObstacle(await remote.get()) ?? (await findOtherPull(deps, context, base));
  if (obstacle !== undefined) {
    await deps.comments.ensure(due, { topic: 'pull_request', body: `${heading}: ${obstacle}` });
    await deps.setStuck(due, `No pull request yet: ${obstacle}`);
    return undefined;
  }
  const { title, body } = pullRequestText({
    issue: task,
    results,
    evidence: collectEvidence({ head: commit, results, team, later: undefined, ci: undefined }),
    readiness: { state: 'waiting', on: 'checks', reason: 'its checks run' },
    warnings: [],
    cost: 'Not read yet',
  });
  await shown.save({ title: eitherOf(title), body: eitherOf(body) });
  await requireWanted(deps, task);
  try {
    const pull = await remote.pulls.create({ base, head, title, body, isDraft: true });
    await shown.save({ title: confirmed(title, pull.title), body: confirmed(body, pull.body) });
    return pull;
  } catch (error) {
    // Gitea may respond with an error although the pull request exists.
    const mayExist = isForgeError(error, 'unreachable', 'server_error', 'conflict');
    const found = mayExist ? await remote.pulls.findOwn(base, head) : undefined;
    if (found !== undefined) return found;
    await commentOnFailure(deps, due, error, { topic: 'pull_request', body: heading });
    throw error;
  }
}

/** Says which pull request of somebody else is in the way. */
async function findOtherPull(
  { forge }: PublishDeps,
  { task, remote }: PullContext,
  base: string,
): Promise<string | undefined> {
  const open = await remote.pulls.listOpen();
  if (open.length === 0) return undefined;
  const advice = 'WHOOSH opens its own when you close that one.';
  const other = closingPullRequest(
    open,
    task.number,
    (await remote.issues.getTimeline(task.number)).closedBy,
    await forge.getOwnUser(),
  );
  if (other !== undefined) return `#${other.number} already closes this issue. ${advice}`;
  // Gitea allows only one. WHOOSH does not take it over, because its author could change its text or close it.
  const same = open.find(
    ({ baseBranch, headBranch }) => baseBranch === base && headBranch === task.work.branch,
  );
  return same && `${code(same.author?.login ?? 'somebody')} has opened #${same.number} from it. ${advice}`;
}
