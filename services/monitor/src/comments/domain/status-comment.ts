/**
 * The comments that the monitor writes on issues. There is one comment per task, attempt and topic. A later event of the same
 * topic edits it. Text from users is escaped for Markdown.
 */
import { withoutControls } from '@whoosh/stdx';

export type CommentTopic =
  | 'order_refused'
  | 'title_missing'
  | 'work_stopped'
  | 'retry'
  | 'blocked'
  | 'warning'
  | 'brief_status'
  | 'brief_done'
  | `need_${string}`
  | 'team'
  | 'team_finished'
  | 'pull_request'
  | 'pull_request_closed'
  | 'pull_request_table'
  | 'secret_found'
  | 'merge_queue'
  | `approval_${string}`
  | 'kickoff_steps'
  | `plan_${string}`
  | 'step_closed'
  | `step_changed_${string}`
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
  /** Another text will probably replace this one in a moment, so a new comment waits for it. */
  readonly isPassing?: true;
}

/** Longer lists are cut, so that a comment stays readable. */
export const LIST_ITEMS_MAX = 12;

const SETTLED = '✅ **Settled.**';

/** The text of a comment that asks for nothing any more. It only replaces a comment that Gitea has, and notifies nobody. */
export function settled(rest: string): string {
  return `${SETTLED}\n\n${rest}`;
}

export function isSettled(body: string): boolean {
  return body.startsWith(SETTLED);
}

/** @param reason as Markdown */
export function teamEnded(happened: 'failed' | 'cancelled', reason: string): string {
  const why = reason.replace(/\.$/, '');
  return `**Team ${happened}**: ${why}. To start a new attempt, remove the label and set it again, or mention \`@whoosh\` in a comment.`;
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
