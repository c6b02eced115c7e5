/** What the checks of a head mean: whether CI has ended, what the agent must repair, and when to look again. */
import { type Check, type CheckList, type CiEvent, type MissingChecks } from '@whoosh/forge';
import { type Instant } from '@whoosh/stdx';
import { OPEN_INTERVAL_MS } from '../../../base/domain/planned-time.ts';
import { type CiState } from '../../domain/pull-request-state.ts';

/** CI that is to be expected has this long after a push for its first report. */
export const FIRST_REPORT_MS = 30_000;
/** Nothing announces a check that is new or slow. Until CI must have started, a head is read again after this share of its age. */
const UNANNOUNCED = { share: 0.25, msMin: 10_000, msMax: 60_000 };
/** A failure waits this long for the other checks and for those of the base, so that one round repairs all. */
export const OTHER_CHECKS_MS = 10 * 60_000;
/** A runner that is free takes a waiting job within this time. */
export const PICK_UP_MS = 30_000;
/** Not every server has webhooks for checks. The interval is a tenth of the time since the last report, within these limits. */
const INTERVAL = { share: 0.1, msMin: 5_000, msMaxWhileRunning: 60_000 };

export interface CiLimits {
  readonly startMs: number;
  readonly runMs: number;
}

/** What should report after a push. */
export interface Expected {
  readonly events: readonly CiEvent[];
  /** The checks of other systems on the head before, and those of them that have failed. */
  readonly names: readonly string[];
  readonly failed: readonly string[];
  /** At least one check, of any name. */
  readonly isAny: boolean;
}

/** `same`: the base fails in the same way. `awaited`: the check of the base still runs. */
export type BaseVerdict = 'same' | 'awaited' | 'other';

export interface CiFacts extends CheckList {
  /** Since the monitor first saw this head. */
  readonly ageMs: number;
  /** By the forge's clock, as the times of the checks. */
  readonly forgeTime: Instant;
  readonly expected: Expected;
  readonly required: MissingChecks;
  /** The names of the pending checks on which no runner works. */
  readonly waiting: readonly string[];
  /** By the names of the failed checks. */
  readonly onBase: ReadonlyMap<string, BaseVerdict>;
}

type Times = Pick<CiFacts, 'checks' | 'ageMs' | 'forgeTime'>;

export function judgeCi(facts: CiFacts, limits: CiLimits): CiState {
  const { checks, waiting, onBase, ageMs } = facts;
  const quietMs = quietTime(facts);
  const allFailed = checks.filter(({ state }) => state === 'failed');
  const mayWait = Math.max(...allFailed.map((check) => ageOf(check, facts))) < OTHER_CHECKS_MS;
  const inherited = allFailed.filter(({ name }) => onBase.get(name) === 'same');
  const awaited = mayWait ? allFailed.filter(({ name }) => onBase.get(name) === 'awaited') : [];
  const failed = allFailed.filter((check) => !inherited.includes(check) && !awaited.includes(check));

  const open = checks.filter(({ state }) => state === 'pending' || state === 'cancelled');
  const notStarted = quietMs < limits.startMs ? [] : open.filter(({ name }) => waiting.includes(name));
  const withoutRunner = names(open).filter((name) => waiting.includes(name));
  // A newer push cancels the jobs of this head, and the pull request may not show that push yet.
  const unfinished = open.filter(
    (check) =>
      !notStarted.includes(check) &&
      (check.state === 'cancelled' ? ageOf(check, facts) >= PICK_UP_MS : quietMs >= limits.runMs),
  );
  const running = open.filter((check) => !notStarted.includes(check) && !unfinished.includes(check));
  // A required check can be the last step of a long pipeline.
  const isOverdue = quietMs >= limits.startMs && running.length === 0;
  const [required, repeated] = [requiredPatterns(facts), mustReportAgain(facts)];
  const isOwed = required.length + repeated.length > 0;

  const isExpecting = awaited.length > 0 || lacksReport(facts);
  const isBusy = running.some(({ name }) => quietMs < PICK_UP_MS || !waiting.includes(name));
  const isPending = isExpecting || open.length > 0 || isOwed || !facts.isComplete;
  const isRunning = isExpecting || running.length > 0 || (isOwed && !isOverdue);
  const skipped = checks.filter(({ state }) => state === 'skipped');
  const ended = checks.some(({ state }) => state === 'passed') ? 'success' : 'none';
  const intervalMs = Math.max(INTERVAL.msMin, quietMs * INTERVAL.share);
  const mayStillReport = checks.length === 0 && facts.expected.isAny && ageMs < limits.startMs;
  const lateMs = lateCheckWaitMs(ageMs, limits);
  return {
    state: failed.length > 0 ? 'failure' : isPending ? 'pending' : ended,
    failed,
    reported: names(checks),
    missing: isOverdue ? required : [],
    failingOnBase: names(inherited),
    notStarted: [...names(notStarted), ...(isOverdue ? repeated : [])],
    unfinished: names(unfinished),
    toRepair: mayWait && (isExpecting || isBusy) ? [] : failed,
    ...(skipped.length > 0 && { skipped: names(skipped) }),
    ...(mayStillReport && { mayStillReport }),
    ...(withoutRunner.length > 0 && { withoutRunner }),
    ...(isPending && running.every(({ name }) => waiting.includes(name)) && { isIdle: true }),
    ...(lateMs !== undefined && { recheckMs: lateMs }),
    // A re-run can turn a failure green.
    ...((isPending || allFailed.length > 0) && {
      recheckMs: Math.min(
        intervalMs,
        isRunning || ageMs < limits.startMs ? INTERVAL.msMaxWhileRunning : OPEN_INTERVAL_MS,
      ),
    }),
  };
}

