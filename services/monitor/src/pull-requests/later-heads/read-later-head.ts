/**
 * Runs the checks of the repository and the acceptance tests of a step, without a model: on a head that no agent has submitted, and after the
 * base or the environment has changed.
 */
import { type acceptance, type environments } from '@whoosh/contracts';
import { type Connection, transaction } from '@whoosh/db';
import { type PullRequest } from '@whoosh/forge';
import { isSlow } from '@whoosh/contracts/check-verdicts';
import { keepsExpectations } from '@whoosh/contracts/consent';
import { workRules } from '@whoosh/contracts/work-kinds';
import { type Service } from '../../base/service.ts';
import { type AttemptKey } from '../../tasks/domain/work.ts';
import { newHeadRun } from '../../tasks/environments/new-head-run.ts';
import * as runStore from '../../tasks/environments/run-store.ts';
import * as taskStore from '../../tasks/store.ts';
import { type StoredResult } from '../../tasks/work-store.ts';
import { type CheckInputs } from '../domain/check-inputs.ts';
import { findSubmitted, type Submitted } from '../domain/evidence.ts';
import {
  endRenewal,
  type Renewal,
  guessMergedInto,
  isPlainPush,
  judgeRun,
  type LaterHead,
  PUSHED_COMMITS_MAX,
  type StoredHead,
  listEarlierHeads,
} from '../domain/later-head.ts';
import { type PullContext } from '../pull-context.ts';
import { AttemptEnded } from '../require-wanted.ts';
import { needsRenewal, readPresentInputs, readRoundInputs } from './read-inputs.ts';
import * as laterHeadStore from './store.ts';
import { type StepRules } from '../step-rules.ts';
import { readGuards } from '../criteria/read-guards.ts';

export interface LaterHeadDeps extends Pick<Service, 'db' | 'clock'> {
  /** Starts the job that gives a new run its agent host. */
  readonly deployRuns: () => void;
  readonly steps: StepRules;
  readonly mergeQueue: { findUpdated(attempt: AttemptKey): Promise<string | undefined> };
}

interface HeadContext extends PullContext {
  /** The acceptance tests of a step. */
  readonly order: acceptance.AcceptanceOrder | undefined;
  /** The branch of the pull request, which a person can have renamed. */
  readonly branch: string;
}

interface Reading extends HeadContext {
  readonly pull: PullRequest;
  readonly submitted: Submitted<StoredResult>;
  readonly present: CheckInputs;
}

const AT_WORK: ReadonlySet<string> = new Set(['assigned', 'in_progress']);

/**
 * Starts the run if the head needs one. Its end makes the attempt due. Returns undefined when the pull request is closed, and for a head that
 * an agent has made, or can have made because it still works, unless its checks are outdated. An update stays one when a round submits it
 * without a change.
 */
