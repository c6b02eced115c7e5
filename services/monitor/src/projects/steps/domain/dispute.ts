/** What follows when the agent of a step says that an acceptance test is wrong. */
import { type work } from '@whoosh/contracts';
import { sanitizeMarkdown } from '@whoosh/pull-request-text';
import { beginningOf } from '@whoosh/stdx';
import { withoutLineNote } from '../../../conversation/domain/user-comment.ts';
import { isOpen, type Planning } from '../../planning/domain/planning.ts';
import { type JudgedStep } from '../../progress/domain/progress.ts';
import { nameOf } from './needs.ts';

const COMMENTS_MAX = 3;
const TEXT_CHARACTERS_MAX = 3_000;

/** The agent's point for the council, or a person's decision about it. */
export interface DisputePoint {
  readonly point: number;
  readonly author: string | null;
  readonly body: string;
  /** Null until a council has answered it. */
  readonly answer: string | null;
}

export type Standing =
  | { readonly state: 'council' | 'unanswered' | 'declined' }
  /** The council has kept the test after the decision of a person. */
  | { readonly state: 'upheld' }
  | { readonly state: 'proposed' | 'merged' | 'closed'; readonly pull: number };

export function judgeDispute(
  { point, author, answer }: DisputePoint,
  { pulls, council, lastPoint }: Pick<Planning, 'pulls' | 'council' | 'lastPoint'>,
): Standing {
  if (answer === null && (council !== null || point > lastPoint)) return { state: 'council' };
  // An author can correct the test, and forget to answer the point.
  const pull = pulls.findLast((each) => (answer === null ? isOpen(each) : each.followed?.includes(point)));
  if (pull !== undefined) {
    const { state, number } = pull.view;
    return { state: state === 'merged' || state === 'closed' ? state : 'proposed', pull: number };
  }
  if (answer === null) return { state: 'unanswered' };
  return { state: author === null ? 'declined' : 'upheld' };
}

export function isPending({ state }: Standing): boolean {
  return state === 'council' || state === 'proposed';
}

function claimOf({ work: attempt }: JudgedStep): { readonly ids: string; readonly reason: string } {
  return { ids: attempt?.result?.wrong_tests?.join(', ') ?? '', reason: attempt?.result?.reason ?? '' };
}

/** @param comments what people have written on the step */
export function disputeReviewItem(step: JudgedStep, comments: readonly work.Feedback[]): string {
  const { ids, reason } = claimOf(step);
  const rule =
    comments.length > 0
      ? 'If a maintainer has decided about the test, follow that. Otherwise check the claim against the brief and the criterion.'
      : 'The claim can be false, so check it against the brief and the criterion.';
  return [
    `The agent of the step "${step.id}" says that the acceptance test of ${ids} is wrong: ${reason}`,
    ...comments
      .slice(-COMMENTS_MAX)
      .map(
        ({ author, body }) =>
          `The maintainer ${author} has written: ${beginningOf(body, TEXT_CHARACTERS_MAX)}`,
      ),
    // The quote for people leaves out a note of this form.
    `[This is about a disputed test. ${rule} If the test is wrong, correct it, and the same mistake in other tests. Keep the step. If the test is right, change nothing, and answer "declined" with your reason.]`,
  ].join('\n\n');
}

/** One line for the council that gets a person's decision. */
export function bothReasons(step: JudgedStep, { answer }: DisputePoint): string {
  const { ids, reason } = claimOf(step);
  const earlier = beginningOf(answer ?? 'none', TEXT_CHARACTERS_MAX);
  return `A step's agent says that the test of ${ids} is wrong: ${reason} The earlier answer of the council: ${earlier}`.replaceAll(
    /\s+/g,
    ' ',
  );
}

export function decisionText(step: JudgedStep, { answer }: DisputePoint, standing: Standing): string {
  const { ids, reason } = claimOf(step);
  const proposal =
    standing.state === 'closed' && `has proposed #${standing.pull}, which was closed without a merge`;
  return [
    `**Is the acceptance test of ${ids} wrong?** The step ${nameOf(step)} waits for your decision.`,
    `**Its agent says that it is wrong:**\n\n${sanitizeMarkdown(reason)}`,
    answer === null
      ? '**No council has answered.** The comments on the brief say why.'
      : `**The author of the test ${proposal || 'keeps it'}:**\n\n${sanitizeMarkdown(answer)}`,
    'Answer in a comment on the brief or on the step. With "Correct the test", you get an amendment to merge. With "The test is right", the agent makes it pass.',
  ].join('\n\n');
}

export function upheldFeedback({ author, body, answer }: DisputePoint): string {
  return `The council has kept the acceptance test. The maintainer ${author} has written:\n\n${withoutLineNote(body)}\n\nThe council has answered:\n\n${answer}\n\nIf the maintainer wants the test to stay, make it pass, and finish the step. Otherwise end with "wrong_test" again.`;
}

export const AMENDED =
  'The plan or its acceptance tests have changed since your last round, and your checkout has the new version. Read it, finish the step, and end with "done", also if your commits need no change. If your objection or question is still open, repeat it.';

export const NO_COUNCIL =
  '**No council corrects the test**, because the brief of this step has ended. Edit the test on the base branch if it is wrong. Then write a comment here, and the work continues.';
