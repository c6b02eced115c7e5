/** Tells the author of a comment or review that is too long what WHOOSH has not read. */
import { code, type StatusComment } from '../../comments/domain/status-comment.ts';
import { FEEDBACK_CHARACTERS_MAX, MENTION_CHARACTERS_MAX, type Remark } from './feedback.ts';

/** Unlike `mentions`, this needs no parser, and finds a name in a quote or in code too. */
export function containsMention(text: string, names: readonly string[]): boolean {
  const lower = text.toLowerCase();
  return names.some((name) => lower.includes(`@${name.toLowerCase()}`));
}

/**
 * Undefined when nothing that matters is left out.
 *
 * @param isFeedback whether an agent gets the remark
 */
export function longRemarkComment(
  { kind, id, author, body, createdAt }: Remark,
  { isFeedback, names }: { readonly isFeedback: boolean; readonly names: readonly string[] },
): StatusComment | undefined {
  const topic = `long_${kind}_${id}` as const;
  const at = `${createdAt.slice(0, 16).replace('T', ' ')} UTC`;
  const which = `the ${kind.replace('_', ' ')} of ${code(author)} from ${at} has ${number(body.length)} characters`;
  if (isFeedback) {
    if (body.length <= FEEDBACK_CHARACTERS_MAX) return undefined;
    const what = `The agent gets ${number(FEEDBACK_CHARACTERS_MAX)} of them, from its beginning and its end.`;
    return {
      topic,
      body: `**Shortened**: ${which}. ${what} If the middle matters, write it in another comment.`,
    };
  }
  // The limit can fall into a name.
  const unread = body.slice(MENTION_CHARACTERS_MAX - Math.max(...names.map(({ length }) => length)));
  if (body.length <= MENTION_CHARACTERS_MAX || !containsMention(unread, names)) return undefined;
  const what = `WHOOSH looks for a mention only in the first ${number(MENTION_CHARACTERS_MAX)}.`;
  return { topic, body: `**Not read**: ${which}. ${what} To ask for a change, write a shorter comment.` };
}

function number(amount: number): string {
  return amount.toLocaleString('en');
}
