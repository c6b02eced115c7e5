/** What the sources that watch pull requests share: which ones to look at, and the check of a head. */
import { type environments, type upkeep } from '@whoosh/contracts';
import { type PullRequest } from '@whoosh/forge';
import { type Instant } from '@whoosh/stdx';
import { OPEN_INTERVAL_MS } from '../../base/domain/planned-time.ts';
import { clockOffset } from '../../conversation/domain/context.ts';
import { inStep, type Run, type RunFacts, type WatchedPull } from '../domain/run.ts';
import * as sourceStore from '../source-store.ts';
import { type SourceWork } from '../source-work.ts';
import { type Inputs } from './domain/inputs.ts';
import { readInputs, type Withdraw, withdrawOutdated } from './outdated-results.ts';
import * as store from './pull-store.ts';

/** For one source. Further heads wait for the end of a check. */
const CHECKS_AT_ONCE_MAX = 2;
/** For one reconciliation. The next one follows at once. */
const PULLS_READ_MAX = 50;

export interface Seen {
  readonly pull: PullRequest;
  readonly facts: store.PullFacts;
  /** When this head was first seen. */
  readonly since: Instant;
  /** Names the run of this head, so that it has only one. */
  readonly cause: string;
}

/**
 * `done`: this head needs nothing more. `inputs`: the same, until they change. `idle`: only a change of the pull request helps. Otherwise
 * when to look again.
 */
export type Next =
  | 'done'
  | 'idle'
  | { readonly inputs?: Inputs; readonly at?: Instant; readonly wait?: store.PullFacts['wait'] };

export interface Watcher {
  /** What happens in each step of a run. */
  readonly steps: readonly (readonly [Run['step'], (work: SourceWork, run: Run) => Promise<void>])[];
  /** For a pull request with a head that is new or has lost its results, or a closed one. */
  readonly look: (work: SourceWork, seen: Seen) => Promise<Next>;
  readonly withdraw?: Withdraw;
}

/** Returns when to look again. A pull request that fails does not stop the others. */
export async function watchPulls(
  work: SourceWork,
  { steps, look, withdraw }: Watcher,
): Promise<Instant | undefined> {
  const { source, place } = work;
  const { db, clock, log } = place.deps;
  if (work.memory?.pulls === undefined) await work.remember({ pulls: 'noted' });
  const unread = await withdrawOutdated(work, withdraw);
  if (source.pause !== null) return undefined;
  const rows = await store.list(db, source);
  if (
    source.isRequested ||
    work.memory?.pulls !== 'listed' ||
    rows.some(({ number }) => number === store.ALL_OPEN)
  )
    await listOpen(work, rows);
  if (!(await work.mayRunCode())) return undefined;
  const errors = [...unread.values()];
  for (const [step, act] of steps)
    for (const run of inStep(work.runs, step).filter(({ facts }) => !unread.has(facts.pull?.number ?? 0)))
      await act(work, run).catch((error: unknown) => errors.push(error));
  const times: Instant[] = [];
  let reads = 0;
  for (const row of await store.list(db, source)) {
    let { dueAt, facts } = row;
    const isDue = dueAt !== null && dueAt <= clock.now();
    // The end of a run is a hint.
    if (isDue && (unread.has(row.number) || mustWait(work, row.number))) continue;
    if (isDue && (reads += 1) <= PULLS_READ_MAX)
      ({ dueAt, facts } = await lookAt(work, row, look).catch(async (error: unknown) => {
        log.warn(
          { err: error, repository: place.repository.fullName, pull: row.number },
          'pull request not read for upkeep',
        );
        const later = { ...row, dueAt: clock.now() + OPEN_INTERVAL_MS };
        await store.save(db, source, later);
        return later;
      }));
    work.wait ??= facts.wait ?? null;
    if (dueAt !== null) times.push(dueAt);
  }
  if (errors.length > 0) throw errors[0];
  return times.length === 0 ? undefined : Math.min(...times);
}

function mustWait({ runs }: SourceWork, number: number): boolean {
  const checking = inStep(runs, 'checking');
  const reviewing = inStep(runs, 'working').filter(({ facts }) => facts.update === undefined);
  if (checking.length >= CHECKS_AT_ONCE_MAX) return true;
  return [...checking, ...reviewing].some(({ facts }) => facts.pull?.number === number);
}

