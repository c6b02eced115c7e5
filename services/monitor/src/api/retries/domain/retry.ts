/** When a person may start a new attempt through the API, and what it asks for. */
import { type tasks } from '@whoosh/contracts';
import { STEP_RULES, workRules } from '@whoosh/contracts/work-kinds';
import { BRIEF_LABEL } from '../../../repositories/domain/labels.ts';
import { type Content } from '../../../tasks/domain/content.ts';
import { loginOf, mention, type Requester } from '../../../tasks/domain/requester.ts';
import { type StatusComment } from '../../../tasks/domain/status-comment.ts';
import { plainReason } from '../../../tasks/domain/task-reading.ts';
import { taskState } from '../../../tasks/domain/task-state.ts';
import { needsNoLabel, type Task } from '../../../tasks/domain/task.ts';

export const ISSUE_CLOSED = 'Its issue is closed. Reopen it in Gitea first.';
export const BRIEF_WITHOUT_LABEL = `A brief needs the label ${BRIEF_LABEL} and "Design Brief" in its title. Restore both in Gitea, and a new attempt starts.`;
export const TEXT_CHANGED =
  'The issue has changed since the last attempt began, and its author has no write access. Read it in Gitea. To start the work, mention WHOOSH in a comment there, or set the label again.';

/** Undefined when a new attempt may start. */
export function whyNoRetry(task: Task): string | undefined {
  const { work, brief, plan, step } = task;
  if (task.repositoryId === null || task.number === null)
    return 'This task does not come from an issue in Gitea. Send it again under a new id.';
  if (task.removedAt !== null) return 'WHOOSH no longer reads its issue. Open a new issue for the work.';
  if (work?.pullRequest?.state === 'merged')
    return `Its pull request #${work.pullRequest.number} is merged. Open a new issue for further work.`;
  if (task.issueState === 'closed') return ISSUE_CLOSED;
  if (plan?.state === 'merged')
    return 'Its plan is merged. Retry the step that has failed. For a new plan, remove the label of the issue and set it again.';
  if (step && STEP_RULES[step.kind].reportsToProject)
    return 'Its project starts the trials of the product itself.';
  if (work === null && !workRules(task).needsCouncil) {
    if (brief !== undefined) return BRIEF_WITHOUT_LABEL;
    if (task.notStarted !== null) return plainReason(task.notStarted);
    return step
      ? 'Its project starts it after the steps before it.'
      : 'Its work has not started. Set its label in Gitea.';
  }
  return whyNotInState(task);
}

function whyNotInState(task: Task): string | undefined {
  const state = taskState(task);
  if (state === 'failed' || state === 'stopped' || task.stuck !== null) return undefined;
  if (state === 'done') return 'Its work is done. To ask for more, mention WHOOSH on its issue.';
  if (workRules(task).needsCouncil)
    return state === 'working'
      ? 'Its council still works. Stop it first.'
      : 'Its council has not failed. To change the plan, write a comment in Gitea.';
  if (state === 'in_review')
    return 'Its result waits for a review. Write to the agent to change it, or stop the work first.';
  if (state !== 'needs_you') return 'Its work still runs. Stop it first.';
  const hasAsked = task.work?.result?.outcome === 'question';
  return hasAsked ? 'Its agent has asked a question. Answer it, or stop the work first.' : undefined;
}

/** The request of the last attempt, by another person. Work without its label goes on as if a mention had started it. */
export function repeatedRequest(task: Task, content: Content, requester: Requester): tasks.TaskRequest {
  const hasLabel = content.kind !== 'other' && task.kind === content.kind && !needsNoLabel(task);
  const { goal = 'change', ...rest } = task.work?.request ?? {};
  return { ...rest, goal, gesture: hasLabel ? 'label' : 'mention', by: loginOf(requester) };
}

export interface OrderText extends Pick<Content, 'title' | 'body' | 'baseBranch'> {
  readonly files: readonly { readonly id: string }[];
}

export function isSameOrder(one: OrderText, other: OrderText): boolean {
  const partsOf = ({ title, body, baseBranch, files }: OrderText): string =>
    JSON.stringify([title, body, baseBranch, files.map(({ id }) => id).toSorted()]);
  return partsOf(one) === partsOf(other);
}

export function retryComment(requester: Requester, before: Task): StatusComment {
  const pull = before.work?.pullRequest;
  const isOpen = pull?.state === 'open' || pull?.state === 'draft';
  const replaced = isOpen ? ` It replaces pull request #${pull.number}.` : '';
  return {
    topic: 'retry',
    body: `**New attempt**: ${mention(requester)} has started attempt ${before.attempt + 1} in WHOOSH.${replaced}`,
  };
}
