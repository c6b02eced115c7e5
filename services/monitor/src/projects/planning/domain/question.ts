/** The one question of a council: its comment, and what counts as the reply. */
import { type briefs } from '@whoosh/contracts';
import { sanitizeMarkdown } from '@whoosh/pull-request-text';
import { addressesOthers, mentions, ownWords } from '../../../conversation/domain/own-words.ts';
import { type UserComment } from '../../../conversation/domain/user-comment.ts';
import { type StoredQuestion } from './planning.ts';

export function questionText({ text, proposal, answer_by: answerBy }: briefs.Question): string {
  const deadline = `${answerBy.slice(0, 16).replace('T', ' ')} UTC`;
  return [
    '**The council asks before it writes the plan**',
    sanitizeMarkdown(text),
    '**Its proposal**',
    sanitizeMarkdown(proposal),
    `Reply in a comment on this issue. Without a reply from a person with write access by ${deadline}, the proposal holds.`,
  ].join('\n\n');
}

/**
 * Whether a comment on the brief replies to the open question. A thumb or "looks good" accepts the proposal.
 *
 * @param offsetMs how far Gitea's clock is ahead
 */
export function isReplyTo(
  { askedAt, afterComment }: StoredQuestion,
  { id, body, createdAt }: UserComment,
  { names, offsetMs }: { readonly names: readonly string[]; readonly offsetMs: number },
): boolean {
  if (afterComment === null ? createdAt < askedAt + offsetMs : id <= afterComment) return false;
  const words = ownWords(body);
  return words !== '' && (mentions(body, names) || !addressesOthers(words));
}