/** At first, the pull requests that are ready count as old. A person who asks for a run lifts this. */
async function listOpen(work: SourceWork, rows: readonly store.PullRow[]): Promise<void> {
  const { source, memory, place } = work;
  const { db, forge, clock } = place.deps;
  const pulls = await place.remote.pulls.listOpen();
  const now = clock.now();
  const since = (memory?.since ?? now) + clockOffset(forge.time, now);
  for (const { number, headCommit: commit, isDraft, openedAt } of pulls) {
    const row = rows.find((each) => each.number === number) ?? { number, facts: {}, hints: 0, dueAt: null };
    if (source.isRequested)
      await store.save(db, source, { ...row, facts: { statuses: row.facts.statuses }, dueAt: now });
    else if (memory?.pulls !== 'listed' && !isDraft && (openedAt ?? 0) < since)
      await store.save(db, source, { ...row, facts: { old: commit } });
    else if (!isDraft && ![row.facts.old, row.facts.done, row.facts.head?.commit].includes(commit))
      await store.save(db, source, { ...row, dueAt: now });
  }
  const asking = rows.find(({ number }) => number === store.ALL_OPEN);
  if (asking !== undefined) await store.remove(db, source, asking);
  await work.remember({ pulls: 'listed' });
  if (source.isRequested) await sourceStore.save(db, source, { is_requested: false });
}

async function lookAt(work: SourceWork, row: store.PullRow, look: Watcher['look']): Promise<store.PullRow> {
  const { source, place } = work;
  const { db, clock } = place.deps;
  const pull = row.number === store.ALL_OPEN ? undefined : await place.remote.pulls.find(row.number);
  const { old, done, head: known, isWithdrawn, statuses } = row.facts;
  const commit = pull?.headCommit ?? '';
  const head = known?.commit === commit ? known : { commit, since: clock.now() };
  const isNew = pull !== undefined && (isWithdrawn === true || (commit !== old && commit !== done));
  // The cause must be the same after a crash.
  if (isNew && head !== known) await store.save(db, source, { ...row, facts: { ...row.facts, head } });
  const cause = `${row.number} ${commit} ${head.since}`;
  const next = isNew ? await look(work, { pull, facts: row.facts, since: head.since, cause }) : 'idle';
  const { at = null, wait, inputs } = typeof next === 'object' && pull?.state === 'open' ? next : {};
  const facts =
    next === 'done' || inputs !== undefined
      ? { old, done: commit, inputs, statuses }
      : { ...row.facts, head: isNew ? head : undefined, wait, hasNewBase: undefined };
  // A change of the base branch can arrive after `withdrawOutdated` has looked. The pull request stays due, so that the next pass finds it.
  const isRetargeted = !isNew && facts.inputs !== undefined && facts.inputs.baseBranch !== pull?.baseBranch;
  const after = { ...row, facts, dueAt: isRetargeted ? clock.now() : at };
  await (pull?.state === 'open' ? store.save(db, source, after) : store.remove(db, source, row));
  return after;
}

/** @param more what the host should find out beside the checks */
export async function checkPull(
  work: SourceWork,
  { pull, cause }: Seen,
  facts: RunFacts & { readonly pull: WatchedPull },
  more: {
    readonly proof?: { title: string; labels: string[] };
    readonly earlier?: string[];
    readonly breakage?: upkeep.BreakageOrder;
  } = {},
): Promise<Next> {
  const { number, commit, isTrusted } = facts.pull;
  const head: environments.RunHead = {
    commit,
    // A host of an earlier release finds no such branch, so it runs no untrusted code.
    branch: `refs/pull/${number}/head`,
    base_branch: pull.baseBranch,
    ...(more.earlier && { earlier_heads: more.earlier }),
    ...(more.breakage && { breakage: more.breakage }),
    pull: { number, is_trusted: isTrusted, ...(more.proof && { proof: more.proof }) },
  };
  const inputs = await readInputs(work, pull);
  await work.startCheck({ cause, facts }, head);
  return { inputs };
}

/** Undefined when it is closed, or has other inputs than the run. */
export async function findUnchanged({ place }: SourceWork, { facts }: Run): Promise<PullRequest | undefined> {
  if (facts.isOutdated) return undefined;
  const pull = await place.remote.pulls.find(facts.pull?.number ?? 0);
  return pull?.state === 'open' && pull.headCommit === facts.pull?.commit ? pull : undefined;
}
