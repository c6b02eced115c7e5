/**
 * Shows the results of agents in Gitea: creates or updates the pull request, and writes reviews. Each step looks first, so a repeated one
 * has no further effect: there is one pull request per attempt.
 */
import { type Bus } from '@whoosh/bus';
import { type DB } from '@whoosh/db';
import {
  type Forge,
  ForgeError,
  type ForgeRepository,
  type PullRequest,
  isForgeError,
  isUnavailableAfter,
} from '@whoosh/forge';
import { assert, type Clock } from '@whoosh/stdx';
import { type Log } from '@whoosh/telemetry';
import { type Kysely } from 'kysely';
import { code } from '../comments/domain/status-comment.ts';
import { pullRequestComment, secretComment } from '../comments/domain/work-comment.ts';
import { commentOnFailure, type StatusComments } from '../comments/status-comments.ts';
import { closingPullRequest } from '../intake/triggers/domain/closing-pull-request.ts';
import { findObstacle } from '../repositories/domain/obstacle.ts';
import { type Task } from '../tasks/domain/task.ts';
import { type Work } from '../tasks/domain/work.ts';
import { type SetStuck } from '../tasks/set-stuck.ts';
import { type DueAttempt, type StoredResult, type WorkStore } from '../tasks/work-store.ts';
import { readCi } from './ci/read-ci.ts';
import { costOf } from './cost-of.ts';
import { outdatedText, withPresentCommit } from './domain/checks-text.ts';
import { checkDiff, type CheckedDiff } from './domain/diff-check.ts';
import { findDraftReasons, shouldBeDraft, withKnownChecks } from './domain/draft.ts';
import { type CiState, type PullState } from './domain/pull-request-state.ts';
import { pullRequestText, type TaskCost, roundComment } from './domain/pull-request-text.ts';
import { checkSignatures } from './domain/signatures.ts';
import { presentBranch, findOwnPull } from './find-own-pull.ts';
import { isOwnText, writeOwnText } from './own-text.ts';
import { requireWanted } from './require-wanted.ts';
import { publishReviews } from './reviews/publish-reviews.ts';

export interface PublishDeps {
  readonly db: Kysely<DB>;
  readonly clock: Clock;
  readonly comments: StatusComments;
  readonly setStuck: SetStuck;
  readonly bus: Bus;
  readonly log: Log;
  readonly forge: Forge;
  /** A second user, who can approve and request changes. Undefined: reviews are comments. */
  readonly reviewer: Forge | undefined;
  readonly work: WorkStore;
  /** The tokens of this installation. They must never be in a diff. */
  readonly tokens: () => readonly string[];
  /** The id of this installation. */
  readonly installation: string;
  readonly filesMax: number;
}

export interface AttemptContext {
  readonly due: DueAttempt;
  readonly task: Task & { readonly work: Work; readonly number: number };
  readonly remote: ForgeRepository;
  /** Oldest first. */
  readonly results: readonly StoredResult[];
}

/**
 * Returns the pull request of the attempt, as it is now. Undefined while no agent has submitted a commit, or something is in the
 * way of the pull request. Throws `AttemptEnded`.
 */
export async function publishResults(
  deps: PublishDeps,
  context: AttemptContext,
): Promise<PullState | undefined> {
  const { task, remote, results } = context;
  const done = results
    .filter(({ outcome, head }) => outcome === 'done' && head !== null)
    .map((result, index, all) => withKnownChecks(result, all.slice(0, index)));
  let pull = await findPull(deps, context);
  const newest = done.at(-1);
  const hasNewResult = newest?.isPublished === false;
  if (hasNewResult) pull ??= await create(deps, context, done);
  if (pull === undefined) return undefined;
  const checks = await readCi(deps, remote, pull, newest);
  // Results for a closed pull request wait until a person reopens it.
  if (pull.state === 'closed') return { pull, checks };
  const haveChecksEnded = checks.state !== 'pending' && checks.state !== task.work.pullRequest?.checks;
  if (newest !== undefined && (hasNewResult || haveChecksEnded)) {
    pull = await update(deps, context, { pull, checks }, done);
    const ids = done.filter(({ isPublished }) => !isPublished).map(({ id }) => id);
    await deps.work.resultsPublished(deps.db, ids, deps.clock.now());
  } else if (newest !== undefined) pull = await reportOutdated(deps, context, pull, newest);
  if (pull.state === 'closed') return { pull, checks };
  await publishReviews(deps, context, pull);
  return { pull, checks };
}

