/** `@whoosh remember TEXT`, on any issue or pull request. */
import { code } from '../../base/domain/markdown.ts';
import { marker } from '../../base/domain/marker.ts';
import { mentions } from '../../conversation/domain/own-words.ts';
import { readRemembered } from '../../conversation/domain/remember.ts';
import { commentIdOf } from '../../conversation/domain/user-comment.ts';
import {
  proposeRules,
  type ProposeRulesDeps,
  type RulesOutcome,
} from '../../pull-requests/proposals/propose-rules.ts';
import { type AnswerDeps, writtenTexts } from './answer-trigger-events.ts';
import { type Authorizer } from './authorizer.ts';
import { TEXT_ENTRY, type TriggerEvent } from './domain/trigger-event.ts';
import { type Discussion } from './read-discussion.ts';

const EDITED = 'the text was edited, and Gitea does not tell by whom, so write the line in a new comment.';

/**
 * Proposes the rules of a trigger event, and answers. Returns whether it asks for nothing else. Without write access, the command is refused
 * as any other mention is.
 */
export async function answerRememberCommand(
  deps: ProposeRulesDeps & AnswerDeps,
  discussion: Discussion,
  authorizer: Authorizer,
  triggerEvent: TriggerEvent,
): Promise<boolean> {
  const { repository, names, key, issue, remote } = discussion;
  const { entry, user, userComments } = triggerEvent;
  // Only the texts of users with write access are parsed completely.
  if (!userComments.some(({ body }) => /remember/i.test(body))) return false;
  if ((await authorizer.refusalOf(user)) !== undefined) return false;
  const page = `${repository.url}/${issue.pullRequest === null ? 'issues' : 'pulls'}/${key.number}`;
  const read = userComments.map((comment) => ({
    ...readRemembered(comment.body, names),
    source: entry === TEXT_ENTRY ? page : `${page}#issuecomment-${commentIdOf(comment)}`,
  }));
  const rules = read.flatMap(({ rules: texts, source }) => texts.map((text) => ({ text, source })));
  if (rules.length === 0) return false;
  const mark = marker(deps.installation, 0, `remember_${entry}`);
  if (!writtenTexts(discussion).some((text) => text.includes(mark))) {
    const proposal = { giteaId: repository.giteaId, key: `${key.number}-${entry}`, rules };
    const isEdited = await authorizer.isEdited(triggerEvent, undefined);
    const outcome = isEdited ? { refusal: EDITED } : await proposeRules(deps, proposal);
    if (deps.isCommenting) await remote.issues.createComment(key.number, `${answerOf(outcome)}\n\n${mark}`);
  }
  return !read.some(({ rest }) => mentions(rest, names));
}

function answerOf(outcome: RulesOutcome): string {
  if ('refusal' in outcome) return `**No rule proposed**: ${outcome.refusal}`;
  return outcome.pull === undefined
    ? `**Nothing to add**: ${code(outcome.path)} says this already.`
    : `**Rule proposed** for ${code(outcome.path)} in #${outcome.pull}. Agents get it once a person merges that pull request.`;
}
