import { type ForgeRepository, type PullRequest } from '@whoosh/forge';
import { type Clock, type Instant } from '@whoosh/stdx';
import { type CiState } from '../domain/pull-request-state.ts';

/** CI that is switched off never reports. Then a person decides. */
const REQUIRED_CHECKS_WAIT_MS = 30 * 60_000;

/**
 * Required checks that have not reported yet count as running, for a limited time.
 *
 * @param pushed when the head was pushed
 */
export async function readCi(
  { clock }: { readonly clock: Clock },
  { branches }: ForgeRepository,
  pull: PullRequest,
  pushed: { readonly at: Instant } | undefined,
): Promise<CiState> {
  const checks = { ...(await branches.getChecks(pull.headCommit)), failingOnBase: [], notStarted: [] };
  if (pull.state === 'closed' || pushed === undefined) return { ...checks, missing: [] };
  const missing = await branches.listMissingChecks(pull.baseBranch, checks.reported);
  const isWaiting = missing.length > 0 && clock.now() < pushed.at + REQUIRED_CHECKS_WAIT_MS;
  return {
    ...checks,
    missing: isWaiting ? [] : missing,
    state: isWaiting && checks.state !== 'failure' ? 'pending' : checks.state,
  };
}
