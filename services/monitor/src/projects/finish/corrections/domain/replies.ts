/** What the result's pull request says about its corrections. */
import { CELL, names, sanitizeLine, sanitizeMarkdown } from '@whoosh/pull-request-text';
import { code } from '../../../../base/domain/markdown.ts';
import { type StatusComment } from '../../../../tasks/domain/status-comment.ts';
import { type JudgedStep } from '../../../progress/domain/progress.ts';
import { REQUEST_CHARACTERS_MAX, REQUESTS_MAX } from './correction.ts';

const REASON_CHARACTERS_MAX = 500;

export const TOO_MANY = `**Not started**: this result has had ${REQUESTS_MAX} requests. Merge it and open an issue, or mention WHOOSH on the brief.`;
export const NO_CONSENT =
  '**Nothing allowed**: a consent holds for one task, so write this line on the issue or pull request that asks for it.';
export const TRUNCATED = `**Truncated**: this request is longer than ${REQUEST_CHARACTERS_MAX} characters, so the agent gets its beginning and its end. If the rest matters, attach it as a file.`;

/**
 * The present news of a correction. Undefined for another step, and while its agents work: the text of the result says that.
 *
 * @param summary what its executor has said
 */
export function correctionReply(step: JudgedStep, brief: number, summary = ''): StatusComment | undefined {
  const { issue, status, next, reason, work, merged, marks } = step;
  if (marks.correction === undefined || issue === null) return undefined;
  const { cause, by, merges = '' } = marks.correction;
  const subject = {
    request: `the feedback of ${code(by ?? '')}`,
    conflict: `the conflict with ${code(merges)}`,
    checks: 'the failed checks',
  }[cause];
  const { round = 0, is_answer: isAnswer, changes_criteria: criteria } = work?.result ?? {};
  const said = sanitizeMarkdown(summary);
  const news = (key: string, ...parts: string[]): StatusComment => ({
    topic: `reply_step_${step.step}_${key}`,
    body: parts.filter((part) => part !== '').join('\n\n'),
  });
  const turn = `${work?.attempt ?? 0}_${round}`;
  if (criteria !== undefined)
    return news(
      `council_${turn}`,
      `**Passed to the council**: ${subject} changes ${names(criteria, CELL)}, so the plan needs an amendment. #${brief} will link to it, for you to merge.`,
      said,
    );
  const pull = merged?.pullRequest?.number ?? marks.mergedByPerson;
  if (status === 'merged')
    return {
      ...news(`merged_${pull}`, `**Changed** in #${pull}, for ${subject}:`, said),
      // Nobody has asked for the other corrections.
      ...(cause !== 'request' && { notice: { code: 'progress' } }),
    };
  if (status === 'unchanged')
    return news(
      `unchanged_${turn}`,
      `${isAnswer ? '**Answer** to' : '**Nothing changed** for'} ${subject} (#${issue}):`,
      said,
    );
  if (status === 'skipped')
    return news('skipped', `**Dropped**: #${issue} is closed, so no agent works on ${subject}.`);
  if (next === 'answer')
    return news(
      `question_${turn}`,
      `**Question** about ${subject} (#${issue}):`,
      said,
      'Answer in a comment, and the work continues.',
    );
  if (next === 'dispute')
    return news(
      `dispute_${turn}`,
      `**Passed to the council**: the agent for ${subject} says that an acceptance test is wrong. See #${issue}.`,
    );
  if (next === 'merge' && reason !== null)
    return news(
      `held_${turn}`,
      `**WHOOSH does not merge #${work?.pullRequest?.number}**, the change for ${subject}, because ${reason}.`,
    );
  if (next === 'person' || next === 'budget')
    return news(
      `stopped_${turn}`,
      `**The work on ${subject} has stopped.** ${sanitizeLine(reason ?? '', REASON_CHARACTERS_MAX)}`,
      `Continue it in #${issue}, or close that issue to drop it.`,
    );
  return undefined;
}

/** What the council reads about a request that an agent has handed over. The quote for people leaves out a note of this form. */
export function councilRequest(request: string, criteria: readonly string[], summary: string): string {
  return `${request}\n\n[This is about the result of the project, whose steps are merged. It changes these criteria: ${criteria.join(', ')}. Amend them and their tests, and add a new step that builds the whole request. The agent that has read it says: ${summary.replaceAll(/\s+/g, ' ')}]`;
}
