/** Follows the search for changes that no test needs. Its run has the id of its result, so it starts only once. No judgement reads it. */
import { type acceptance, type untested } from '@whoosh/contracts';
import { type PullRequest } from '@whoosh/forge';
import { type Instant, isDue } from '@whoosh/stdx';
import { type Service } from '../../base/service.ts';
import { endSearch, SEARCH_OUTDATED } from '../../tasks/environments/domain/search.ts';
import { newHeadRun } from '../../tasks/environments/new-head-run.ts';
import * as runStore from '../../tasks/environments/run-store.ts';
import { listSources } from '../../tasks/feedback-store.ts';
import { storeFeedback, type StoreFeedbackDeps } from '../../tasks/store-feedback.ts';
import { type StoredResult } from '../../tasks/work-store.ts';
import { type LaterHead } from '../domain/later-head.ts';
import { type Readiness } from '../domain/readiness.ts';
import { findSearched, FIX_SOURCE, fixFeedback, type Searched, SETTLE_MS } from '../domain/untested.ts';
import { hasEnded } from '../merge-queue/domain/entry.ts';
import * as queueStore from '../merge-queue/store.ts';
import { type PullContext } from '../pull-context.ts';
import { saveSearch } from './store.ts';

interface SearchDeps extends Pick<Service, 'db'>, StoreFeedbackDeps {
  readonly deployRuns: () => void;
}

interface Open {
  readonly pull: PullRequest;
  readonly later: LaterHead | undefined;
}

interface Judged extends Open {
  readonly readiness: Readiness;
}

/** Ends the pending searches of these results, with their runs. */
export async function stopSearches(deps: SearchDeps, results: readonly StoredResult[]): Promise<void> {
  for (const { id, search } of results) if (search?.state === 'pending') await stop(deps, id, search);
}

async function stop({ db, clock, deployRuns }: SearchDeps, id: string, search: untested.Search) {
  const outdated = endSearch(search, SEARCH_OUTDATED);
  await runStore.end(db, id, SEARCH_OUTDATED, clock.now());
  await saveSearch(db, id, outdated);
  deployRuns();
  return outdated;
}

/** Stores what has become of the searches. Returns the results with the present state of the one that counts. */
export async function readSearches(
  deps: SearchDeps,
  results: readonly StoredResult[],
  open: Open,
): Promise<readonly StoredResult[]> {
  const searched = findSearched(results);
  await stopSearches(
    deps,
    results.filter((result) => result !== searched),
  );
  const search = searched && (await readSearch(deps, searched, open));
  return results.map((result) => ({ ...result, search: result === searched ? search : undefined }));
}

async function readSearch(
  deps: SearchDeps,
  { id, head, search, at }: Searched<StoredResult>,
  { pull, later }: Open,
): Promise<untested.Search> {
  // Another base or other checks can need other places.
  if (later?.renewal && search.state !== 'outdated') return stop(deps, id, search);
  if (search.state !== 'pending') return search;
  const run = await runStore.find(deps.db, id);
  if (run?.endedAt != null) {
    const ended = endSearch(search, run);
    await saveSearch(deps.db, id, ended);
    return ended;
  }
  // Directly after a push, Gitea can still show the head before it.
  const isHeadKnown = run !== undefined || isDue(at + SETTLE_MS, deps.clock.now(), SETTLE_MS);
  return isHeadKnown && pull.headCommit !== head ? stop(deps, id, search) : search;
}

/** Starts the run of a pending search, or the round after a finished one. Call it after all that people wait for. Returns when to look again. */
export async function continueSearch(
  deps: SearchDeps,
  context: PullContext,
  judged: Judged,
  order: acceptance.AcceptanceOrder | undefined,
): Promise<Instant | undefined> {
  const { db, clock } = deps;
  const { task, team, remote, results } = context;
  const { pull } = judged;
  const searched = findSearched(results);
  if (searched === undefined) return undefined;
  const { id, head: commit, search, at, proof } = searched;
  const isHead = pull.headCommit === commit;
  if (isHead) await askForFix(deps, context, judged, search);
  if (search.state !== 'pending') return undefined;
  const isAtRest = isHead && team.isIdle && task.step === undefined;
  if (!isAtRest && !isDue(at + SETTLE_MS, clock.now(), SETTLE_MS)) return at + SETTLE_MS;
  // The next commit of a working executor would end it.
  if (!isHead || !(team.isIdle || team.isReviewRound) || (await runStore.find(db, id))) return undefined;
  const branches = { branch: pull.headBranch ?? task.work.branch, base_branch: pull.baseBranch };
  const head = {
    commit,
    ...branches,
    search: { ...search, stable: proof?.tests },
    ...(order && { acceptance: order }),
  };
  await runStore.insert(db, { ...(await newHeadRun(remote, task, head, clock.now())), id, key: id });
  deps.deployRuns();
  return undefined;
}

/** The round must neither take a pull request out of the merge queue, nor replace something that waits for a person. */
async function askForFix(
  deps: SearchDeps,
  { task, team, due }: PullContext,
  { readiness }: Judged,
  search: untested.Search,
): Promise<void> {
  const feedback = fixFeedback(search, deps.clock.now());
  if (feedback === undefined || !team.isIdle || team.feedback === null || readiness.state === 'blocked')
    return;
  if ((await listSources(deps.db, due)).some(({ sourceId }) => sourceId === FIX_SOURCE)) return;
  const entry = await queueStore.find(deps.db, due);
  if (entry === undefined || (hasEnded(entry) && entry.state !== 'merged'))
    await storeFeedback(deps, task, [feedback]);
}
