/** When the failed update of a bot gets a repair. */
import { causeOf, CHECK_CAUSES, isPassed, isUndecided, isNeeded } from '@whoosh/contracts/check-verdicts';
import { type PullCommit, type PullRequest } from '@whoosh/forge';
import { checkDetails } from '@whoosh/pull-request-text';
import { sha256Hex } from '@whoosh/stdx';
import { isUsualBot } from '../../../repositories/access/domain/account.ts';
import { type Run as Check } from '../../../tasks/environments/domain/run.ts';
import { ended, type Run, type RunChange, type Update } from '../../domain/run.ts';

/**
 * Returns a commit that shows that a person works on the update. A bot can commit under any name, so the first commit tells its address.
 *
 * @param commits newest first
 * @param bots the logins in `failed_updates`
 */
export function findCommitOfPerson(
  commits: readonly PullCommit[],
  bots: readonly string[],
): PullCommit | undefined {
  const own = commits.filter(({ parents }) => parents.length < 2);
  const isBot = (name: string) => isNamedBot(bots, name) || isUsualBot(name.replaceAll(' ', '-'));
  return own.find(
    ({ author, authorNames = [] }) => author !== own.at(-1)?.author && !authorNames.some(isBot),
  );
}

export function isNamedBot(bots: readonly string[], login: string): boolean {
  return bots.some((bot) => bot.toLowerCase() === login.toLowerCase());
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
  { facts }: Pick<Run, 'facts'>,
  { report, reason, endedAt }: Pick<Check, 'report' | 'reason' | 'endedAt'>,
): RunChange {
  if (report === null) return ended('failed', { reason: reason ?? undefined });
  const { checks, failing } = report;
  const broken = checks.filter(({ status }) => status === 'failed');
  if (broken.length > 0)
    return { step: 'announcing', facts: { report: checkDetails(broken), failing, checkedAt: endedAt } };
  if (checks.length === 0)
    return ended('stopped', {
      reason: 'It is not checked, because WHOOSH knows no checks. `checks` in `.whoosh.yaml` can name them.',
    });
  if (!checks.some(isNeeded)) return ended('stopped', { reason: 'No check is needed for its files.' });
  const open = checks.find(isUndecided) ?? checks.find((check) => isNeeded(check) && !isPassed(check));
  if (open !== undefined) {
    const cause = causeOf(open);
    const why = cause
      ? `, because ${CHECK_CAUSES[cause].reason}. ${CHECK_CAUSES[cause].nextStep}`
      : `. ${open.note ?? ''}`;
    return ended(isUndecided(open) ? 'failed' : 'stopped', {
      reason: `${open.name} is not checked${why}`.trim(),
    });
  }
  if (checks.some(({ status }) => status === 'failed_before')) return ended('known');
  return ended(facts.jobs?.length ? 'only_in_ci' : 'passed');
}
