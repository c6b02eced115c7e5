/** CI can skip the tip of the default branch, or test only what it changes. Then only an earlier commit shows that the branch is broken. */
import { type Forge, ForgeError, isUnavailableAfter } from '@whoosh/forge';
import { ciState, findLastCheck, nextLook } from './domain/red-branch.ts';
import { type EarlierCommit } from './domain/source.ts';
import { type SourceWork } from './source-work.ts';

const COMMITS_MAX = 10;
/** A commit without any report is read for this long, because some systems report only at their end. */
const SILENCE_MS_MAX = 60 * 60_000;

/** Returns the commits before `tip` on which CI has failed or can still fail. `work.memory` must still have the former tip. */
export async function readEarlierCommits(work: SourceWork, tip: string): Promise<EarlierCommit[]> {
  const { remote, deps } = work.place;
  const { tip: former, earlier = [], oldCommit } = work.memory ?? {};
  const now = deps.clock.now();
  const hasMoved = former !== undefined && former.commit !== tip;
  const pushed = hasMoved
    ? await remote.merging.listCommits(tip, former.commit, COMMITS_MAX).catch(unlessGone(deps.forge))
    : undefined;
  const newestFirst = [
    ...(pushed ?? [])
      .filter(({ id }) => id !== tip)
      .map(({ id }) => ({ commit: id, since: now, dueAt: now })),
    ...(hasMoved ? [{ ...former, dueAt: now }] : []),
    ...earlier,
  ];
  const checked = findLastCheck(work.runs.filter(({ result }) => result !== 'outdated'));
  const covered = checked?.step === 'checking' ? undefined : checked?.facts.commit;
  const open: EarlierCommit[] = [];
  for (const each of covered === tip ? [] : newestFirst) {
    if (each.commit === covered || each.commit === oldCommit) break;
    const read = each.dueAt === null || each.dueAt > now ? each : await readCommit(work, each);
    if (read?.dueAt === null) return [...open.slice(0, COMMITS_MAX), read];
    if (read !== undefined) open.push(read);
  }
  return open.slice(0, COMMITS_MAX);
}

async function readCommit({ place }: SourceWork, seen: EarlierCommit): Promise<EarlierCommit | undefined> {
  const ci = await place.remote.ci.listChecks(seen.commit).catch(unlessGone(place.deps.forge));
  const [state, now] = [ci && ciState(ci), place.deps.clock.now()];
  if (state === 'red') return { ...seen, dueAt: null };
  const next = nextLook(seen.since, now);
  const isOpen = state === 'pending' || (state === 'none' && now - seen.since < SILENCE_MS_MAX);
  return isOpen && next !== 'idle' ? { ...seen, dueAt: next.at } : undefined;
}

/** The forge can have lost a commit that a push has replaced. */
function unlessGone(forge: Forge): (error: unknown) => Promise<undefined> {
  return async (error) => {
    if (!(error instanceof ForgeError) || (await isUnavailableAfter(forge, error))) throw error;
    return undefined;
  };
}
