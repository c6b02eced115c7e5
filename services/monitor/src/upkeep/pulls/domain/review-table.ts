/** What the host has found out about a person's pull request. The rows have the same verdicts as those of an agent's. */
import { type environments } from '@whoosh/contracts';
import { sanitizeLine } from '../../../base/domain/sanitize.ts';
import { checkDetails } from '../../../pull-requests/domain/checks-text.ts';
import { DESCRIPTION_CHARACTERS_MAX } from '../../../pull-requests/domain/commit-statuses.ts';
import { CELL, PLAIN, shortCommit, type Style } from '../../../pull-requests/domain/inline-text.ts';
import { warningList } from '../../../pull-requests/domain/pull-request-text.ts';
import {
  checksVerdict,
  proofVerdict,
  weakenedVerdict,
  worstOf,
} from '../../../pull-requests/domain/verdicts.ts';
import { type RunFacts } from '../../domain/run.ts';
import { type ChangedInput } from './inputs.ts';

type Results = Pick<RunFacts, 'statuses'> & { readonly report: string };

/** Gitea shows CI beside the table. */
const WITHOUT_CI = {
  state: 'none',
  failed: [],
  reported: [],
  missing: [],
  failingOnBase: [],
  notStarted: [],
} as const;

export function reviewResults(commit: string, report: environments.RunReport): Results {
  const { checks, proof, notices } = report;
  const about = { proof, change: commit, submitted: commit };
  const verdicts = (style: Style) => {
    const weakened = weakenedVerdict(about, style);
    return {
      checked: checksVerdict({ checks, hasChecks: false, ci: WITHOUT_CI }, style),
      proven: proofVerdict(about, style),
      // Its second line is about the reason of an agent.
      weakened: { ...weakened, lines: weakened.lines.slice(0, 1) },
    };
  };
  const [cells, plain] = [verdicts(CELL), verdicts(PLAIN)];
  const table = [
    `| Commit ${shortCommit(commit)} | Found by running the tests, without a model |`,
    '|:--|:--|',
    `| Checks | ${cells.checked.lines.join('<br>')} |`,
    `| Proof | ${cells.proven.lines.join('<br>')} |`,
    `| Tests removed or weakened | ${cells.weakened.lines.join('<br>')} |`,
  ];
  const removal = {
    ...plain.weakened,
    lines: plain.weakened.lines.map((line) => `Tests removed or weakened: ${line}`),
  };
  const statuses = Object.entries({
    'whoosh/checks': plain.checked,
    'whoosh/proof': worstOf(plain.proven, removal),
  });
  return {
    report: [table.join('\n'), warningList(notices), checkDetails(checks)].filter(Boolean).join('\n\n'),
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
