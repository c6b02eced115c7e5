/** What rounds say on a pull request of WHOOSH, and when. One act of a person gets one answer. */
import { type work } from '@whoosh/contracts';
import { type Instant, isoTime } from '@whoosh/stdx';
import { isDone } from './evidence.ts';
import { resultComment } from './issue-comments.ts';
import { type AnsweredFeedback, answerList, type ResultText, roundComment } from './pull-request-text.ts';

type Outcome = Pick<ResultText, 'outcome'>;

export interface RoundAnswer {
  /** Markdown. Empty when the description shows all. */
  readonly text: string;
  /** A person waits for it. */
  readonly isAwaited: boolean;
}

export interface AnswerFacts {
  /** Oldest first. */
  readonly results: readonly (ResultText & { readonly at: Instant })[];
  readonly feedback: readonly AnsweredFeedback[];
  /** The number of the newest feedback when the pull request was last ready. */
  readonly readyFeedback: number | undefined;
  /** What the monitor has found in the files. */
  readonly problems: readonly string[];
  readonly isStep: boolean;
}

/** Its row and its commit status say all. */
export function isSilentReview({ outcome, findings }: Pick<ResultText, 'outcome' | 'findings'>): boolean {
  return outcome === 'approved' && findings.length === 0;
}

/**
 * The results that are shown now. While the pull request goes on by itself, answers and remarks wait for its verdict. A blocking review or
 * a round without a commit does not wait, and takes along what came before it.
 */
export function resultsToShow<Result extends Outcome>(
  results: readonly Result[],
  isWaiting: boolean,
): Result[] {
  const end = results.findLastIndex(
    ({ outcome }) => !isWaiting || (outcome !== 'done' && outcome !== 'approved'),
  );
  return results.slice(0, end + 1);
}

/** Whether the review with its replies also has the text of a round without a commit, which then needs no comment. */
export function isAnsweredInReview(
  {
    outcome,
    answers,
    ...more
  }: Pick<ResultText, 'outcome' | 'answers'> & {
    readonly reproduction?: unknown;
    readonly takeover?: unknown;
  },
  feedback: readonly work.Feedback[],
  isStep: boolean,
): boolean {
  // The question of a step can be about a wrong test, which has a comment of its own.
  const fits =
    (outcome === 'no_change' && more.reproduction === undefined) ||
    (outcome === 'failed' && !more.takeover) ||
    (outcome === 'question' && !isStep);
  return (
    fits &&
    feedback.some(
      ({ number, kind }) => kind === 'line_comment' && answers.some((one) => one.feedback === number),
    )
  );
}

/** @param result one of `facts.results` */
export function roundAnswer(
  result: AnswerFacts['results'][number],
  { results, feedback, readyFeedback = Infinity, problems, isStep }: AnswerFacts,
): RoundAnswer {
  const { outcome, answers, notices } = result;
  if (!isDone(result)) {
    if (!isAnsweredInReview(result, feedback, isStep)) return { text: '', isAwaited: false };
    const need = outcome === 'no_change' ? undefined : resultComment(result, feedback);
    return { text: need?.body ?? roundComment(result, feedback, []), isAwaited: true };
  }
  const before = results.slice(0, results.indexOf(result)).findLast(isDone);
  const isNew = ({ number, created_at: at }: work.Feedback): boolean =>
    number > readyFeedback ||
    at >= isoTime(before?.at ?? 0) ||
    answers.some((one) => one.feedback === number);
  const isAwaited =
    answers.some(({ answer }) => answer === 'question') ||
    feedback.some((one) => one.author !== null && isNew(one));
  const list = answerList(answers, feedback);
  // The description shows the first result. Of a later one, it keeps neither the answers nor the warnings.
  if (before === undefined) return { text: list, isAwaited };
  const hasNews = isAwaited || list !== '' || notices.length > 0;
  return { text: hasNews ? roundComment(result, feedback, problems) : '', isAwaited };
}