/** When to look for a check that nothing has announced. Undefined once CI must have started. */
export function lateCheckWaitMs(ageMs: number, { startMs }: CiLimits): number | undefined {
  if (ageMs >= startMs) return undefined;
  return Math.min(Math.max(UNANNOUNCED.msMin, ageMs * UNANNOUNCED.share), UNANNOUNCED.msMax);
}

/**
 * The checks of the base with which a failure is compared. A base that passes now has no failure to share, even if it had one.
 *
 * @param commits the checks of the base's tip, then those of the merge base
 */
export function findOnBase<Commit extends { readonly checks: readonly Check[] }>(
  { job }: Check,
  commits: readonly Commit[],
): { failed: { commit: Commit; check: Check }[]; isRunning: boolean } {
  const failed: { commit: Commit; check: Check }[] = [];
  let isRunning = false;
  for (const commit of commits) {
    const same = commit.checks.filter((check) => check.job === job);
    failed.push(...same.filter(({ state }) => state === 'failed').map((check) => ({ commit, check })));
    isRunning ||= same.some(({ state }) => state === 'pending');
    if (same.some(({ state }) => state === 'passed')) break;
  }
  return { failed, isRunning };
}

/** The statuses of WHOOSH satisfy the pattern `*` too. Where the base shows CI, the protection means that. */
function requiredPatterns({ required, expected, checks }: CiFacts): readonly string[] {
  const needsAny = required.mayNeedCi && expected.isAny && checks.length === 0;
  return needsAny && required.patterns.length === 0 ? ['*'] : required.patterns;
}

/** Some systems report only at their end. A check that has passed can depend on the changed files, so any other report excuses it. */
function mustReportAgain({ expected, checks }: CiFacts): readonly string[] {
  if (checks.length === 0) return expected.names;
  return expected.failed.filter((name) => !checks.some((check) => check.name === name));
}

function lacksReport({ expected, required, checks, ageMs }: CiFacts): boolean {
  if (ageMs >= FIRST_REPORT_MS) return false;
  return (
    ((expected.isAny || required.mayNeedCi) && checks.length === 0) ||
    expected.events.some((event) => !checks.some((check) => check.event === event)) ||
    expected.names.some((name) => !checks.some((check) => check.name === name))
  );
}

/** Since the push or the last report. */
function quietTime(times: Times): number {
  return Math.min(times.ageMs, ...times.checks.map((check) => ageOf(check, times)));
}

function ageOf({ updatedAt }: Check, { ageMs, forgeTime }: Times): number {
  return updatedAt === null ? ageMs : Math.min(ageMs, forgeTime - updatedAt);
}

function names(checks: readonly Check[]): string[] {
  return checks.map(({ name }) => name);
}
