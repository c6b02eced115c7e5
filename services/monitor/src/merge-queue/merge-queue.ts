/** Moves the pull request of an attempt through the merge queue. The reconciliation of the attempt calls it, after it has read the feedback. */
import { type DB } from '@whoosh/db';
import { type MergeOutcome, type PullRequest } from '@whoosh/forge';
import { assert, canonicalJson, type Instant } from '@whoosh/stdx';
import { type Kysely } from 'kysely';
import { type StatusComments } from '../comments/status-comments.ts';
import { type MonitorMetrics } from '../metrics.ts';
import { feedbackOfConflict } from '../pull-requests/domain/feedback.ts';
import { type AttemptContext } from '../pull-requests/publish-results.ts';
import { storeFeedback, type StoreFeedbackDeps } from '../tasks/store-feedback.ts';
import { type AttemptKey } from '../tasks/work-store.ts';
import { type AdmissionRule } from './admission/rule.ts';
import { type Admission, type Entry, hasEnded, hasTurn, headOf, spentBy } from './domain/entry.ts';
import { feedbackOfFailure, queueComment } from './domain/queue-text.ts';
import { enter, type Facts, removed, type Step, stepAfter, stepEntry } from './domain/step-entry.ts';
import { QueueStore } from './store.ts';

export interface MergeQueueDeps extends StoreFeedbackDeps {
  readonly db: Kysely<DB>;
  readonly admit: AdmissionRule;
  readonly comments: StatusComments;
  readonly metrics: Pick<MonitorMetrics, 'mergeQueue'>;
  readonly reconcileNow: () => void;
}

/** What the reconciliation has found out about an open pull request. */
export interface Look extends Pick<Facts, 'notReady' | 'checks' | 'mergedInto' | 'ci'> {
  readonly pull: PullRequest;
}

/** Without a webhook, nothing tells when CI ends, and all other entries wait for it. */
const TURN_INTERVAL_MS = 10_000;
const BUSY_PAUSE_MS = 500;

export class MergeQueue {
  readonly #deps: MergeQueueDeps;
  readonly #store = new QueueStore();

  constructor(deps: MergeQueueDeps) {
    this.#deps = deps;
  }

  /** Returns when the queue needs the next look at this pull request. */
  async follow(context: AttemptContext, look: Look): Promise<Instant | undefined> {
    const { db, work, admit, clock } = this.#deps;
    const { pull } = look;
    const stored = await this.#store.find(db, context.due);
    const queued = stored === undefined || hasEnded(stored) ? undefined : stored;
    const readFeedback = () => work.feedback(db, context.due);
    const commits =
      queued === undefined ? [pull.headCommit] : [...new Set([...queued.commits, pull.headCommit])];
    const isQueued = queued !== undefined;
    const admission = await admit({ context, pull, commits, spent: spentBy(stored), isQueued, readFeedback });
    const first =
      queued ?? ('refusal' in admission ? undefined : this.#newEntry(context, pull, admission, stored));
    if (first === undefined) return undefined;
    const feedback = (await readFeedback()).at(-1);
    let entry = queued ?? { ...first, feedback: feedback?.number ?? 0 };
    for (let isNew = !isQueued; ; isNew = false) {
      const line = await this.#store.line(db, entry);
      const base = hasTurn(entry) ? await readBase(context, pull) : undefined;
      const step = stepEntry(entry, { ...look, admission, feedback, line, base, now: clock.now() });
      const saved = await this.#apply(context, look, step, isNew ? undefined : entry);
      if (saved === undefined) return clock.now();
      if (step.action !== undefined) return this.#act(context, look, saved);
      // A new entry takes its turn in the next round, so that the approvals of one poll are all in the line before.
      if (saved.state === entry.state || !hasTurn(saved)) return this.#nextLook(saved, entry);
      entry = saved;
    }
  }

  /** The pull request has been merged, or nothing follows it any more. The reason can follow the word "because". */
  async end(attempt: AttemptKey, reason: string | { readonly isMerged: true }): Promise<void> {
    const { db, clock } = this.#deps;
    const entry = await this.#store.find(db, attempt);
    if (entry === undefined || entry.state === 'merged') return;
    if (typeof reason !== 'string') await this.#save(enter(entry, 'merged', clock.now()), entry);
    else if (!hasEnded(entry)) await this.#save(removed(entry, reason, clock.now()), entry);
  }

  #newEntry(
    { due: { taskId, attempt }, task: { repositoryId } }: AttemptContext,
    { baseBranch, number, headCommit }: PullRequest,
    admission: Admission,
    before: Entry | undefined,
  ): Entry {
    assert(repositoryId, 'a task with a pull request has a repository');
    return {
      taskId,
      attempt,
      repositoryId,
      baseBranch,
      pullRequest: number,
      state: 'admitted',
      reason: null,
      admission,
      spent: spentBy(before),
      commits: [headCommit],
      baseCommit: null,
      feedback: 0,
      tries: 0,
      revision: before?.revision ?? 0,
      changedAt: this.#deps.clock.now(),
    };
  }

