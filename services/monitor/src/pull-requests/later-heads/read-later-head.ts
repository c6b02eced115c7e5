/** Runs the checks of the repository and the acceptance tests of a step, without a model, on a head that no agent has submitted. */
import { type acceptance } from '@whoosh/contracts';
import { type Connection, transaction } from '@whoosh/db';
import { type PullRequest } from '@whoosh/forge';
import { type Service } from '../../base/service.ts';
import { type AttemptContext } from '../../tasks/attempt-context.ts';
import { type AttemptKey } from '../../tasks/domain/work.ts';
import { newHeadRun } from '../../tasks/environments/new-head-run.ts';
import * as runStore from '../../tasks/environments/run-store.ts';
import { isDone } from '../domain/evidence.ts';
import {
  guessMergedInto,
  isPlainPush,
  judgeRun,
  type LaterHead,
  PUSHED_COMMITS_MAX,
  type StoredHead,
  listEarlierHeads,
} from '../domain/later-head.ts';
import * as laterHeadStore from './store.ts';

export interface LaterHeadDeps extends Pick<Service, 'db' | 'clock'> {
  /** Starts the job that gives a new run its agent host. */
  readonly deployRuns: () => void;
  readonly mergeQueue: { findUpdated(attempt: AttemptKey): Promise<string | undefined> };
}

interface HeadContext extends AttemptContext {
  /** The acceptance tests of a step. */
  readonly order: acceptance.AcceptanceOrder | undefined;
  /** The branch of the pull request, which a person can have renamed. */
  readonly branch: string;
}

const AT_WORK: ReadonlySet<string> = new Set(['assigned', 'in_progress']);

/**
 * Starts the run if the head needs one. Its end makes the attempt due. Returns undefined when the pull request is closed, and for a head that
 * an agent has made, or can have made because it still works. An update stays one when a round submits it without a change.
 */
export async function readLaterHead(
  deps: LaterHeadDeps,
  context: HeadContext,
  pull: PullRequest,
): Promise<LaterHead | undefined> {
  const { task, due, results } = context;
  const done = results.filter(isDone);
  const submitted = done.at(-1)?.head;
  const isSubmitted = submitted === pull.headCommit;
  if (
    submitted === undefined ||
    pull.state === 'closed' ||
    done.every(({ head }) => head === pull.headCommit)
  )
    return undefined;
  const stored = await laterHeadStore.find(deps.db, due);
  // Only an update of the branch has approvals to carry over.
  if (isSubmitted && (stored?.mergedInto.length ?? 0) === 0) return undefined;
  let head: StoredHead;
  if (stored?.commit === pull.headCommit && stored.baseBranch === pull.baseBranch)
    head = await followRun(deps, context, stored, submitted);
  else {
    if (isSubmitted) return undefined;
    const updated = await deps.mergeQueue.findUpdated(due);
    if (updated === undefined && AT_WORK.has(task.status)) return undefined;
    head = await addHead(deps, context, { pull, submitted, updated, before: stored });
  }
  const { commit, at, checks, acceptance } = head;
  // A submitted head has the checks of its round, so a guess would pass for a result.
  const mergedInto = isSubmitted && checks === undefined ? [] : head.mergedInto;
  return {
    commit,
    at,
    isBaseMerge: isSubmitted || mergedInto.includes(submitted),
    mergedInto,
    checks,
    acceptance,
  };
}

/** Lets the next reconciliation run the checks again, if this commit is a later head. */
export async function repeatChecks(db: Connection, attempt: AttemptKey, commit: string): Promise<void> {
  const head = await laterHeadStore.find(db, attempt);
  if (head?.commit === commit)
    await laterHeadStore.save(db, attempt, {
      ...head,
      checks: undefined,
      acceptance: undefined,
      runId: null,
      runs: 0,
    });
}

async function addHead(
  deps: LaterHeadDeps,
  context: HeadContext,
  {
    pull,
    submitted,
    updated,
    before,
  }: { pull: PullRequest; submitted: string; updated: string | undefined; before: StoredHead | undefined },
): Promise<StoredHead> {
  const { db, clock } = deps;
  const { headCommit: commit, baseBranch } = pull;
  if (before?.runId != null) {
    const reason = 'The pull request has a newer commit.';
    await runStore.end(db, before.runId, { status: 'outdated', reason, report: null }, clock.now());
  }
  const pushed = await context.remote.merging.listCommits(commit, submitted, PUSHED_COMMITS_MAX);
  const tip = pushed.find(({ id }) => id === commit);
  const mergedInto = guessMergedInto(tip, before, updated);
  const head = { commit, baseBranch, mergedInto, checks: undefined, runId: null, runs: 0, at: clock.now() };
  const hasChecks = context.order !== undefined || context.results.some((result) => result.hasChecks);
  if (hasChecks || !isPlainPush(pushed, submitted))
    return startRun(deps, context, head, listEarlierHeads(head, submitted, before));
  const unchecked = { ...head, checks: [] };
  await laterHeadStore.save(db, context.due, unchecked);
  return unchecked;
}

async function followRun(
  deps: LaterHeadDeps,
  context: HeadContext,
  head: StoredHead,
  submitted: string,
): Promise<StoredHead> {
  if (head.checks !== undefined) return head;
  const run = head.runId === null ? undefined : await runStore.find(deps.db, head.runId);
  if (run?.endedAt === null) return head;
  const result = judgeRun(head, run);
  if (result === undefined) return startRun(deps, context, head, listEarlierHeads(head, submitted));
  const ended = { ...head, ...result };
  await laterHeadStore.save(deps.db, context.due, ended);
  return ended;
}

async function startRun(
  { db, clock, deployRuns }: LaterHeadDeps,
  { task, due, remote, order, branch }: HeadContext,
  head: StoredHead,
  earlier: string[],
): Promise<StoredHead> {
  const place = { commit: head.commit, branch, base_branch: head.baseBranch, earlier_heads: earlier };
  const run = await newHeadRun(remote, task, { ...place, ...(order && { acceptance: order }) }, clock.now());
  const started = { ...head, runId: run.id, runs: head.runs + 1 };
  await transaction(db, async (trx) => {
    await runStore.insert(trx, run);
    await laterHeadStore.save(trx, due, started);
  });
  deployRuns();
  return started;
}
