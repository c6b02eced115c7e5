/** Reads from Gitea how the pull requests have ended, once for each end. */
import { isUndecided } from '@whoosh/contracts/check-verdicts';
import { type Connection } from '@whoosh/db';
import { ForgeError, type ForgeRepository, isUnavailableAfter, type PullRequest } from '@whoosh/forge';
import { ofAttempt } from '../../base/row-keys.ts';
import { isDone } from '../../pull-requests/domain/evidence.ts';
import * as laterHeadStore from '../../pull-requests/later-heads/store.ts';
import { type AttemptKey } from '../../tasks/domain/work.ts';
import { type Shared } from '../../tasks/shared.ts';
import * as workStore from '../../tasks/work-store.ts';
import { findForeignChange, type MergedCommits } from './domain/foreign-change.ts';
import { type DueOutcome, listDueOutcomes, type Outcome, saveOutcome } from './outcome-store.ts';
import { listDueResults, saveResult } from './result-store.ts';

type Deps = Pick<Shared, 'db' | 'forge' | 'clock' | 'log'>;

const ROWS_PER_ROUND = 50;
/** Each search for conflicts takes many requests. */
const MERGES_EXAMINED_MAX = 10;

/** Returns how many it has read. Rejects while Gitea is unavailable, and the rest stays due. */
export async function recordOutcomes(deps: Deps): Promise<number> {
  for (let count = 0; ; count += ROWS_PER_ROUND) {
    const rows = await listDueOutcomes(deps.db, ROWS_PER_ROUND);
    for (const due of rows) await saveOutcome(deps.db, due, await readOutcome(deps, due));
    if (rows.length < ROWS_PER_ROUND) return count + rows.length;
  }
}

/** The same for the results of project branches. Their steps must be recorded first. */
export async function recordResults(deps: Deps): Promise<number> {
  const { db, forge, clock } = deps;
  for (let count = 0; ; count += ROWS_PER_ROUND) {
    const rows = await listDueResults(db, ROWS_PER_ROUND);
    for (const due of rows) {
      const pull = await forge
        .repository(due.giteaId)
        .pulls.find(due.pullRequest)
        .catch(asUnknown(deps, due));
      await saveResult(db, due, { openedAt: pull?.openedAt ?? null, endedAt: pull?.closedAt ?? clock.now() });
    }
    if (rows.length < ROWS_PER_ROUND) return count + rows.length;
  }
}

/** A repository that is gone or broken must not keep the others waiting. */
function asUnknown({ forge, log }: Deps, { taskId }: AttemptKey) {
  return async (error: unknown): Promise<undefined> => {
    if (!(error instanceof ForgeError) || (await isUnavailableAfter(forge, error))) throw error;
    log.warn({ err: error, task: taskId }, 'pull request not readable, its facts stay unknown');
  };
}

async function readOutcome(deps: Deps, due: DueOutcome): Promise<Outcome | undefined> {
  const { db, forge, clock } = deps;
  const orUnknown = asUnknown(deps, due);
  const remote = forge.repository(due.giteaId);
  const pull = await remote.pulls.find(due.pullRequest).catch(orUnknown);
  const state = pull === undefined ? due.state : pull.isMerged ? 'merged' : pull.state;
  if (state === null || state === 'open') return undefined;
  const done = (await workStore.results(db, due)).filter(isDone);
  const known = async () => ({
    submitted: done.map(({ head }) => head),
    shown: done.findLast(({ isPublished }) => isPublished)?.head,
    knownMerges: await readKnownMerges(db, due),
  });
  const isChanged = pull?.isMerged ? await wasChanged(remote, pull, await known()).catch(orUnknown) : null;
  return {
    state,
    profile: done[0]?.agent ?? null,
    openedAt: pull?.openedAt ?? null,
    endedAt: pull?.closedAt ?? clock.now(),
    isChanged: isChanged ?? null,
  };
}

async function wasChanged(
  remote: ForgeRepository,
  { number, headCommit: head }: PullRequest,
  known: Omit<MergedCommits, 'head' | 'commits'>,
): Promise<boolean | null> {
  const found = findForeignChange({ ...known, head, commits: await remote.pulls.listCommits(number) });
  if (found === null || typeof found === 'boolean') return found;
  let isKnown = found.unless.length <= MERGES_EXAMINED_MAX;
  for (const { parents } of found.unless.slice(0, MERGES_EXAMINED_MAX)) {
    const [branch = '', base = ''] = parents;
    const conflicts = await remote.conflicts.list(base, branch);
    if (conflicts === undefined) isKnown = false;
    else if (conflicts.length > 0) return true;
  }
  return isKnown ? false : null;
}

async function readKnownMerges(db: Connection, key: AttemptKey): Promise<Map<string, boolean>> {
  const known = new Map<string, boolean>();
  const later = await laterHeadStore.find(db, key);
  // Until a run has ended, `mergedInto` is a guess. A run that broke has proven nothing.
  if (later?.checks?.every((check) => !isUndecided(check))) {
    known.set(later.commit, later.mergedInto.length > 0);
    for (const merge of later.mergedInto.slice(0, -1)) known.set(merge, true);
  }
  const entry = await db.selectFrom('merge_queue').select('commits').where(ofAttempt(key)).executeTakeFirst();
  // The first one is the admitted commit.
  for (const merge of ((entry?.commits ?? []) as string[]).slice(1)) known.set(merge, true);
  return known;
}
