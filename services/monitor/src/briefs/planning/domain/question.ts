/** The one question of a council: its comment, and what counts as the reply. */
import { type briefs } from '@whoosh/contracts';
import { type Instant } from '@whoosh/stdx';
import { sanitizeMarkdown } from '../../../comments/domain/sanitize.ts';
import { addressesOthers, mentions, ownWords } from '../../../feedback/domain/own-words.ts';
import { type Remark } from '../../../feedback/domain/remark.ts';

const HEADING = '**The council asks before it writes the plan**';
/** Gitea's times have whole seconds, and the offset of its clock is known as exactly. */
const CLOCK_ERROR_MS = 2_000;
/** After this time, a missing comment with the question was deleted. */
const POSTED_WITHIN_MS = 60_000;

export function questionText({ text, proposal, answer_by: answerBy }: briefs.Question): string {
  const deadline = `${answerBy.slice(0, 16).replace('T', ' ')} UTC`;
  return [
    HEADING,
    sanitizeMarkdown(text),
    '**Its proposal**',
    sanitizeMarkdown(proposal),
    `Reply in a comment on this issue. Without a reply from a person with write access by ${deadline}, the proposal holds.`,
  ].join('\n\n');
}

/**
 * Whether a comment on the brief follows the question. One that was written before anybody could read the question is an ordinary point.
 *
 * @param askedAt by Gitea's clock
 */
export function followsQuestion(remark: Remark, all: readonly Remark[], askedAt: Instant): boolean {
  const shown = all.findLast(
    ({ isOwn, number, body, createdAt }) =>
      isOwn && number === remark.number && createdAt >= askedAt - CLOCK_ERROR_MS && body.includes(HEADING),
  );
  return shown === undefined ? remark.createdAt > askedAt + POSTED_WITHIN_MS : remark.id > shown.id;
}

/** A thumb or "looks good" accepts the proposal, so only a remark for somebody else is no reply. */
export function canBeReply({ body }: Remark, names: readonly string[]): boolean {
  const words = ownWords(body);
  return words !== '' && (mentions(body, names) || !addressesOthers(words));
}
