/** What happens to a task now, or why it waits and what a person can do. */
import { type Instant } from '@whoosh/stdx';
import { escape } from '../../../base/domain/markdown.ts';
import { WORK_LABEL } from '../../../repositories/domain/labels.ts';
import { goalOf } from '../../../tasks/domain/request.ts';
import { hasLostRound, taskState } from '../../../tasks/domain/task-state.ts';
import { type Task } from '../../../tasks/domain/task.ts';
import { describeWait } from '../../../tasks/domain/wait-text.ts';
import { type ChangeRecord } from './record.ts';

const ACTIVE: ReadonlySet<string | null> = new Set(['open', 'forming', 'assigned', 'in_progress']);

/**
 * Returns Markdown.
 * @param teamWaitsFor what its team says that it waits for, as plain text
 */
export function describeNow(task: Task, teamWaitsFor: string | undefined): string {
  const { brief, work, stuck, queued, providerWait: wait, status } = task;
  if (stuck !== null) return stuck;
  if (brief !== undefined && brief.needs.length > 0) return brief.needs.join('\n\n');
  if (wait !== null) return sentence(`The ${describeWait(wait)}`);
  if (brief !== undefined)
    return sentence(brief.text || `the project is ${brief.stage.replaceAll('_', ' ')}`);
  if (task.notStarted !== null && task.issueState === 'open') return task.notStarted;
  const state = taskState(task);
  if (state === 'failed') return describeFailure(task);
  if (state === 'done') return describeEnd(task);
  if (status === 'cancelled')
    return task.issueState === 'closed'
      ? 'The issue is closed, and its work has ended.'
      : 'The work was stopped.';
  if (task.kind === 'other')
    return task.step
      ? 'Its project starts it after the steps before it.'
      : `It starts with the label \`${WORK_LABEL}\`.`;
  if (task.kind === 'brief')
    return task.plan
      ? `Read the plan in pull request #${task.plan.number}, and merge it if you agree.`
      : 'The council plans.';
  if (queued !== undefined) return sentence(`It is number ${queued.position} in the queue: ${queued.reason}`);
  if (status === 'in_review') return describeRest(task);
  if (status === 'waiting') return sentence(`It waits for ${teamWaitsFor ?? 'a suitable agent'}`);
  if (status !== 'in_progress') return 'An agent is starting.';
  if (task.team?.isReviewRound === true) return 'An agent reviews the change.';
  return work?.result == null ? 'An agent works on it.' : 'An agent works on the feedback.';
}

function describeFailure(task: Task): string {
  const { result } = task.work ?? {};
  if (result?.outcome === 'failed' && !hasLostRound(task))
    return `**The work failed.**\n\n${result.reason ?? ''}`;
  const reason = task.team?.reason;
  return `**The work failed.**${reason ? `\n\n${sentence(reason)}` : ''}`;
}

function describeEnd({ work, plan }: Task): string {
  const pull = work?.pullRequest ?? plan;
  if (pull?.state === 'merged') return `Pull request #${pull.number} is merged.`;
  if (work?.result?.is_answer === true) return 'The question is answered.';
  return goalOf(work) === 'review' ? 'The pull request is reviewed.' : 'The work is done.';
}

function describeRest({ work }: Task): string {
  const { result, pullRequest: pull } = work ?? {};
  const name = `Pull request #${pull?.number}`;
  if (pull?.state === 'closed')
    return `${name} was closed without a merge. Reopen it, or retry with a new branch.`;
  if (result?.outcome === 'question') return `**The agent has a question.**\n\n${result.reason ?? ''}`;
  if (pull?.draft_reason !== undefined) return `${name} stays a draft, because ${pull.draft_reason}.`;
  if (pull?.state === 'open') return `${name} is ready. It waits for a review and its merge.`;
  if (pull?.state === 'draft')
    return `${name} is a draft${pull.checks === 'pending' ? ' while its checks run' : ''}. Its page in Gitea says what is missing.`;
  if (result?.outcome === 'no_change' && result.is_answer !== true)
    return `**The agent has changed nothing.** Close the issue if you agree, or write to the agent.\n\n${result.reason ?? ''}`;
  return 'The agent has finished. WHOOSH writes its result to Gitea.';
}

function sentence(text: string): string {
  const line = escape(text.trim()).replaceAll('@\u200b', '@');
  return `${line.charAt(0).toUpperCase()}${line.slice(1)}${/[.?!]$/.test(line) ? '' : '.'}`;
}

/** When the agents of the current attempt last stopped. Undefined while they work or wait to begin. */
export function endOfWork(
  task: Task,
  changes: readonly ChangeRecord[],
  lastResultAt: Instant | undefined,
): Instant | undefined {
  const state = taskState(task);
  if (task.kind === 'brief' ? state === 'working' : ACTIVE.has(task.status) || state === 'waiting')
    return undefined;
  const stage = task.brief?.stage;
  const last =
    stage === undefined
      ? changes.findLast(
          ({ from, to, input }) =>
            (ACTIVE.has(from) || (input.type === 'team' && from === 'waiting')) && !ACTIVE.has(to),
        )
      : firstOfStage(changes, stage);
  return last?.at ?? lastResultAt ?? task.updatedAt;
}

function firstOfStage(changes: readonly ChangeRecord[], stage: string): ChangeRecord | undefined {
  const staged = changes.filter(({ input }) => input.patch?.brief !== undefined);
  return staged[staged.findLastIndex(({ input }) => input.patch?.brief?.stage !== stage) + 1];
}
