/**
 * Shows the results of agents in Gitea: creates or updates the pull request, and writes reviews. Each step looks first, so a repeated one
 * has no further effect: there is one pull request per attempt.
 */
import { type Bus } from '@whoosh/bus';
import { type DB } from '@whoosh/db';
import { sha256Hex, type Clock } from '@whoosh/stdx';
import { type Log } from '@whoosh/telemetry';
import { type Kysely } from 'kysely';
import { code, marker } from '../comments/domain/status-comment.ts';
import { pullRequestComment, secretComment } from '../comments/domain/work-comment.ts';
import { commentOnFailure, type StatusComments } from '../comments/status-comments.ts';
import { type GiteaClient } from '../gitea/client.ts';
import { type CommitStatus } from '../gitea/commit-status.ts';
import { GiteaError } from '../gitea/gitea-error.ts';
import { isBetween, type PullDocument, type PullRequests, type PullState } from '../gitea/pull-requests.ts';
import { closingPullRequest } from '../intake/triggers/domain/closing-pull-request.ts';
import { type Task } from '../tasks/domain/task.ts';
import { type Work } from '../tasks/domain/work.ts';
import { type DueAttempt, type StoredResult, type WorkStore } from '../tasks/work-store.ts';
import { costOf } from './cost-of.ts';
import { checkDiff, type CheckedDiff } from './domain/diff-check.ts';
import { shouldBeDraft, withDraftPrefix, withoutDraftPrefix } from './domain/draft.ts';
import { pullRequestText, reviewText, roundComment } from './domain/pull-request-text.ts';
import { missingChecks, REQUIRED_CHECKS_WAIT_MS } from './domain/required-checks.ts';
import { presentBranch } from './present-branch.ts';

export interface PublishDeps {
  readonly db: Kysely<DB>;
  readonly clock: Clock;
  readonly comments: StatusComments;
  readonly bus: Bus;
  readonly log: Log;
  readonly gitea: GiteaClient;
  /** A second user, who can approve and request changes. Undefined: reviews are comments. */
  readonly reviewer: GiteaClient | undefined;
  readonly work: WorkStore;
  /** The tokens of this installation. They must never be in a diff. */
  readonly tokens: () => readonly string[];
  /** The id of this installation. */
  readonly installation: string;
}

export interface AttemptContext {
  readonly due: DueAttempt;
  readonly task: Task & { readonly work: Work; readonly number: number };
  readonly pulls: PullRequests;
  /** Oldest first. */
  readonly results: readonly StoredResult[];
}

/** The task was cancelled, or its next attempt has begun, while results were published. */
export class AttemptEnded extends Error {
  override readonly name = 'AttemptEnded';
}

/** Gitea may need seconds for each response. So this comes before each change that people see. */
async function requireWanted({ db, work }: PublishDeps, { id: taskId, attempt }: Task): Promise<void> {
  if (!(await work.isWanted(db, { taskId, attempt }))) throw new AttemptEnded('the attempt has ended');
}

/**
 * Returns the pull request of the attempt, as it is now. Undefined while no agent has submitted a commit, or another pull request closes the
 * issue. Throws {@link AttemptEnded}.
 */
export async function publishResults(
  deps: PublishDeps,
  context: AttemptContext,
): Promise<PullState | undefined> {
  const { due, task, pulls, results } = context;
  const done = results.filter(({ outcome, head }) => outcome === 'done' && head !== null);
  const hasCommit = done.length > 0;
  let base = task.work.baseBranch;
  if (due.pullRequest === null && hasCommit) base = await presentBranch(deps.gitea, due.giteaId, base);
  let pull = await existing(deps, context, { base, hasCommit });
  const newest = done.at(-1);
  const hasNewResult = newest?.isPublished === false;
  if (hasNewResult) pull ??= await create(deps, context, { base, done });
  if (pull === undefined) return undefined;
  const status = await readStatus(deps, pulls, pull, newest);
  // Results for a closed pull request wait until a person reopens it.
  if (pull.state === 'closed') return { pull, status };
  const haveChecksEnded = status.checks !== 'pending' && status.checks !== task.work.pullRequest?.checks;
  if (newest !== undefined && (hasNewResult || haveChecksEnded)) {
    pull = await update(deps, context, { pull, status }, done);
    const ids = done.filter(({ isPublished }) => !isPublished).map(({ id }) => id);
    await deps.work.resultsPublished(deps.db, ids, deps.clock.now());
  }
  if (pull.state === 'closed') return { pull, status };
  for (const result of results) {
    const isReview = result.outcome === 'approved' || result.outcome === 'changes_requested';
    if (!isReview || result.isPublished) continue;
    await requireWanted(deps, task);
    await writeReview(deps, { giteaId: due.giteaId, task, pull, pulls }, result);
    await deps.work.resultsPublished(deps.db, [result.id], deps.clock.now());
  }
  return { pull, status };
}

