/**
 * The comments that the monitor writes on issues. There is one comment per task, attempt and topic. A later event of the same
 * topic edits it. Text from users is escaped for Markdown.
 */
import { type councils } from '@whoosh/contracts';
import { withoutControls } from '@whoosh/stdx';

export type CommentTopic =
  | 'order_refused'
  | 'title_missing'
  | 'work_stopped'
  | 'blocked'
  | 'warning'
  | 'council_forming'
  | 'council_formed'
  | 'council_finished'
  | 'team'
  | 'team_finished'
  | 'pull_request'
  | 'pull_request_closed'
  | 'pull_request_table'
  | 'secret_found'
  | 'merge_queue'
  | `approval_${string}`
  | 'kickoff'
  | 'kickoff_steps'
  | `provider_wait_${number}`
  | `long_${string}`
  | `reply_${string}`
  | `refused_${string}`
  | `checks_${number}`
  | `conflict_${string}`
  | `result_${number}`
  | `round_${number}`;

export interface StatusComment {
  readonly topic: CommentTopic;
  readonly body: string;
}

/** Longer lists are cut, so that a comment stays readable. */
export const LIST_ITEMS_MAX = 12;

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
  const otherwise = owner === 'Team' ? 'mention `@whoosh` in a comment' : 'reopen the issue';
  return `**${owner} ${happened}**: ${why}. To start a new attempt, remove the label and set it again, or ${otherwise}.`;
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
  return withoutControls(text)
    .replaceAll(/\n+/g, ' ')
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll(/[\\`*_[\]|#~!]/g, (character) => `\\${character}`)
    .replaceAll('@', '@\u200b');
}

export function code(text: string): string {
  return `\`${withoutControls(text).replaceAll(/[`\n|]/g, ' ')}\``;
}