  async #act(context: AttemptContext, look: Look, entry: Entry): Promise<Instant | undefined> {
    const { clock, reconcileNow } = this.#deps;
    const outcome = await (entry.state === 'updating' ? update(context, entry) : merge(context, entry));
    await this.#apply(context, look, stepAfter(entry, outcome, clock.now()), entry);
    if (outcome.state === 'busy')
      return clock.now() + Math.min(BUSY_PAUSE_MS * 2 ** entry.tries, TURN_INTERVAL_MS);
    reconcileNow();
    return clock.now();
  }

  #nextLook(entry: Entry, before: Entry): Instant | undefined {
    const now = this.#deps.clock.now();
    if (hasTurn(entry)) return now + TURN_INTERVAL_MS;
    // A removed pull request can have a new admission already.
    return entry.state === before.state ? undefined : now;
  }

  /** The feedback comes first: after a crash, it removes the entry by itself. */
  async #apply(
    { task }: AttemptContext,
    { checks = [] }: Look,
    { entry, repair }: Step,
    before: Entry | undefined,
  ): Promise<Entry | undefined> {
    const now = this.#deps.clock.now();
    if (repair === 'checks') await storeFeedback(this.#deps, task, [feedbackOfFailure(entry, checks, now)]);
    if (repair === 'conflict')
      await storeFeedback(this.#deps, task, [
        feedbackOfConflict(headOf(entry), entry.baseBranch, new Date(now).toISOString()),
      ]);
    return before !== undefined && canonicalJson(entry) === canonicalJson(before)
      ? before
      : this.#save(entry, before);
  }

  /** Also stores the comments of the whole line, and makes its first entry due. Returns undefined when another monitor was faster. */
  async #save(changed: Entry, before: Entry | undefined): Promise<Entry | undefined> {
    const { writer, comments, work, metrics, clock, reconcileNow } = this.#deps;
    const entry = { ...changed, revision: changed.revision + 1 };
    return writer.transaction(async (unit) => {
      await this.#store.lock(unit.trx, entry);
      const others = (await this.#store.line(unit.trx, entry)).filter(
        ({ taskId }) => taskId !== entry.taskId,
      );
      if (hasTurn(entry) && others.some(hasTurn)) return undefined;
      if (!(await this.#store.save(unit.trx, entry))) return undefined;
      const line = await this.#store.line(unit.trx, entry);
      for (const each of [entry, ...others]) await comments.ensureIn(unit, each, queueComment(each, line));
      const [first] = line;
      if (first?.state === 'waiting' && first.taskId !== entry.taskId) {
        await work.dueNow(unit.trx, first, clock.now());
        unit.afterCommit(reconcileNow);
      }
      if (entry.state !== before?.state)
        unit.afterCommit(() => metrics.mergeQueue.inc({ state: entry.state }));
      return entry;
    });
  }
}

async function readBase({ remote: { merging } }: AttemptContext, pull: PullRequest): Promise<Facts['base']> {
  const commit = await merging.getTip(pull.baseBranch);
  return { commit, isInHead: (await merging.listCommits(commit, pull.headCommit, 1)).length === 0 };
}

/** An unsigned merge commit would keep everybody from merging the pull request. */
async function update(
  { remote: { branches, merging } }: AttemptContext,
  entry: Entry,
): Promise<MergeOutcome> {
  if ((await branches.getSignatureRule(entry.baseBranch)) === 'required' && !(await merging.canSign()))
    return { state: 'refused', reason: 'The branch requires signed commits, and Gitea has no signing key' };
  return merging.updateBranch(entry.pullRequest);
}

async function merge({ remote: { issues, merging } }: AttemptContext, entry: Entry): Promise<MergeOutcome> {
  // Gitea would refuse without a reason.
  if ((await issues.listBlockers(entry.pullRequest)).some((blocker) => blocker !== 'hidden'))
    return { state: 'refused', reason: 'It depends on an open issue or pull request' };
  // Gitea takes no commit for the base, so this is the last request before the merge.
  if ((await merging.getTip(entry.baseBranch)) !== entry.baseCommit)
    return { state: 'busy', reason: 'The base has moved' };
  return merging.merge(entry.pullRequest, headOf(entry));
}
