/** What a task needs of people now, in the words of the Inbox. A need has the same key for as long as it is the same. */
import { briefs, type needs, tasks } from '@whoosh/contracts';
import { stateReason } from '../../../tasks/domain/task-state.ts';
import { hasEnded, type Task } from '../../../tasks/domain/task.ts';

const DETAILS_CHARACTERS_MAX = 500;

const HEADINGS: Partial<Record<tasks.StateReason, string>> = {
  no_agent: 'No suitable agent',
  not_started: 'Not started',
  stuck: 'Stuck',
  question: 'Question',
  task_plan: 'Plan to review',
  held_draft: 'Not ready',
  no_change: 'Nothing to change',
  pull_request: 'Ready for review',
  plan: 'Plan to review',
  council_failed: 'Council failed',
  team_failed: 'Failed',
  round_failed: 'Failed',
  round_lost: 'Failed',
};

/** The keys of a project's needs that the state of its task shows too, a moment earlier or later. */
const TOLD_BY_STATE = /^(?:plan_review_|council_failed$)/;

export interface KeyedNeed extends needs.Need {
  readonly key: string;
  /** The steps that it is about. */
  readonly issues: readonly number[];
}

/** @param brief of a step */
export function needsOf(task: Task, brief?: Task): KeyedNeed[] {
  if (task.issueState !== 'open' || task.removedAt !== null || (task.brief === undefined && hasEnded(task)))
    return [];
  const reason = stateReason(task);
  const { result, pullRequest: pull = task.plan } = task.work ?? {};
  const common = { where: `${task.repository}#${task.number}`, title: task.title, url: task.url ?? '' };
  const ofProject = (task.brief?.needs ?? []).flatMap((text, index) => {
    const { key = text, issues = [] } = task.brief?.need_codes?.[index] ?? {};
    if (TOLD_BY_STATE.test(key)) return [];
    return {
      ...common,
      key: `${task.attempt} project ${key}`,
      issues,
      heading: 'Project needs you',
      details: plain(text),
    };
  });
  if (reason === 'cancelled' || reason === 'completed') return [];
  const heading = HEADINGS[reason];
  // A project judges its trial, and with a branch of its own it merges its steps.
  const isLeftToProject =
    (reason === 'no_change' && task.step?.kind === 'trial') ||
    (reason === 'pull_request' && tasks.hasLabel(brief?.labels ?? [], briefs.PROJECT_BRANCH_LABEL));
  if (heading === undefined || isLeftToProject || (reason === 'plan' && pull?.state !== 'open'))
    return ofProject;
  const ofCouncil = task.brief?.needs.find((_, at) => task.brief?.need_codes?.[at]?.key === reason);
  const isAboutPull = reason === 'pull_request' || reason === 'plan' || reason === 'held_draft';
  const details =
    task.stuck ?? task.notStarted ?? ofCouncil ?? (isAboutPull ? pull?.draft_reason : result?.reason) ?? '';
  const key = [task.attempt, reason, result?.round ?? task.planRequest?.plan_number ?? 0].join(' ');
  const own = {
    ...common,
    key,
    issues: [],
    heading,
    details: plain(details),
    ...(isAboutPull && pull && { url: pull.url }),
  };
  return [own, ...ofProject];
}

function plain(markdown: string): string {
  const line = markdown
    .replaceAll('**', '')
    .replaceAll(/\\(\W)/g, '$1')
    .replaceAll(/\s+/g, ' ')
    .trim();
  return line.length <= DETAILS_CHARACTERS_MAX
    ? line
    : `${line.slice(0, DETAILS_CHARACTERS_MAX).toWellFormed()}…`;
}
