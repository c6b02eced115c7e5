/** Runs the checks of the repository and the acceptance tests of a step, without a model, on a head that no agent has submitted. */
import { type acceptance } from '@whoosh/contracts';
import { type DB, transaction } from '@whoosh/db';
import { type PullRequest } from '@whoosh/forge';
import { type Clock } from '@whoosh/stdx';
import { type Kysely } from 'kysely';
import { type AttemptContext } from '../../tasks/attempt-context.ts';
import { type AttemptKey } from '../../tasks/domain/work.ts';
import { newHeadRun } from '../../tasks/environments/new-head-run.ts';
import { RunStore } from '../../tasks/environments/run-store.ts';
import { isDone } from '../domain/evidence.ts';
import {
  guessMergedInto,
  isPlainPush,
  judgeRun,
  type LaterHead,
  PUSHED_COMMITS_MAX,
  type StoredHead,
} from '../domain/later-head.ts';
import { LaterHeadStore } from './store.ts';

export interface LaterHeadDeps {
  readonly db: Kysely<DB>;
  readonly clock: Clock;
  /** Starts the job that gives a new run its agent host. */
  readonly deployRuns: () => void;
}

interface HeadContext extends AttemptContext {
  /** The acceptance tests of a step. */
  readonly order: acceptance.AcceptanceOrder | undefined;
}

const [heads, runs] = [new LaterHeadStore(), new RunStore()];
const AT_WORK: ReadonlySet<string> = new Set(['assigned', 'in_progress']);

/**
 * Starts the run if the head needs one. Its end makes the attempt due. Returns undefined when the head is that of the newest result, when
 * the pull request is closed, and while an agent works: the new commits can be its own.
 */
export async function readLaterHead(
  deps: LaterHeadDeps,
  context: HeadContext,
  pull: PullRequest,
): Promise<LaterHead | undefined> {
  const { task, due, results } = context;
  const submitted = results.findLast(isDone)?.head;
  if (submitted === undefined || submitted === pull.headCommit) return undefined;
  if (pull.state === 'closed' || AT_WORK.has(task.status)) return undefined;
  const stored = await heads.find(deps.db, due);
  const isKnown = stored?.commit === pull.headCommit && stored.baseBranch === pull.baseBranch;
  const { commit, at, mergedInto, checks, acceptance } = isKnown
    ? await followRun(deps, context, stored)
    : await addHead(deps, context, { pull, submitted, before: stored });
  return { commit, at, isBaseMerge: mergedInto.includes(submitted), mergedInto, checks, acceptance };
}

/** Lets the next reconciliation run the checks again, if this commit is a later head. */
export async function repeatChecks(db: Kysely<DB>, attempt: AttemptKey, commit: string): Promise<void> {
  const head = await heads.find(db, attempt);
  if (head?.commit === commit)
    await heads.save(db, attempt, {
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
  { pull, submitted, before }: { pull: PullRequest; submitted: string; before: StoredHead | undefined },
): Promise<StoredHead> {
  const { db, clock } = deps;
  const { headCommit: commit, baseBranch } = pull;
  if (before?.runId != null) {
    const reason = 'The pull request has a newer commit.';
    await runs.end(db, before.runId, { status: 'outdated', reason, report: null }, clock.now());
  }
  const pushed = await context.remote.merging.listCommits(commit, submitted, PUSHED_COMMITS_MAX);
  const tip = pushed.find(({ id }) => id === commit);
  const mergedInto = guessMergedInto(tip, before);
  const head = { commit, baseBranch, mergedInto, checks: undefined, runId: null, runs: 0, at: clock.now() };
  const hasChecks = context.order !== undefined || context.results.some((result) => result.hasChecks);
  if (hasChecks || !isPlainPush(pushed, submitted)) return startRun(deps, context, head);
  const unchecked = { ...head, checks: [] };
  await heads.save(db, context.due, unchecked);
  return unchecked;
}

async function followRun(deps: LaterHeadDeps, context: HeadContext, head: StoredHead): Promise<StoredHead> {
  if (head.checks !== undefined) return head;
  const run = head.runId === null ? undefined : await runs.find(deps.db, head.runId);
  if (run?.endedAt === null) return head;
  const result = judgeRun(head, run);
  if (result === undefined) return startRun(deps, context, head);
  const ended = { ...head, ...result };
  await heads.save(deps.db, context.due, ended);
  return ended;
}

async function startRun(
  { db, clock, deployRuns }: LaterHeadDeps,
  { task, due, remote, order }: HeadContext,
  head: StoredHead,
): Promise<StoredHead> {
  const place = { commit: head.commit, branch: task.work.branch, base_branch: head.baseBranch };
  const run = await newHeadRun(remote, task, { ...place, ...(order && { acceptance: order }) }, clock.now());
  const started = { ...head, runId: run.id, runs: head.runs + 1 };
  await transaction(db, async (trx) => {
    await runs.insert(trx, run);
    await heads.save(trx, due, started);
  });
  deployRuns();
  return started;
}
