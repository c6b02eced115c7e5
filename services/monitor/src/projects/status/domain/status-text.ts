/** The one comment on a brief that is kept current. */
import { type briefs, type project, type tasks } from '@whoosh/contracts';
import { stepWord } from '@whoosh/contracts/words';
import { CELL, foldedSection } from '@whoosh/pull-request-text';
import { waitComment } from '../../../tasks/domain/wait-text.ts';
import { type Need } from '../../domain/facts.ts';
import { type Content } from './brief.ts';
import { costLine, criterionLine, LIST_BYTES_MAX, openList, TOO_LONG } from './result-text.ts';
import { type Cut, fit } from './shorten.ts';

const STAGES: Record<project.BriefStage, string> = {
  planning: 'Planning',
  plan_in_review: 'Plan in review',
  building: 'Building',
  verifying: 'Verifying',
  done: 'Done',
  needs_you: 'Needs you',
  cancelled: 'Cancelled',
};

const STEP_MARKS: Record<project.StepStatus, string> = {
  waiting: '',
  in_work: '🔨 ',
  in_review: '👀 ',
  merged: '✅ ',
  unchanged: '☑️ ',
  skipped: '⏭️ ',
  failed: '❌ ',
  dropped: '',
};

const PULL_STATES = {
  draft: 'is a draft',
  open: 'is open',
  merged: 'is merged',
  closed: 'is closed',
} as const;
const AFTER_CANCEL =
  'No further step starts. A new plan starts when the issue is reopened, or gets its label again.';
const NEEDS_BYTES_MAX = 4_000;

export interface StatusFacts {
  readonly wait: tasks.TaskWait | null;
  /** The needs to list. */
  readonly needs: readonly Need[];
  /** Whether another comment lists the criteria. */
  readonly hasFinalComment: boolean;
  readonly label: string | undefined;
}

export function statusText(
  brief: Content,
  { wait, needs, hasFinalComment, label = '' }: StatusFacts,
): string {
  const { stage, text, council_activity: activity } = brief;
  const named = needs.flatMap(({ planPull, review }) => planPull ?? review?.number ?? []);
  const waiting = stage === 'plan_in_review' && brief.amendment === null ? brief.plan?.number : undefined;
  const headline =
    waiting === undefined
      ? `**${STAGES[stage]}**: ${CELL.text(text).replace(/\.$/, '')}.`
      : `**${STAGES[stage]}**${named.includes(waiting) ? '' : `: #${waiting}`}.`;
  const lists = (cut: Cut) =>
    [stepTable(brief.steps, cut), hasFinalComment ? '' : criteriaSection(brief, cut)].join('\n\n');
  const isCancelled = stage === 'cancelled';
  const parts = [
    headline,
    activity === null || activity === text ? '' : `${CELL.text(activity).replace(/\.$/, '')}.`,
    wait === null ? '' : waitComment(0, wait).body,
    needsList(needs.map((need) => need.text)),
    links(brief, [...named, waiting]),
    isCancelled || stage === 'done' ? '' : label,
    (fit(LIST_BYTES_MAX, lists) ?? TOO_LONG).trim(),
    isCancelled ? openList(brief.open) : '',
    isCancelled && brief.needs.length === 0 ? AFTER_CANCEL : '',
    (brief.cost_usd ?? 0) > 0 ? costLine(brief) : '',
  ];
  return parts.filter((part) => part !== '').join('\n\n');
}

/** A comment or a pull request has the details of each need, so its first paragraph is enough here, with the list that follows it. */
function needsList(needs: readonly string[]): string {
  if (needs.length === 0) return '';
  const list = needs.map(
    (need) => `- ${need.split(/\n\n(?!- )|\n(?= *(?:```|~~~))/, 1)[0]?.replaceAll('\n', '\n  ')}`,
  );
  return `**For you**\n\n${fit(NEEDS_BYTES_MAX, () => list.join('\n')) ?? 'The comments below say what to do.'}`;
}

/** @param named the pull requests that the comment has named already */
function links(
  { plan, amendment, result, milestone_url: milestone }: Content,
  named: readonly (number | undefined)[],
): string {
  const pull = (what: string, view: tasks.PullRequestView | null) =>
    view === null || named.includes(view.number)
      ? null
      : `${what} #${view.number} ${PULL_STATES[view.state]}.`;
  return [
    pull('The plan', plan),
    pull('The amendment', amendment),
    pull('The result', result),
    milestone && `[Milestone](${encodeURI(milestone).replaceAll(')', '%29')})`,
  ]
    .filter((part) => part !== null)
    .join(' ');
}

function stepTable(steps: readonly briefs.StepView[], cut: Cut): string {
  if (steps.length === 0) return '';
  const rows = steps.map(
    ({ step, kind, title, depends_on: after, status, reason, issue, pull_request: pull }) => {
      const state = [
        STEP_MARKS[status] + stepWord({ kind, status }),
        pull === null ? '' : ` (#${pull.number})`,
        reason === null ? '' : `: ${CELL.text(cut(reason))}`,
      ].join('');
      const cells = [step, CELL.text(cut(title)), issue === null ? '' : `#${issue}`, after.join(', '), state];
      return `| ${cells.join(' | ')} |`;
    },
  );
  return ['| | Step | Issue | After | State |', '|---|---|---|---|---|', ...rows].join('\n');
}

function criteriaSection({ criteria }: Content, cut: Cut): string {
  if (criteria.length === 0) return '';
  const line = (one: briefs.CriterionView) =>
    one.is_pending === true
      ? `- ⏳ **${CELL.text(one.id)}** does not pass yet: ${CELL.text(cut(one.text))}`
      : criterionLine(one, cut);
  return foldedSection('Criteria', criteria.map(line).join('\n'));
}
