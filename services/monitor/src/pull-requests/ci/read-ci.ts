import { type ForgeRepository, type PullRequest } from '@whoosh/forge';
import { type Instant } from '@whoosh/stdx';
import { type Service } from '../../base/service.ts';
import { type AttemptKey } from '../../tasks/domain/work.ts';
import { type CiState } from '../domain/pull-request-state.ts';
import { type CiReader } from './ci-reader.ts';
import { FIRST_REPORT_MS, judgeCi } from './domain/judge-ci.ts';
import { seeCommits } from './seen-commits.ts';

export interface ReadCiDeps extends Pick<Service, 'db' | 'clock'> {
  readonly ci: CiReader;
}

/** What CI says about the head of an open pull request, also one that no agent has pushed. The first call for a head starts its time limits. */
export async function readCi(
  deps: ReadCiDeps,
  remote: ForgeRepository,
  pull: PullRequest,
  attempt: AttemptKey,
): Promise<CiState> {
  return readCiSince(deps, remote, pull, await seeCommits(deps.db, attempt, pull, deps.clock.now()));
}

/** @param seen when the head was first seen, and the head before it */
export async function readCiSince(
  { clock, ci }: Omit<ReadCiDeps, 'db'>,
  remote: ForgeRepository,
  pull: PullRequest,
  seen: { readonly at: Instant; readonly earlierHead: string | null },
): Promise<CiState> {
  const ageMs = clock.now() - seen.at;
  const [{ checks, isComplete }, expected] = await Promise.all([
    remote.ci.listChecks(pull.headCommit),
    ci.expect(remote, pull, seen.earlierHead, ageMs < FIRST_REPORT_MS),
  ]);
  const times = { checks, ageMs, forgeTime: ci.forgeTime ?? clock.now() };
  const failed = checks.filter(({ state }) => state === 'failed');
  const [required, waiting, onBase] = await Promise.all([
    remote.branches.listMissingChecks(
      pull.baseBranch,
      checks.map(({ name }) => name),
    ),
    remote.ci.listWaiting(checks),
    ci.compareWithBase(remote, pull, failed),
  ]);
  const state = judgeCi({ ...times, isComplete, expected, required, waiting, onBase }, ci.limits);
  const hasEnded = state.state !== 'pending' && failed.length === 0;
  return hasEnded ? { ...state, ended: { list: { checks, isComplete }, ageMs } } : state;
}