interface RequiredStatus extends CommitStatus {
  /** Required checks that have not reported. */
  readonly missing: readonly string[];
}

/** Required checks that have not reported yet count as running, for a limited time after the result. */
async function readStatus(
  { clock }: PublishDeps,
  pulls: PullRequests,
  pull: PullDocument,
  newest: StoredResult | undefined,
): Promise<RequiredStatus> {
  const status = await pulls.status(pull.head.sha);
  if (pull.state === 'closed' || newest === undefined) return { ...status, missing: [] };
  const missing = missingChecks(await pulls.requiredChecks(pull.base.ref), status.reported);
  const isWaiting = missing.length > 0 && clock.now() < newest.at + REQUIRED_CHECKS_WAIT_MS;
  return { ...status, missing, checks: isWaiting && status.checks !== 'failure' ? 'pending' : status.checks };
}

async function existing(
  { gitea }: PublishDeps,
  { due, task, pulls }: AttemptContext,
  { base, hasCommit }: { readonly base: string; readonly hasCommit: boolean },
): Promise<PullDocument | undefined> {
  if (due.pullRequest !== null) return pulls.get(due.pullRequest);
  if (!hasCommit) return undefined;
  return pulls.findOwn(base, task.work.branch, await gitea.ownUser());
}

/** As a draft: nobody merges it before its files are checked. */
async function create(
  deps: PublishDeps,
  { due, task, pulls }: AttemptContext,
  { base, done }: { readonly base: string; readonly done: readonly StoredResult[] },
): Promise<PullDocument | undefined> {
  const { branch: head } = task.work;
  const open = await pulls.open();
  const other = closingPullRequest(open, task.number);
  if (other !== undefined) {
    const body = `**No pull request yet** for the branch ${code(head)}: #${other.number} already closes this issue. WHOOSH opens its own when you close that one.`;
    await deps.comments.ensure(due, { topic: 'pull_request', body });
    return undefined;
  }
  // Gitea allows only one. WHOOSH does not take it over, because its author could change its text or close it.
  const sameBranch = open.find((pull) => isBetween(pull, base, head));
  if (sameBranch !== undefined) {
    const body = `**No pull request yet** for the branch ${code(head)}: ${code(sameBranch.user?.login ?? 'somebody')} has opened #${sameBranch.number} from it. WHOOSH opens its own when you close that one.`;
    await deps.comments.ensure(due, { topic: 'pull_request', body });
    return undefined;
  }
  const { title, body } = textOf({ task, done, problems: [], costUsd: 0 });
  await requireWanted(deps, task);
  try {
    return await pulls.create({ base, head, title: withDraftPrefix(title, true), body });
  } catch (error) {
    // Gitea may respond with an error although the pull request exists.
    const found = isAmbiguous(error)
      ? await pulls.findOwn(base, head, await deps.gitea.ownUser())
      : undefined;
    if (found !== undefined) return found;
    const reported = `**No pull request yet** for the branch ${code(head)}`;
    await commentOnFailure(deps, due, error, { topic: 'pull_request', body: reported });
    throw error;
  }
}

function isAmbiguous(error: unknown): boolean {
  if (!(error instanceof GiteaError)) return false;
  return error.status === undefined || error.status === 409 || error.status >= 500;
}

