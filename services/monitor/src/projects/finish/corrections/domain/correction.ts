/** Feedback on the result becomes a step. So it gets checks, acceptance tests and a reviewer before the project branch changes. */
import { acceptance, type briefs, type project } from '@whoosh/contracts';
import { type PullRequest } from '@whoosh/forge';
import { CELL, names } from '@whoosh/pull-request-text';
import { code } from '../../../../base/domain/markdown.ts';
import { REPAIRS_MAX } from '../../../../pull-requests/domain/repair-limits.ts';
import { withoutMiddle } from '../../../../tasks/domain/feedback-text.ts';
import { type NewFeedback } from '../../../../tasks/domain/feedback.ts';
import { type JudgedStep } from '../../../progress/domain/progress.ts';
import { type Correction, type StepDefinition } from '../../../progress/domain/step.ts';
import { stepTitle } from '../../trial/domain/gaps.ts';

/** The requests on one result that become steps. */
export const REQUESTS_MAX = 30;
export const REQUEST_CHARACTERS_MAX = acceptance.STEP_DESCRIPTION_CHARACTERS_MAX;
/** The repairs that WHOOSH starts by itself between two requests of people. */
const AUTOMATIC_MAX = { checks: REPAIRS_MAX, conflict: 3 };

export type CorrectionStep = StepDefinition & { readonly correction: Correction };
type Pull = Pick<PullRequest, 'number' | 'headCommit' | 'baseBranch'>;

export function sourceOf({ kind, sourceId }: NewFeedback): string {
  return `${kind}:${sourceId}`;
}

export function requestText(feedback: readonly NewFeedback[]): string {
  return feedback
    .map(({ author, body, path, line }) => {
      const place = path === null ? '' : ` on ${code(line === null ? path : `${path}:${line}`)}`;
      return `${code(author ?? '')} writes${place}:\n\n${body}`;
    })
    .join('\n\n');
}

export function requestStep(
  pull: number,
  feedback: readonly [NewFeedback, ...NewFeedback[]],
): CorrectionStep {
  const [first] = feedback;
  const text = requestText(feedback);
  const line = first.body
    .split('\n')
    .map((each) => each.replace(/^@[\w.-]+[,:]?/, '').trim())
    .find((each) => /^`?[\p{L}\p{N}]/u.test(each));
  const files = feedback.flatMap(({ attachments = [] }) => attachments);
  return newStep(
    sourceOf(first),
    `Feedback: ${line ?? 'on the result'}`,
    text.length > REQUEST_CHARACTERS_MAX ? withoutMiddle(text, REQUEST_CHARACTERS_MAX) : text,
    { cause: 'request', pull, by: first.author, sources: feedback.map(sourceOf), files },
  );
}

export function conflictStep({ number, headCommit, baseBranch }: Pull): CorrectionStep {
  return newStep(
    headCommit,
    `Resolve the conflict with ${baseBranch}`,
    `The project branch conflicts with ${code(baseBranch)}. WHOOSH merges ${code(baseBranch)} into the branch of this step. Resolve the conflicts so that the work of both sides stays, and change nothing else. What comes from ${code(baseBranch)} needs no new test and no review.`,
    { cause: 'conflict', pull: number, merges: baseBranch },
  );
}

/** @param failures the report for the agent */
export function checksStep(
  { number, headCommit }: Pull,
  failed: readonly string[],
  failures: string,
): CorrectionStep {
  return newStep(
    headCommit,
    'Repair the failed checks of the result',
    `These checks fail on commit ${headCommit} of the project branch: ${names(failed, CELL)}. Find the cause and repair it.`,
    { cause: 'checks', pull: number, failures },
  );
}

/** Each commit gets one repair for each cause, so one that changes nothing or that a person closes is not repeated. */
export function mayRepair(
  cause: keyof typeof AUTOMATIC_MAX,
  head: string,
  steps: readonly Pick<briefs.StepView, 'id' | 'corrects'>[],
): boolean {
  const recent = steps.slice(steps.findLastIndex(({ corrects }) => corrects === 'request') + 1);
  return (
    !steps.some(({ id }) => id === stepId(cause, head)) &&
    recent.filter(({ corrects }) => corrects === cause).length < AUTOMATIC_MAX[cause]
  );
}

/** The correction that gets further comments: one that waits for a person, or else a request whose agents still work. */
export function findListener(steps: readonly JudgedStep[]): JudgedStep | undefined {
  const open = steps.filter(
    ({ marks, work, next, status }) =>
      marks.correction && work && next !== 'nothing' && status !== 'waiting' && work.team?.feedback !== null,
  );
  return (
    open.findLast(({ next }) => next === 'answer' || next === 'person') ??
    open.findLast(({ marks }) => marks.correction?.cause === 'request')
  );
}

function newStep(key: string, title: string, description: string, correction: Correction): CorrectionStep {
  const id = stepId(correction.cause, key);
  return { id, kind: 'gap', title: stepTitle(title), description, dependsOn: [], criteria: [], correction };
}

function stepId(cause: project.CorrectionCause, key: string): string {
  return `${cause}:${key}`;
}
