/** What the searches for untested changes share, in the pull requests of agents and of people. */
import { untested } from '@whoosh/contracts';
import { beginningOf } from '@whoosh/stdx';
import { type Run } from './run.ts';

type End = Pick<Run, 'status' | 'reason' | 'report'>;

export const SEARCH_OUTDATED: End = {
  status: 'outdated',
  reason: 'The pull request has changed or ended.',
  report: null,
};

export function endSearch({ mode }: untested.Search, { status, reason, report }: End): untested.Search {
  if (status === 'outdated') return { mode, state: 'outdated' };
  if (report?.search?.state === 'finished') return { ...report.search, mode };
  // A host of an earlier release runs the checks instead.
  const why = report === null ? (reason ?? '') : 'Its agent host is of an earlier release.';
  return { mode, state: 'failed', reason: beginningOf(why, untested.REASON_CHARACTERS_MAX) };
}
