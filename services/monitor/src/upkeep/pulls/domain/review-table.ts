/** What the host has found out about a person's pull request. The rows have the same verdicts as those of an agent's. */
import { type environments } from '@whoosh/contracts';
import {
  CELL,
  judgeChecks,
  judgeProof,
  judgeWeakened,
  PLAIN,
  runReport,
  sanitizeLine,
  shortCommit,
  worstOf,
} from '@whoosh/pull-request-text';
import { DESCRIPTION_CHARACTERS_MAX } from '../../../pull-requests/domain/commit-statuses.ts';
import { type RunFacts } from '../../domain/run.ts';
import { type ChangedInput } from './inputs.ts';

type Results = Pick<RunFacts, 'statuses'> & { readonly report: string };

/** A pending search has no row, because nobody can edit the table in a review. */
export function reviewResults(
  commit: string,
  report: Pick<environments.RunReport, 'checks' | 'proof' | 'notices' | 'search'>,
  filesUrl?: string,
): Results {
  const search = report.search?.state === 'pending' ? undefined : report.search;
  const weakened = judgeWeakened(report.proof, PLAIN);
  const removal = {
    ...weakened,
    lines: weakened.lines.map((line) => `Tests removed or weakened: ${line}`),
  };
  const statuses = Object.entries({
    'whoosh/checks': judgeChecks(report.checks, PLAIN),
    // A description is short, and the quoted failure would push the removal out of it.
    'whoosh/proof': worstOf(
      judgeProof(report.proof && { ...report.proof, failure: undefined }, PLAIN),
      removal,
    ),
  });
  return {
    report: runReport(`Commit ${shortCommit(commit)}`, { ...report, search, filesUrl }),
    statuses: statuses.map(([name, { state, lines }]) => ({
      name,
      state,
      description: sanitizeLine(lines.join('. '), DESCRIPTION_CHARACTERS_MAX),
    })),
  };
}

export function failedCheckResults(commit: string, reason: string | null): Results {
  const text = `WHOOSH could not run the tests of commit ${shortCommit(commit)}`;
  return {
    report: `**Not checked:** ${text}. ${CELL.text(reason ?? '')}`.trimEnd(),
    statuses: pendingStatuses(`Not checked: ${text}`),
  };
}

const CHANGES: Readonly<Record<ChangedInput, string>> = {
  head: 'the pull request has another commit',
  base: 'the base has changed',
  environment: 'the rules or secrets of the checks have changed',
};

export function withdrawnResults(commit: string, changed: ChangedInput): Results {
  return {
    report: `**Outdated:** ${CHANGES[changed]}, so the results of commit ${shortCommit(commit)} no longer count.`,
    statuses: pendingStatuses(`Outdated: ${CHANGES[changed]}`),
  };
}

function pendingStatuses(description: string): RunFacts['statuses'] {
  return ['whoosh/checks', 'whoosh/proof'].map((name) => ({ name, state: 'pending', description }));
}