async function update(
  deps: PublishDeps,
  context: AttemptContext,
  { pull, status: { checks, missing } }: { readonly pull: PullDocument; readonly status: RequiredStatus },
  done: readonly StoredResult[],
): Promise<PullDocument> {
  const { task, due, pulls } = context;
  const { secrets, problems, warnings } = await checkFiles(pulls, pull.number, deps.tokens());
  if (secrets.length > 0) return withdraw(deps, context, pull, secrets);
  const newest = done.at(-1);
  const isDraft = shouldBeDraft({
    isDraft: pull.draft === true,
    hasNewResult: newest?.isPublished === false,
    needsPerson: problems.length > 0 || newest?.checks.some(({ status }) => status === 'failed') === true,
    checks,
  });
  // A title and text that a person has changed stay. Only the prefix of drafts changes.
  const isOwnText = due.textSha256 === null || [due.textSha256, due.nextTextSha256].includes(digest(pull));
  const costUsd = await costOf(deps, task.id);
  const found = [...problems, ...warnings];
  const text = isOwnText ? textOf({ task, done, problems: found, costUsd }) : { title: pull.title };
  const key = { taskId: task.id, attempt: task.attempt };
  await requireWanted(deps, task);
  // Before and after: a crash in between must not turn the text into one of a person, and Gitea may shorten the title.
  if (isOwnText) await deps.work.writingText(deps.db, key, digest(text));
  const edited = await pulls.edit(pull.number, { ...text, title: withDraftPrefix(text.title, isDraft) });
  if (isOwnText) await deps.work.textWritten(deps.db, key, digest(edited));
  await deps.comments.ensure(
    due,
    pullRequestComment(pull.number, { isDraft, isChecking: checks === 'pending', missing }),
  );
  if (done.length > 1 && newest !== undefined) {
    const feedback = await deps.work.feedback(deps.db, key);
    const body = roundComment(newest, feedback, found);
    await deps.comments.ensure(due, { topic: `round_${newest.round}`, body, pullRequest: pull.number });
  }
  return edited;
}

function digest({ title, body }: Pick<PullDocument, 'title' | 'body'>): string {
  return sha256Hex(JSON.stringify([withoutDraftPrefix(title), (body ?? '').replaceAll('\r\n', '\n')]));
}

function textOf({
  task,
  done,
  ...rest
}: {
  readonly task: AttemptContext['task'];
  readonly done: readonly StoredResult[];
  readonly problems: readonly string[];
  readonly costUsd: number;
}): { title: string; body: string } {
  const [first, newest] = [done[0], done.at(-1)];
  if (first === undefined || newest === undefined) throw new TypeError('a pull request needs a result');
  return pullRequestText({ issue: task, first, newest, ...rest });
}

async function checkFiles(
  pulls: PullRequests,
  number: number,
  tokens: readonly string[],
): Promise<CheckedDiff> {
  const files = await pulls.files(number);
  const diff = await pulls.diff(number).catch((error: unknown) => {
    if (error instanceof GiteaError && error.status === 413) return undefined;
    throw error;
  });
  return checkDiff(files, diff, tokens);
}

/**
 * A secret is in Gitea already, so a person must revoke it. The comment comes first: after a crash, the next reconciliation may find a closed pull
 * request, and then nothing else would ask for this. Removing the branch limits who can read the secret.
 */
async function withdraw(
  deps: PublishDeps,
  { due, task, pulls }: AttemptContext,
  pull: PullDocument,
  secrets: readonly string[],
): Promise<PullDocument> {
  const { branch } = task.work;
  deps.log.warn({ task: task.id, branch, kinds: secrets }, 'secret found in a pull request, closing it');
  await deps.comments.ensure(due, secretComment(pull.number, secrets));
  const isDeleted = await deleteBranch(deps, pulls, branch);
  if (!isDeleted) await deps.comments.ensure(due, secretComment(pull.number, secrets, branch));
  return pulls.edit(pull.number, { state: 'closed' });
}

/** Returns false when Gitea does not delete this branch, for example because it is protected. Throws when Gitea is unavailable. */
async function deleteBranch(
  { gitea, log }: PublishDeps,
  pulls: PullRequests,
  branch: string,
): Promise<boolean> {
  try {
    await pulls.deleteBranch(branch);
    return true;
  } catch (error) {
    if (!(error instanceof GiteaError) || (await gitea.isUnavailableAfter(error))) throw error;
    log.warn({ err: error, branch }, 'branch with a secret not deleted, asking for a person');
    return false;
  }
}

/** A user cannot approve their own pull request, so an approval needs the second user. */
async function writeReview(
  { gitea, reviewer, installation }: PublishDeps,
  {
    giteaId,
    task,
    pull,
    pulls,
  }: Pick<AttemptContext, 'task' | 'pulls'> & { readonly giteaId: number; readonly pull: PullDocument },
  result: StoredResult,
): Promise<void> {
  const mark = marker(installation, task.attempt, `round_${result.round}`);
  const own = await (reviewer ?? gitea).ownUser();
  const reviews = await pulls.reviews(pull.number);
  if (reviews.some(({ body, user }) => body.includes(mark) && own !== undefined && user?.id === own.id))
    return;
  const verdict = result.outcome === 'approved' ? 'APPROVED' : 'REQUEST_CHANGES';
  const writer = reviewer === undefined ? pulls : await reviewer.pullRequests(giteaId);
  await writer.createReview(pull.number, {
    event: reviewer === undefined ? 'COMMENT' : verdict,
    body: `${reviewText(result)}\n\n${mark}`,
  });
}
