/**
 * The comments that the monitor writes on issues. There is one comment per task, attempt and topic. A later event of the same
 * topic edits it. Text from users is escaped for Markdown.
 */
import { type councils, tasks } from '@whoosh/contracts';
import { BRIEF_LABEL } from '../../repositories/domain/labels.ts';
import { type Trigger, type RefusedTrigger } from '../../intake/triggers/domain/trigger.ts';
import { type Task } from '../../tasks/domain/task.ts';

export type CommentTopic =
  | 'order_refused'
  | 'title_missing'
  | 'work_stopped'
  | 'council_forming'
  | 'council_formed'
  | 'council_finished'
  | 'team'
  | 'team_finished'
  | 'pull_request'
  | 'pull_request_closed'
  | 'secret_found'
  | 'kickoff'
  | 'kickoff_steps'
  | `checks_${number}`
  | `round_${number}`;

export interface StatusComment {
  readonly topic: CommentTopic;
  readonly body: string;
}

/** Longer lists are cut, so that a comment stays readable. */
export const LIST_ITEMS_MAX = 12;

/** Why an issue with a CHORUS label starts no work, or why its work has stopped. Undefined when neither is the case. */
export function labelComment(
  before: Task | undefined,
  task: Task,
  trigger: Trigger | undefined,
): StatusComment | undefined {
  if (task.issueState === 'closed' || task.kind !== 'other') return undefined;
  if (trigger?.refused) return { topic: 'order_refused', body: refusal(trigger.refused) };
  if (trigger?.otherPullRequest !== undefined) {
    const body = `**Not started**: #${trigger.otherPullRequest} already closes this issue. WHOOSH starts when you close that one without a merge.`;
    return { topic: 'order_refused', body };
  }
  if (trigger?.protectedBranches !== undefined) {
    const body = `**Not started**: Gitea would reject the result, because the protected branches ${code(trigger.protectedBranches)} do not let WHOOSH push. Allow its user to push there, or to branches that begin with ${code('whoosh/')}. Then remove the label and set it again.`;
    return { topic: 'order_refused', body };
  }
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

function refusal({ label, user, reason, isReopening }: RefusedTrigger): string {
  if (reason === 'text_changed')
    return `**Not started**: ${code(user ?? '')} opened this issue, has no write access, and may have edited it after it got the label ${code(label)}. Please read the issue again. To start the work, remove the label and set it again.`;
  const who = user === null ? 'a user who is unknown' : code(user);
  const what = isReopening ? `${who} reopened this issue` : `${who} set the label ${code(label)}`;
  const why = {
    no_write_access: 'Only users with write access to this repository can start agents.',
    unknown_access:
      'Only users with write access can start agents, and Gitea does not tell WHOOSH whether this user has it. Add the user of WHOOSH to each team with write access, and give its token the scope `read:organization`.',
    own_user:
      'WHOOSH uses the token of this user, so it cannot tell these labels from its own. Give WHOOSH its own user in Gitea, or set `WHOOSH_GITEA_ACCEPT_OWN_LABELS=true`.',
    bot: 'Labels that a bot sets do not start agents.',
    unknown_user: 'Only labels of known users with write access start agents.',
  }[reason];
  return `**Not started**: ${what}. ${why} A maintainer can remove the label and set it again to start the work.`;
}

export function councilComment(happened: string, council: councils.CouncilView): StatusComment | undefined {
  switch (happened) {
    case 'forming':
      return {
        topic: 'council_forming',
        body: `**Council forming** for ${code(council.project_name)}.\n\n${seats(council)}`,
      };
    case 'role_claimed':
      return council.status === 'forming'
        ? {
            topic: 'council_forming',
            body: `**Council forming** for ${code(council.project_name)}.\n\n${seats(council)}`,
          }
        : { topic: 'council_formed', body: formed(council) };
    case 'active':
      return { topic: 'council_formed', body: formed(council) };
    case 'completed':
      return {
        topic: 'council_finished',
        body: `**Council completed.** Every required artifact is ratified.\n\n${artifacts(council)}`,
      };
    case 'failed':
    case 'cancelled':
      return {
        topic: 'council_finished',
        body: `${ended('Council', happened, council.reason)}\n\n${artifacts(council)}`.trimEnd(),
      };
    default:
      return undefined;
  }
}

export function ended(
  owner: 'Council' | 'Team',
  happened: 'failed' | 'cancelled',
  reason: string | null,
): string {
  const why = escape(reason ?? 'no reason given').replace(/\.$/, '');
  return `**${owner} ${happened}**: ${why}. To start a new attempt, remove the label and set it again, or reopen the issue.`;
}

/**
 * Marks a comment on an issue, so that the monitor finds it again when its row has no id of it: after a crash, or after the database was
 * restored from a backup. The id of the task would not do, because a task that is newer than the backup gets another one.
 */
export function marker(installation: string, attempt: number, topic: string): string {
  return `<!-- whoosh:${installation}:${attempt}:${topic} -->`;
}

/** Whether a text ends with a marker, as each of the monitor's texts does. A marker in a quote does not count. */
export function hasMarker(body: string): boolean {
  return /(^|\n)<!-- whoosh:[^\n]*$/.test(body.trimEnd());
}

function formed(council: councils.CouncilView): string {
  return `**Council formed** for ${code(council.project_name)}: all core seats are taken.\n\n${seats(council)}`;
}

function seats(council: councils.CouncilView): string {
  const rows = [...council.core_agents, ...council.optional_agents].map(
    (seat) =>
      `| ${escape(seat.name)} | ${seat.required ? 'core' : 'optional'} | ${seat.agent_id === null ? seat.status : code(seat.agent_id)} | ${escape(seat.why)} |`,
  );
  return ['| role | | who | why |', '|---|---|---|---|', ...rows].join('\n');
}

function artifacts(council: councils.CouncilView): string {
  if (council.artifacts.length === 0) return '';
  const rows = council.artifacts.map(
    (artifact) =>
      `| ${artifact.kind.replaceAll('_', ' ')} | ${artifact.version} | ${code(artifact.author_agent_id)} | ${artifact.ratified ? 'ratified' : 'not ratified'} | ${code(artifact.ucxl_address)} |`,
  );
  return ['| artifact | version | author | | address |', '|---|---|---|---|---|', ...rows].join('\n');
}

/** Escapes markup and mentions in text from users. */
export function escape(text: string): string {
  return text
    .replaceAll(/[\r\n]+/g, ' ')
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll(/[\\`*_[\]|#~!]/g, (character) => `\\${character}`)
    .replaceAll('@', '@\u200b');
}

export function code(text: string): string {
  return `\`${text.replaceAll(/[`\r\n|]/g, ' ')}\``;
}