/** Undefined while the attempt has no pull request. */
export async function findPull(
  { forge }: Pick<PublishDeps, 'forge'>,
  { due, remote, results }: Omit<AttemptContext, 'task'>,
): Promise<PullRequest | undefined> {
  if (due.pullRequest !== null) return remote.pulls.find(due.pullRequest);
  const hasCommit = results.some(({ outcome, head }) => outcome === 'done' && head !== null);
  return hasCommit ? findOwnPull(forge, remote, due) : undefined;
}

/** As a draft: nobody merges it before its files are checked. */
async function create(
  deps: PublishDeps,
  context: AttemptContext,
  done: readonly StoredResult[],
): Promise<PullRequest | undefined> {
  const { due, task, remote } = context;
  const { branch: head, baseBranch } = task.work;
  const heading = `**No pull request yet** for the branch ${code(head)}`;
  const base = await presentBranch(remote, baseBranch);
  const obstacle = findObstacle(await remote.get()) ?? (await findOtherPull(deps, context, base));
  if (obstacle !== undefined) {
    await deps.comments.ensure(due, { topic: 'pull_request', body: `${heading}: ${obstacle}` });
    await deps.setStuck(due, `No pull request yet: ${obstacle}`);
    return undefined;
  }
  const { title, body } = textOf({ task, done, problems: [], cost: { cost_usd: 0 } });
  await requireWanted(deps, task);
  try {
    return await remote.pulls.create({ base, head, title, body, isDraft: true });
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
  { task, remote }: AttemptContext,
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

async function update(
  deps: PublishDeps,
  context: AttemptContext,
  { pull, checks: { state: checks, missing } }: { readonly pull: PullRequest; readonly checks: CiState },
  done: readonly StoredResult[],
): Promise<PullRequest> {
  const { task, due } = context;
  const { pulls } = context.remote;
  const { secrets, problems, warnings } = await checkCommits(deps, context.remote, pull);
  if (secrets.length > 0) return withdraw(deps, context, pull, secrets);
  const newest = done.at(-1);
  assert(newest, 'a pull request has a result');
  const reasons = findDraftReasons(newest, problems);
  const isDraft = shouldBeDraft({
    // It begins as a draft, also on a server that has not marked it as one.
    isDraft: pull.isDraft || due.textSha256 === null,
    hasNewResult: !newest.isPublished,
    needsPerson: reasons.length > 0,
    checks,
  });
  const found = [...problems, ...warnings];
  const { title, body } = textOf({ task, done, problems: found, cost: await costOf(deps, task.id) });
  const text = { title, body: withPresentCommit(body, newest.head ?? '', pull.headCommit), isDraft };
  await requireWanted(deps, task);
  // A title and text that a person has changed stay. Only the prefix of drafts changes.
  const edited = isOwnText(due, pull)
    ? await writeOwnText(deps, context, pull.number, text)
    : await pulls.update(pull.number, { title: pull.title, isDraft });
  await deps.comments.ensure(
    due,
    pullRequestComment(pull.number, {
      isDraft,
      isMarked: edited.isDraft,
      isChecking: checks === 'pending',
      reasons: checks === 'failure' ? [...reasons, 'its checks in Gitea fail'] : reasons,
      missing,
    }),
  );
  if (done.length > 1) {
    const feedback = await deps.work.feedback(deps.db, due);
    const comment = roundComment(newest, feedback, found);
    await deps.comments.ensure(due, {
      topic: `round_${newest.round}`,
      body: comment,
      pullRequest: pull.number,
    });
  }
  return edited;
}

/** After a push, the results of the checks are about an earlier commit. A text that a person has changed stays, so a comment says it then. */
async function reportOutdated(
  deps: PublishDeps,
  context: AttemptContext,
  pull: PullRequest,
  { head, checks, round }: StoredResult,
): Promise<PullRequest> {
  const { task, due } = context;
  if (head === null || checks.length === 0) return pull;
  if (!isOwnText(due, pull)) {
    // While an agent works, the new commits can be its own, and its result follows.
    if (head !== pull.headCommit && task.status === 'in_review')
      await deps.comments.ensure(due, {
        topic: `outdated_${round}`,
        body: outdatedText(head),
        pullRequest: pull.number,
      });
    return pull;
  }
  const body = withPresentCommit(pull.body, head, pull.headCommit);
  if (body === pull.body) return pull;
  await requireWanted(deps, task);
  return writeOwnText(deps, context, pull.number, { title: pull.title, body, isDraft: pull.isDraft });
}

function textOf({
  task,
  done,
  ...rest
}: {
  readonly task: AttemptContext['task'];
  readonly done: readonly StoredResult[];
  readonly problems: readonly string[];
  readonly cost: TaskCost;
}): { title: string; body: string } {
  const [first, newest] = [done[0], done.at(-1)];
  if (first === undefined || newest === undefined) throw new TypeError('a pull request needs a result');
  // A later round can correct the title.
  const title = done.findLast((result) => result.title !== null)?.title ?? null;
  return pullRequestText({ issue: task, first: { ...first, title }, newest, ...rest });
}

async function checkCommits(
  { tokens, filesMax }: PublishDeps,
  { pulls, branches }: ForgeRepository,
  { number, baseBranch }: PullRequest,
): Promise<CheckedDiff> {
  const diff = checkDiff(await pulls.listFiles(number), await pulls.getDiff(number), tokens(), filesMax);
  if (diff.secrets.length > 0) return diff;
  const rule = await branches.getSignatureRule(baseBranch);
  if (rule === 'not_required') return diff;
  const { problems, warnings } = checkSignatures(baseBranch, rule, await pulls.listSignatures(number));
  return { ...diff, problems: [...diff.problems, ...problems], warnings: [...diff.warnings, ...warnings] };
}

/**
 * A secret is in Gitea already, so a person must revoke it. The comment comes first: after a crash, the next reconciliation may find a closed pull
 * request, and then nothing else would ask for this. Removing the branch limits who can read the secret.
 */
async function withdraw(
  deps: PublishDeps,
  { due, task, remote }: AttemptContext,
  pull: PullRequest,
  secrets: readonly string[],
): Promise<PullRequest> {
  const { branch } = task.work;
  deps.log.warn({ task: task.id, branch, kinds: secrets }, 'secret found in a pull request, closing it');
  await deps.comments.ensure(due, secretComment(pull.number, secrets));
  const isDeleted = await deleteBranch(deps, remote, branch);
  if (!isDeleted) await deps.comments.ensure(due, secretComment(pull.number, secrets, branch));
  return remote.pulls.close(pull.number);
}

/** Returns false when Gitea does not delete this branch, for example because it is protected. Throws when Gitea is unavailable. */
async function deleteBranch(
  { forge, log }: PublishDeps,
  { branches }: ForgeRepository,
  branch: string,
): Promise<boolean> {
  try {
    await branches.delete(branch);
    return true;
  } catch (error) {
    if (!(error instanceof ForgeError) || (await isUnavailableAfter(forge, error))) throw error;
    log.warn({ err: error, branch }, 'branch with a secret not deleted, asking for a person');
    return false;
  }
}