export async function readLaterHead(
  deps: LaterHeadDeps,
  context: HeadContext,
  pull: PullRequest,
): Promise<LaterHead | undefined> {
  const submitted = findSubmitted(context.results);
  if (submitted === undefined || pull.state === 'closed') return undefined;
  const present = await readPresentInputs(deps, context, pull);
  const head = await stepHead(deps, { ...context, pull, submitted, present });
  if (head === undefined) return undefined;
  const { commit, at, checks, acceptance, renewal } = head;
  const isSubmitted = commit === submitted.newest.head;
  // A submitted head has the checks of its round, so a guess would pass for a result.
  const mergedInto = isSubmitted && checks === undefined ? [] : head.mergedInto;
  return {
    commit,
    at,
    isBaseMerge: isSubmitted || mergedInto.includes(submitted.newest.head),
    mergedInto,
    checks,
    acceptance,
    renewal,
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

async function stepHead(deps: LaterHeadDeps, reading: Reading): Promise<StoredHead | undefined> {
  const { db } = deps;
  const {
    task,
    due,
    pull,
    present,
    submitted: { newest, checked, proof },
  } = reading;
  const stored = await readStored(db, reading);
  const same = stored?.commit === pull.headCommit ? stored : undefined;
  const isSubmitted = newest.head === pull.headCommit;
  const ofRound = { inputs: await readRoundInputs(db, reading, checked, present), checks: checked.checks };
  const ofRun = isSubmitted ? same?.renewal && same : (same ?? (stored?.renewal && stored));
  const renewal = (await needsRenewal(db, reading, ofRun ?? ofRound, present))
    ? { resultId: checked.id, notices: [] }
    : undefined;
  if (same === undefined && !isSubmitted) {
    const updated = await deps.mergeQueue.findUpdated(due);
    if (updated === undefined && AT_WORK.has(task.status)) return undefined;
    // The task was read before the pull request. A round that has begun since then can have made this commit.
    if ((await taskStore.get(db, task.id)).team?.round !== task.team?.round)
      throw new AttemptEnded('a round has begun');
    return addHead(deps, reading, { updated, before: stored, renewal: renewal ?? stored?.renewal });
  }
  const isTakenBack =
    reading.shown.value.slowChecks?.commit === pull.headCommit &&
    (ofRun ?? ofRound).checks?.some(isSlow) === true;
  if (renewal !== undefined || isTakenBack) {
    await endRun(deps, stored, 'The base of the pull request or its environment has changed.');
    // Only a renewal replaces the checks of a round. Its proof still holds.
    const kept = same?.renewal ?? (isSubmitted ? { resultId: checked.id, notices: [], proof } : undefined);
    // A time after the result would mark the commit as one of a person.
    const { at = newest.at, mergedInto = [] } = same ?? {};
    const withdrawn = { ...uncheckedHead(reading), at, mergedInto, renewal: renewal ?? kept };
    await laterHeadStore.save(db, due, withdrawn);
    return followRun(deps, reading, withdrawn);
  }
  // Of submitted heads, only an update of the branch has approvals to carry over.
  return same && (ofRun || same.mergedInto.length > 0) ? followRun(deps, reading, same) : undefined;
}

/** A row of an earlier release gets the present inputs, so an upgrade starts no run. */
async function readStored(
  db: Connection,
  { due, present, submitted }: Reading,
): Promise<(StoredHead & { readonly inputs: CheckInputs }) | undefined> {
  const row = await laterHeadStore.find(db, due);
  if (row === undefined) return undefined;
  const head = {
    ...row,
    inputs: row.inputs ?? { ...present, baseBranch: row.baseBranch },
    renewal: row.renewal?.resultId === submitted.checked.id ? row.renewal : undefined,
  };
  if (row.inputs === undefined) await laterHeadStore.save(db, due, head);
  return head;
}

function uncheckedHead({ pull: { headCommit: commit, baseBranch }, present: inputs }: Reading): StoredHead {
  return {
    commit,
    baseBranch,
    inputs,
    mergedInto: [],
    checks: undefined,
    runId: null,
    runs: 0,
    at: inputs.at,
  };
}

async function endRun(
  { db, clock }: LaterHeadDeps,
  head: StoredHead | undefined,
  reason: string,
): Promise<void> {
  if (head?.runId != null)
    await runStore.end(db, head.runId, { status: 'outdated', reason, report: null }, clock.now());
}

async function addHead(
  deps: LaterHeadDeps,
  reading: Reading,
  {
    updated,
    before,
    renewal,
  }: { updated: string | undefined; before: StoredHead | undefined; renewal: Renewal | undefined },
): Promise<StoredHead> {
  const [commit, submitted] = [reading.pull.headCommit, reading.submitted.newest.head];
  await endRun(deps, before, 'The pull request has a newer commit.');
  const pushed = await reading.remote.merging.listCommits(commit, submitted, PUSHED_COMMITS_MAX);
  const tip = pushed.find(({ id }) => id === commit);
  const head = { ...uncheckedHead(reading), mergedInto: guessMergedInto(tip, before, updated), renewal };
  const hasChecks = reading.order !== undefined || reading.results.some((result) => result.hasChecks);
  if (hasChecks || renewal !== undefined || !isPlainPush(pushed, submitted))
    return startRun(deps, reading, head, before);
  const unchecked = { ...head, checks: [] };
  await laterHeadStore.save(deps.db, reading.due, unchecked);
  return unchecked;
}

async function followRun(deps: LaterHeadDeps, reading: Reading, head: StoredHead): Promise<StoredHead> {
  const {
    task,
    due,
    present,
    submitted: { newest, checked, proof },
  } = reading;
  if (head.checks !== undefined) return head;
  // The next commit of an agent gets its own checks, so these stay withdrawn until then.
  if (head.renewal && head.runs === 0 && (present.isForeign || AT_WORK.has(task.status))) return head;
  const run = head.runId === null ? undefined : await runStore.find(deps.db, head.runId);
  if (run?.endedAt === null) return head;
  const result = judgeRun(head, run);
  if (result === undefined) return startRun(deps, reading, head);
  const isSubmitted = head.commit === newest.head;
  const isSameChange = isSubmitted || result.mergedInto.includes(newest.head);
  const hooks = checked.checks.filter((check) => isSubmitted && check.is_hook === true);
  const ended = {
    ...head,
    ...result,
    checks: [...(result.checks ?? []), ...hooks],
    renewal: head.renewal && endRenewal(head.renewal, run?.report ?? undefined, proof, isSameChange),
  };
  await laterHeadStore.save(deps.db, due, ended);
  // The base can have been repaired during the run, and no further hint would come.
  return (await stepHead(deps, reading)) ?? ended;
}

async function startRun(
  { db, clock, deployRuns, steps }: LaterHeadDeps,
  reading: Reading,
  head: StoredHead,
  before?: StoredHead,
): Promise<StoredHead> {
  const { task, due, remote, order, branch, present, submitted } = reading;
  const guards = await readGuards(db, due);
  const projectBase = await steps.findProjectBase(task.step);
  const { commit: takenBack, isLasting } = reading.shown.value.slowChecks ?? {};
  const wanted = {
    commit: head.commit,
    branch,
    base_branch: present.baseBranch,
    earlier_heads: listEarlierHeads(head, submitted.newest.head, before),
    ...(order && { acceptance: order }),
    ...(guards.length > 0 && { guards }),
    ...(workRules(task).writesEnvironment && { is_setup: true }),
    ...(takenBack !== head.commit && !isLasting && { may_leave_to_ci: true }),
    ...(head.renewal && { renewal: { proof: proofOrder(reading, head.renewal, projectBase) } }),
  };
  const run = await newHeadRun(remote, task, wanted, clock.now());
  const started = { ...head, inputs: present, runId: run.id, runs: head.runs + 1 };
  await transaction(db, async (trx) => {
    await runStore.insert(trx, run);
    await laterHeadStore.save(trx, due, started);
  });
  deployRuns();
  return started;
}

/** A renewed proof outlasts a merge of the base, as that of a round does. */
function proofOrder(
  { task, submitted: { proof } }: Reading,
  renewal: Renewal,
  projectBase: string | undefined,
): environments.ProofOrder | undefined {
  const { verdict = 'unknown', cause } = renewal.proof ?? {};
  if (proof === undefined || (verdict !== 'unknown' && cause !== 'not_checked')) return undefined;
  const { failing, update } = task.work.request?.upkeep ?? {};
  const keeps =
    (proof.expectations ?? proof.warnings) &&
    keepsExpectations(task, {
      isStep: task.step !== undefined,
      hasReviewer: task.team?.hasReviewer === true,
    });
  return {
    kind: proof.kind,
    is_kind_claimed: proof.is_kind_claimed,
    failing,
    update,
    ...(keeps && { keeps_expectations: true }),
    ...(projectBase !== undefined && { project_base: projectBase }),
  };
}
