/** Messages to the agent that come through the REST API instead of Gitea. */
import { workRules } from '@whoosh/contracts/work-kinds';
import { sanitizeMarkdown } from '@whoosh/pull-request-text';
import { mention, type Requester } from '../../tasks/domain/requester.ts';
import { type StatusComment } from '../../tasks/domain/status-comment.ts';
import { isFinal, isOpenForWork, type Task } from '../../tasks/domain/task.ts';
import { type TeamState } from '../../tasks/domain/team-state.ts';

const RESTART =
  'To start a new attempt, retry the task, mention WHOOSH on its issue, or set the label again.';

/** Why no agent would get a message. Undefined when one does, now or in a further round. */
export function whyNoAgent(
  { kind, work, status, issueState }: Pick<Task, 'kind' | 'work' | 'status' | 'issueState'>,
  team: Pick<TeamState, 'feedback'> | undefined,
): string | undefined {
  const pull = work?.pullRequest;
  if (workRules({ kind }).needsCouncil)
    return 'This task is a Design Brief. Comment on its issue, and its council gets the comment.';
  if (pull?.state === 'merged') return `Its pull request #${pull.number} is merged.`;
  if (!isOpenForWork({ issueState, status, work }))
    return 'Its issue is closed. Reopen it to start a new attempt, and mention @whoosh if it has no label.';
  if (status === 'cancelled' && work?.result?.outcome === 'failed') return `The work has failed. ${RESTART}`;
  if (isFinal(status)) return `The task is ${status}. ${RESTART}`;
  if (work === null || kind !== 'work')
    return 'Its work has not started. Comment on the issue, and the agent gets it at the start.';
  if (pull?.state === 'closed') return `Its pull request #${pull.number} is closed. Reopen it first.`;
  if (!workRules(work).takesFeedback)
    return 'A review takes no messages. Mention WHOOSH on the pull request.';
  return team?.feedback === null ? `Its team has ended. ${RESTART}` : undefined;
}

/** Shows the message to the people at the issue. */
export function replyComment(id: string, sender: Requester, body: string): StatusComment {
  const heading = `**Message to the agent** from ${mention(sender)}, sent through WHOOSH:`;
  return { topic: `reply_${id}`, body: `${heading}\n\n${sanitizeMarkdown(body)}` };
}
