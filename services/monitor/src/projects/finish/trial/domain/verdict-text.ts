/** What people read about the end of a brief. */
import { acceptance, briefs } from '@whoosh/contracts';
import { codeSpan, sanitizeLine } from '@whoosh/pull-request-text';
import { type Need } from '../../../domain/facts.ts';
import { type Verdict } from './decide.ts';

const TITLE_MAX = acceptance.STEP_TITLE_CHARACTERS_MAX;

export function openItems({ criteria, skipped, gaps, trial }: Verdict): string[] {
  const named = (status: briefs.CriterionView['status'], label: string): string[] => {
    const ids = idList(criteria.filter((each) => each.status === status));
    return ids === '' ? [] : [`${label}: ${ids}.`];
  };
  return [
    ...(trial.hasReport
      ? []
      : [`The trial${reference(trial.issue)} has ended without a report, so nobody has tried the product.`]),
    ...skipped.map(
      ({ step, issue, title }) =>
        `Step ${step}${reference(issue)} was skipped: ${sanitizeLine(title, TITLE_MAX)}`,
    ),
    ...gaps.map(({ title }) => `A gap remains: ${sanitizeLine(title, TITLE_MAX)}`),
    ...named('failed', 'Not met'),
    ...named('unknown', 'Not verified'),
  ];
}

/** Says how a project that is not complete can go on. */
export function incompleteNeed(
  { skipped, gaps, hasUsedRounds, trial, mayRecheck }: Verdict,
  branch: string,
): Need {
  const reopen = trial.issue === null ? 'reopen the issue of the trial' : `reopen #${trial.issue}`;
  const issues = skipped.flatMap(({ issue }) => (issue === null ? [] : [`#${issue}`]));
  const why = [
    ...(skipped.length > 0 ? ['WHOOSH does not build again what a person has skipped.'] : []),
    ...(gaps.length > 0 && hasUsedRounds
      ? [`Gaps remain after ${briefs.GAP_ROUNDS_MAX} rounds of repairs.`]
      : []),
  ];
  const again = mayRecheck
    ? `A new trial starts when the acceptance tests pass on your commits, or when you ${reopen}`
    : `Then ${reopen} for a new trial`;
  const ways = [
    ...(trial.hasReport ? [] : [`To repeat the trial, ${reopen}.`]),
    ...(issues.length > 0
      ? [`To build a skipped step after all, reopen its issue: ${issues.join(', ')}.`]
      : []),
    ...(trial.hasReport ? [`Do the rest yourself on ${codeSpan(branch, 200)}. ${again}.`] : []),
    'Change the brief. The council then amends the plan.',
    'Close this issue to end the project as it is.',
  ];
  const text = [
    ['**The project is not done.**', ...why].join(' '),
    '',
    'You can go on in these ways:',
    '',
    ...ways.map((way) => `- ${way}`),
  ];
  return { key: `open_${trial.number}`, text: text.join('\n') };
}

export function judgementNeed({ criteria, trial }: Verdict): Need {
  const ids = idList(criteria.filter(({ status }) => status === 'for_person'));
  const rest = criteria.some(({ status }) => status === 'passed')
    ? 'has verified everything else'
    : 'could verify no criterion';
  return {
    key: `judge_${trial.number}`,
    text: `**Please judge ${ids}.** WHOOSH ${rest}. If you are satisfied, close this issue, and the project is done. Otherwise change the brief, and the council amends the plan.`,
  };
}

export const UNPLANNED_ITEM = 'The plan lacks a requested change, because no council had a result for it.';

/** @param isInBase false while the project branch waits for its merge */
export function unplannedNeed({ trial }: Verdict, isInBase: boolean): Need {
  const accept = isInBase ? 'close this issue' : 'mark the result as ready, merge it, and close this issue';
  return {
    key: `unplanned_${trial.number}`,
    text: `**The project is not done.** Its plan is built, but lacks a requested change. For another council, mention \`@whoosh\` in a comment. To accept the product as it is, ${accept}.`,
  };
}

export function idList(criteria: readonly { readonly id: string }[]): string {
  return criteria.map(({ id }) => codeSpan(id, 20)).join(', ');
}

function reference(issue: number | null): string {
  return issue === null ? '' : ` (#${issue})`;
}
