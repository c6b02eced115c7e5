/** When the failed update of a bot gets a repair. */
import { type PullRequest } from '@whoosh/forge';
import { type Instant, sha256Hex } from '@whoosh/stdx';
import { checkDetails } from '../../../pull-requests/domain/checks-text.ts';
import { type Run as Check } from '../../../tasks/environments/domain/run.ts';
import { ended, type Run, type RunChange, type Update } from '../../domain/run.ts';

/** Without a webhook, nothing tells that CI has ended. So a head is read again, less and less often. */
const CI_LOOKS = { firstMs: 15_000, shareOfAge: 0.25, untilMs: 24 * 3_600_000 };

export function nextLook(since: Instant, now: Instant): { readonly at: Instant } | 'idle' {
  const ageMs = Math.abs(now - since);
  return ageMs > CI_LOOKS.untilMs
    ? 'idle'
    : { at: now + Math.max(CI_LOOKS.firstMs, ageMs * CI_LOOKS.shareOfAge) };
}

/** @param diff undefined when it is too large to read */
export function updateOf(
  { title, number }: Pick<PullRequest, 'title' | 'number'>,
  diff: string | undefined,
): Update {
  const lines = diff?.split('\n').filter((line) => /^[+-]/.test(line)) ?? [number];
  return { title, digest: sha256Hex(lines.join('\n')) };
}

/**
 * An update gets one repair, however often the bot rebases it or opens it again, and whatever becomes of the repair. A title alone counts
 * only while the repair is open, because a group of updates has the same one each week.
 */
export function isKnownUpdate(runs: readonly Run[], number: number, { title, digest }: Update): boolean {
  return runs.some(({ facts: { pull, update }, step, result, isStanding }) => {
    if (result === 'merged') return update?.digest === digest;
    if (step === 'ended' && !isStanding) return false;
    return (
      pull?.number === number || update?.digest === digest || (step !== 'ended' && update?.title === title)
    );
  });
}

/** A model is paid only for a check that fails with the update, and not so on the base. */
export function afterUpdateCheck(
  { facts }: Run,
  { report, reason }: Pick<Check, 'report' | 'reason'>,
): RunChange {
  if (report === null) return ended('failed', { reason: reason ?? undefined });
  const { checks, failing } = report;
  const broken = checks.filter(({ status }) => status === 'failed');
  if (broken.length > 0) return { step: 'announcing', facts: { report: checkDetails(broken), failing } };
  const unrun = checks.find(({ status }) => status === 'could_not_run');
  if (unrun !== undefined)
    return ended('failed', { reason: `${unrun.name} could not run. ${unrun.note ?? ''}`.trim() });
  if (checks.some(({ status }) => status === 'failed_before')) return ended('known');
  return ended(facts.jobs?.length ? 'only_in_ci' : 'passed');
}
