/** Messages to the agent that come through the REST API instead of Gitea. */
import { type teams } from '@whoosh/contracts';
import { sanitizeMarkdown } from '../../comments/domain/sanitize.ts';
import { code, type StatusComment } from '../../comments/domain/status-comment.ts';
import { isOpenForWork, type Task } from '../../tasks/domain/task.ts';

const RESTART = 'To start a new attempt, set the label of its issue again.';

/**
 * Why no agent would get a message. Undefined when one does, now or in a further round.
 *
 * @param team the status of its team, when the task alone does not tell
 */
export function whyNoAgent(
  { kind, work, status, issueState }: Pick<Task, 'kind' | 'work' | 'status' | 'issueState'>,
  team: teams.TeamView['status'] | undefined,
): string | undefined {
  const pull = work?.pullRequest;
  if (kind === 'brief') return 'A council plans this task, and takes no messages.';
  if (pull?.state === 'merged') return `Its pull request #${pull.number} is merged.`;
  if (!isOpenForWork({ issueState, status, work }))
    return 'Its issue is closed. Reopen it to start a new attempt, and mention @whoosh if it has no label.';
  if (status === 'completed' || status === 'cancelled') return `The task is ${status}. ${RESTART}`;
  if (work === null || kind !== 'work') return 'No work has been started on an issue for it.';
  if (pull?.state === 'closed') return `Its pull request #${pull.number} is closed. Reopen it first.`;
  return team === 'failed' ? `Its team has failed. ${RESTART}` : undefined;
}

/** Shows the message to the people at the issue. */
export function replyComment(id: string, sender: string, body: string): StatusComment {
  const heading = `**Message to the agent** from ${code(sender)}, sent through WHOOSH:`;
  return { topic: `reply_${id}`, body: `${heading}\n\n${sanitizeMarkdown(body)}` };
}
