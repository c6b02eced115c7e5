/** The comments about work that opens no pull request. They appear where the person has asked. */
import { type acceptance, type proof, type reproduction, work } from '@whoosh/contracts';
import { workRules } from '@whoosh/contracts/work-kinds';
import {
  briefRows,
  CELL,
  checkDetails,
  codeBlock,
  countExpectations,
  evidenceList,
  foldedEvidence,
  furtherItems,
  LINE,
  problemList,
  withoutQuotes,
  notCheckedLead,
  sanitizeMarkdown,
  warningList,
  listRows,
  rowTable,
} from '@whoosh/pull-request-text';
import { code } from '../../../base/domain/markdown.ts';
import { endReason } from '../../../conversation/domain/team-comment.ts';
import { type StatusComment } from '../../../tasks/domain/status-comment.ts';
import { isFinal, type Task, type TeamHappened } from '../../../tasks/domain/task.ts';
import { type Work } from '../../../tasks/domain/work.ts';
import { type DescribedResult } from '../../domain/description.ts';
import { previewText } from '../../domain/preview-text.ts';
import { screenshotList } from '../../domain/screenshots.ts';
import { answerList } from '../../domain/pull-request-text.ts';
import { findingsText, TRIAL_AGAIN } from './findings-text.ts';
import { nextStep, reproductionText } from './reproduction-text.ts';

const AGAIN = 'To try again, write a comment that begins with `@whoosh`.';

export interface RequestResult extends DescribedResult {
  readonly proof?: proof.Proof | undefined;
  /** Undefined unless the change is pushed. */
  readonly filesUrl?: string | undefined;
  readonly hasChecks: boolean;
  readonly trial?: acceptance.TrialReport | undefined;
  readonly is_answer?: boolean | undefined;
  readonly suggestion?: work.Suggestion | undefined;
  readonly reproduction?: reproduction.Reproduction | undefined;
}

/** Undefined for a review, which is no comment, and for results that a pull request shows. */
export function requestComment(
  attempt: Pick<Work, 'request' | 'branch' | 'pullRequest'>,
  result: RequestResult,
  feedback: readonly work.Feedback[],
): StatusComment | undefined {
  if (workRules(attempt).opensPullRequest && result.is_answer !== true && result.reproduction === undefined)
    return undefined;
  const parts = partsOf(attempt, result, [
    warningList(result.notices),
    sanitizeMarkdown(result.summary),
    answerList(result.answers, feedback),
  ]);
  // The project acts on the report of a trial, unless a person has asked for it.
  const isProgress = result.trial !== undefined && feedback.every(({ author }) => author === null);
  const body = parts?.filter((part) => part !== '').join('\n\n');
  if (body === undefined) return undefined;
  return { topic: `result_${result.round}`, body, ...(isProgress && { notice: { code: 'progress' } }) };
}

function partsOf(
  { request, branch, pullRequest }: Pick<Work, 'request' | 'branch' | 'pullRequest'>,
  result: RequestResult,
  text: readonly string[],
): string[] | undefined {
  const { outcome, head, summary, suggestion } = result;
  const agent = code(result.agent);
  if (suggestion !== undefined) {
    return [
      `**Suggestion** from ${agent} for commit ${suggestion.commit}. Nothing was pushed.`,
      ...text,
      ...evidence(result),
      'Save this as a file, and run `git apply FILE` on that commit:',
      codeBlock(suggestion.diff, 'diff'),
    ];
  }
  const { reproduction: found } = result;
  if (found !== undefined)
    return [
      reproductionText(found, result),
      warningList(result.notices),
      nextStep(found, !workRules(request).onlyAnswers),
    ];
  if (result.trial !== undefined)
    return [
      `**Trial** by ${agent} on commit ${result.trial.commit}:`,
      ...text,
      ...findingsText(result.trial),
    ];
  if (result.is_answer === true && !workRules(request).reportsToProject) {
    const isAlone = request?.pull === undefined && pullRequest === null;
    const next =
      'No pull request follows. To ask more, or for a change, write a comment that begins with `@whoosh`.';
    return [`**Answer** from ${agent}:`, ...text, isAlone ? next : ''];
  }
  switch (outcome) {
    case 'done':
      return [
        `**Fix** by ${agent}: commit ${head} is pushed to ${code(branch)}.`,
        ...text,
        ...evidence(result),
      ];
    case 'question':
      return [`**Question** from ${agent}:`, ...text, 'Answer in a comment, and the work continues.'];
    case 'no_change':
      return [`**Nothing to change**, says ${agent}:`, ...text];
    case 'failed':
      return summary === work.NEEDS_CONTAINER
        ? [
            `**Not started:** ${summary} \`WHOOSH_SANDBOX=on\` also allows it, unless the agent uses the operator's login.`,
          ]
        : [`**The work of ${agent} failed:**`, ...text, tryAgain(request)];
    default:
      return undefined;
  }
}

function tryAgain(request: Work['request']): string {
  const { command } = workRules(request).words;
  if (command !== undefined) return `To try again, comment \`@whoosh ${command}\`.`;
  return workRules(request).reportsToProject ? TRIAL_AGAIN : AGAIN;
}

/** Checks and proof are about the agent's change only. So they become no commit status, which would speak for the whole pull request. */
function evidence(result: RequestResult): string[] {
  const found = { ...result, isByAgent: true };
  const rows = listRows(found, CELL);
  const brief = briefRows(listRows(withoutQuotes(found), LINE), found);
  return [
    notCheckedLead(result.checks),
    problemList(brief, ''),
    checkDetails(result.checks),
    previewText(result.preview),
    screenshotList(result.screenshots ?? []),
    evidenceList(brief),
    foldedEvidence(
      rowTable("The agent's change", countExpectations(result.proof).join(''), rows),
      ...furtherItems(rows),
    ),
  ];
}

/** Adapts a comment about the team to a task without a label. After the end of the task, its team has nothing more to say. */
export function forRequest(
  { work: attempt, status }: Pick<Task, 'work' | 'status'>,
  {
    happened,
    reason,
    person,
  }: {
    readonly happened: TeamHappened;
    readonly reason: string | null;
    readonly person?: string | undefined;
  },
  comment: StatusComment | undefined,
): StatusComment | undefined {
  if (comment === undefined || workRules(attempt).opensPullRequest) return comment;
  if (isFinal(status)) return undefined;
  // Only the agent's host knows whether it has a container for untrusted code. Without one, no agent starts.
  const mayBeRefused = workRules(attempt).mustRunCode && attempt?.request?.pull?.is_trusted === false;
  const isSeated = happened !== 'waiting' && comment.notice?.code !== 'queued';
  // The answer is a comment of its own. So this one only replaces a comment that has asked people to wait.
  if (
    comment.notice?.code === 'seated' &&
    workRules(attempt).onlyAnswers &&
    !workRules(attempt).reportsToProject
  )
    return { topic: 'team', body: 'An agent has taken this request.', notice: { code: 'settled' } };
  if (comment.topic === 'team') return mayBeRefused && isSeated ? undefined : comment;
  const why = endReason(reason, person).replace(/\.$/, '');
  return {
    topic: 'team_finished',
    body: `**The work ${happened === 'cancelled' ? 'was stopped' : 'failed'}**: ${why}. ${tryAgain(attempt?.request)}`,
  };
}
