/** What people read when the agent does not get a text, or not all of it. */
import { code } from '../../base/domain/markdown.ts';
import { topicOf } from '../../base/domain/marker.ts';
import { type RefusalReason } from '../../repositories/access/domain/refusal.ts';
import { FEEDBACK_BYTES_MAX, isTooLong } from '../../tasks/domain/feedback-text.ts';
import { type PlacedComment } from '../../tasks/domain/status-comment.ts';
import { type UserComment } from './user-comment.ts';
import { hiddenTextComment, quoteHidden } from '../../tasks/domain/hidden-text.ts';

/**
 * The answer to a mention by a user who may not direct agents. Undefined for a bot, because an answer could begin an endless exchange,
 * and when this user has got the answer there before.
 *
 * @param all the comments of the issue and its pull request
 */
export function refusalComment(
  { author, number, body: text }: UserComment,
  reason: RefusalReason,
  all: readonly UserComment[],
): PlacedComment | undefined {
  if (reason !== 'no_write_access' && reason !== 'unknown_access' && reason !== 'own_user') return undefined;
  const who = code(author.login);
  const why = {
    no_write_access: `${who} has no write access to this repository`,
    unknown_access: `Gitea does not tell WHOOSH whether ${who} has write access to this repository`,
    own_user: `WHOOSH uses the token of ${who}, and \`WHOOSH_GITEA_ACCEPT_OWN_LABELS\` is off`,
  }[reason];
  const topic = `refused_${number}_${author.id}` as const;
  // The intake answers a trigger event with a comment of its own.
  const isAnswer = ({ body }: UserComment) =>
    [topic, `gesture_${reason}`].includes(topicOf(body) ?? '') && body.includes(who);
  if (all.some((each) => each.isOwn && each.number === number && isAnswer(each))) return undefined;
  const rule = /^ {0,3}@\S+[ \t]+remember\b/im.test(text) ? ', and no rule is proposed' : '';
  const body = `**Not passed on**: ${why}, so the agent does not get this user's comments${rule}.`;
  return { topic, body, pullRequest: number };
}

export function truncatedComment({ kind, id, author, body, number }: UserComment): PlacedComment | undefined {
  if (!isTooLong(body)) return undefined;
  const limit = `${FEEDBACK_BYTES_MAX / 1024 / 1024} MiB`;
  return {
    topic: `long_${kind}_${id}`,
    body: `**Truncated**: a ${kind.replace('_', ' ')} of ${code(author.login)} is longer than ${limit}, so the agent gets its beginning and its end. If the rest matters, attach it as a file.`,
    pullRequest: number,
  };
}

export function hiddenPartComment({ kind, author, body, number }: UserComment): PlacedComment | undefined {
  const where = `a ${kind.replace('_', ' ')} of ${code(author.login)}`;
  const comment = hiddenTextComment(`${number}_${kind}_${author.id}`, where, quoteHidden([body]));
  return comment && { ...comment, pullRequest: number };
}
