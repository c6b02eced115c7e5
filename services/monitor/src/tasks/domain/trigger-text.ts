/** What people read when a trigger starts no work, or is taken back. */
import { tasks } from '@whoosh/contracts';
import { BRANCH_PREFIX_DEFAULT } from '../../base/domain/branch-name.ts';
import { code } from '../../base/domain/markdown.ts';
import { BRIEF_LABEL, isChorusLabel } from '../../repositories/domain/labels.ts';
import { type Content } from './content.ts';
import { type StatusComment } from './status-comment.ts';
import { type Task } from './task.ts';
import { type RefusedTrigger, type Trigger } from './trigger.ts';

const AFTER_REPAIR =
  'After that, the work starts when WHOOSH next reads this issue, unless you remove the label. To start it at once, remove the label and set it again.';

export const UNKNOWN_ACCESS =
  'Only users with write access can start agents, and Gitea does not tell WHOOSH whether this user has it. Add the user of WHOOSH to each team with write access, and give its token the scope `read:organization`.';

export const REFUSAL_TEXTS = {
  no_write_access: 'Only users with write access to this repository can start agents.',
  unknown_access: UNKNOWN_ACCESS,
  own_user:
    'WHOOSH uses the token of this user, so it cannot tell these labels from its own. Give WHOOSH its own user in Gitea, or set `WHOOSH_GITEA_ACCEPT_OWN_LABELS=true`.',
  bot: 'Labels that a bot sets do not start agents. If this user may, an operator adds `!` and its login to `WHOOSH_GITEA_PROGRAMS`.',
  unknown_user: 'Only labels of known users with write access start agents.',
} as const;

/** Why an issue with a CHORUS label starts no work, or why its work has stopped. Undefined when neither is the case. */
export function labelComment(
  before: Task | undefined,
  task: Task,
  trigger: Trigger | undefined,
): StatusComment | undefined {
  if (task.issueState === 'closed' || task.kind !== 'other' || trigger?.waiting !== undefined)
    return undefined;
  if (trigger?.refused) return { topic: 'order_refused', body: refusal(trigger.refused) };
  if (trigger?.otherPullRequest !== undefined) {
    const body = `**Not started**: #${trigger.otherPullRequest} already closes this issue. WHOOSH starts when you close that one without a merge.`;
    return { topic: 'order_refused', body };
  }
  const obstacle = trigger && describeObstacle(trigger);
  if (obstacle !== undefined)
    return { topic: 'order_refused', body: `**Not started**: ${obstacle} ${AFTER_REPAIR}` };
  const hasStopped = before !== undefined && before.kind !== 'other';
  if (hasStopped && (before.status === 'completed' || before.status === 'cancelled')) return undefined;
  if (hasStopped) {
    const restart =
      before.kind === 'brief' && tasks.hasLabel(task.labels, BRIEF_LABEL)
        ? 'its title does not contain "Design Brief" any more. Change the title back to start again.'
        : 'its label was removed. Set the label again to start a new attempt.';
    return { topic: 'work_stopped', body: `**Work stopped** on this issue: ${restart}` };
  }
  if (tasks.hasLabel(task.labels, BRIEF_LABEL) && !tasks.isBriefTitle(task.title)) {
    const body = `**No council yet**: the label ${code(BRIEF_LABEL)} also needs "Design Brief" in the title. Add it to the title to start.`;
    return { topic: 'title_missing', body };
  }
  return undefined;
}

/** Why the repository can get no pull request, and what to do. */
export function describeObstacle(trigger: Trigger): string | undefined {
  if (trigger.protectedBranches === undefined) return trigger.obstacle;
  return `Gitea would reject the result, because the protected branches ${code(trigger.protectedBranches)} do not let WHOOSH push. Allow its user to push there, or to branches that begin with ${code(trigger.branchPrefix ?? BRANCH_PREFIX_DEFAULT)}. Or choose another ${code('branch_prefix')} in ${code('.whoosh.yaml')}.`;
}

export function warningComment(task: Task, trigger: Trigger | undefined): StatusComment | undefined {
  const body = trigger?.warning;
  return body === undefined || task.kind !== 'work' ? undefined : { topic: 'warning', body };
}

function refusal({ label, user, reason, isReopening }: RefusedTrigger): string {
  if (reason === 'text_changed')
    return `**Not started**: ${code(user ?? '')} opened this issue, has no write access, and may have edited it after it got the label ${code(label)}. Please read the issue again. To start the work, remove the label and set it again.`;
  const who = user === null ? 'a user who is unknown' : code(user);
  const what = isReopening ? `${who} reopened this issue` : `${who} set the label ${code(label)}`;
  return `**Not started**: ${what}. ${REFUSAL_TEXTS[reason]} A maintainer can remove the label and set it again to start the work.`;
}

export function reasonToStop(task: Task, content: Content): string {
  const removed = task.labels.filter((label) => isChorusLabel(label) && !content.labels.includes(label));
  if (removed.length > 0) return `the label ${removed.join(', ')} was removed`;
  return content.title === task.title
    ? 'its label starts no work'
    : 'the title is not that of a Design Brief any more';
}
