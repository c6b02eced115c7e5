/** The comments about the work of a team on an issue: who works, what the agents ask, and how it ended. */
import { REPAIRS_MAX } from '../../pull-requests/ci/domain/failed-checks.ts';
import { tasks, type teams, type work } from '@whoosh/contracts';
import { answerList, type ResultText, warningList } from '../../pull-requests/domain/pull-request-text.ts';
import { type Readiness } from '../../pull-requests/domain/readiness.ts';
import { WORK_LABEL } from '../../repositories/domain/labels.ts';
import { mention } from '../../tasks/domain/requester.ts';
import { stopReason } from '../../tasks/domain/stop.ts';
import { type TeamHappened } from '../../tasks/domain/task.ts';
import { type Work } from '../../tasks/domain/work.ts';
import { sanitizeMarkdown } from './sanitize.ts';
import { seatComment } from './seat-comment.ts';
import { code, type StatusComment, escape, LIST_ITEMS_MAX, teamEnded } from './status-comment.ts';

/** Whether WHOOSH merges a ready step into its project branch, or why it does not. */
type OwnMerge = { readonly into: string } | { readonly refusal: string };

/** Belongs to the pull request instead of the issue. */
export interface PlacedComment extends StatusComment {
  readonly pullRequest?: number;
}

/**
 * @param happened the event, or the team's status after an event without a state of its own
 * @param liveView the address of the page that shows the agent of the current round
 * @param person who has caused the event through the API
 */
export function teamComment(
  happened: TeamHappened,
  team: teams.TeamView,
  liveView?: string,
  person?: string,
): StatusComment | undefined {
  switch (happened) {
    case 'waiting':
      return { topic: 'team', body: waiting(team) };
    case 'composed':
    case 'deployed':
    case 'working':
      return seatComment(team, liveView);
    case 'failed':
    case 'cancelled':
      return { topic: 'team_finished', body: teamEnded(happened, endReason(team.reason, person)) };
    default:
      // The pull request shows the rest.
      return undefined;
  }
}

/** Returns Markdown. */
export function endReason(reason: string | null, person: string | undefined): string {
  if (person === undefined) return escape(reason ?? 'no reason given');
  const given = stopReason(reason ?? '', person);
  return `${mention({ name: person, isLogin: false })} stopped the work in WHOOSH${given ? `: ${escape(given)}` : ''}`;
}

/** Why a further round has ended without a result. Otherwise, a request for changes would have no answer. */
export function lostRoundComment(
  { status, round, reason }: Pick<teams.TeamView, 'status' | 'round' | 'reason'>,
  work: Pick<Work, 'result' | 'pullRequest'> | null,
): PlacedComment | undefined {
  if (status !== 'in_review' || round == null || (work?.result?.round ?? 0) >= round.number) return undefined;
  const why = escape(reason ?? 'no reason given').replace(/\.$/, '');
  return {
    topic: `round_${round.number}`,
    body: `**No agent works on this any more**: ${why}. To try again, write a comment that begins with \`@whoosh\`.`,
    ...(work?.pullRequest && { pullRequest: work.pullRequest.number }),
  };
}

function waiting(team: teams.TeamView): string {
  const missing = team.missing
    .slice(0, LIST_ITEMS_MAX)
    .map(
      ({ role, skills, reason }) =>
        `- ${escape(role)}: ${escape(reason)}${skills.length > 0 ? ` (${skills.map(code).join(', ')})` : ''}`,
    );
  return ['**Waiting for an agent.** Nobody works on this issue yet.', '', ...missing].join('\n');
}

/** Undefined when the pull request or a review shows the result. */
export function resultComment(
  {
    round,
    outcome,
    agent,
    summary,
    notices,
    answers,
    head,
  }: Pick<ResultText, 'round' | 'outcome' | 'agent' | 'summary' | 'notices' | 'answers'> & {
    readonly head?: string | null;
  },
  feedback: readonly work.Feedback[],
): StatusComment | undefined {
  const text = [warningList(notices), sanitizeMarkdown(summary), answerList(answers, feedback)]
    .filter((part) => part !== '')
    .join('\n\n');
  const topic = `round_${round}` as const;
  const saved = `Its work so far is kept in commit ${head}. `;
  switch (outcome) {
    case 'question':
      return {
        topic,
        body: `**Question** from ${code(agent)}:\n\n${text}\n\nAnswer in a comment, and the work continues.`,
      };
    case 'no_change':
      return {
        topic,
        // Changes that only a person may make are among the notices.
        body: `${notices.length > 0 ? '**No pull request**' : '**Nothing to change**'}, says ${code(agent)}:\n\n${text}\n\nClose the issue if you agree. Otherwise write a comment that begins with \`@whoosh\`.`,
      };
    case 'failed':
      return {
        topic,
        body: `**The work of ${code(agent)} failed:**\n\n${text}\n\n${head ? saved : ''}To try again, write a comment that begins with \`@whoosh\`.`,
      };
    default:
      return undefined;
  }
}

/**
 * @param isDraft what Gitea shows
 * @param isByPerson whether a person has set or removed the draft mark
 * @param note a further sentence
 */
export function pullRequestComment(
  number: number,
  readiness: Readiness,
  {
    isDraft,
    isByPerson,
    note,
    ownMerge,
    caveat = '',
  }: {
    isDraft: boolean;
    isByPerson: boolean;
    note?: string | undefined;
    ownMerge?: OwnMerge | undefined;
    caveat?: string;
  },
): StatusComment {
  const isReady = readiness.state === 'ready' && !isDraft;
  const heading = `**Pull request #${number}**`;
  if (isReady && ownMerge !== undefined && 'into' in ownMerge)
    return {
      topic: 'pull_request',
      body: `${heading} is ready${caveat}. WHOOSH merges it into ${code(ownMerge.into)}.`,
    };
  const state = describeState(readiness, isDraft, isByPerson) + (isReady ? caveat : '');
  const refusal =
    isReady && ownMerge !== undefined && 'refusal' in ownMerge
      ? ` WHOOSH does not merge it, because ${ownMerge.refusal}.`
      : '';
  return { topic: 'pull_request', body: `${heading} ${state}.${refusal}${note ? ` ${note}` : ''}` };
}

function describeState(readiness: Readiness, isDraft: boolean, isByPerson: boolean): string {
  if (readiness.state === 'ready') {
    if (!isDraft) return 'is ready for review';
    return isByPerson
      ? 'is a draft, because a person has marked it as one. WHOOSH has finished its work'
      : 'is ready for review, but Gitea still shows it as a draft. Remove the prefix of its title';
  }
  const { state, reason } = readiness;
  const why = state === 'waiting' ? ` while ${reason}` : `, because ${reason}`;
  if (isDraft) return `is a draft${why}`;
  if (isByPerson) return `is marked as ready, although ${reason}`;
  return `is not ready${why}. Do not merge it yet: this Gitea has other prefixes for drafts, so WHOOSH cannot mark it as one`;
}

/**
 * People need this comment also after the attempt has ended.
 *
 * @param secrets the kinds of secrets in the change
 * @param remaining the branch, when Gitea has refused to delete it
 */
export function secretComment(
  pullRequest: number,
  secrets: readonly string[],
  remaining?: string,
): StatusComment {
  const branch =
    remaining === undefined
      ? 'and deletes its branch'
      : `but may not delete its branch. **Delete the branch ${code(remaining)} by hand**`;
  return {
    topic: 'secret_found',
    body: `**Revoke the secret** (${secrets.join(', ')}) in pull request #${pullRequest}, because Gitea may still show the commit. WHOOSH closes the pull request ${branch}. To start a new attempt, remove the label and set it again. ${tasks.NO_LABEL_HINT}`,
  };
}

/** The answer to a comment on work whose pull request a person has closed. */
export function closedComment(pullRequest: number, issue: number): StatusComment {
  return {
    topic: 'pull_request_closed',
    body: `**No agent works on this any more**, because pull request #${pullRequest} is closed. Reopen it, and your comment counts. To start again with a new branch, remove the label ${code(WORK_LABEL)} from issue #${issue} and set it again. ${tasks.NO_LABEL_HINT}`,
  };
}

/** @param failed the names of the checks */
export function failedRepairsComment(round: number, failed: readonly string[]): StatusComment {
  const names = failed.slice(0, LIST_ITEMS_MAX).map(code).join(', ');
  return {
    topic: `checks_${round}`,
    body: `**A person has to look:** checks still fail after ${REPAIRS_MAX} repairs: ${names}. To let the agent try again, write a comment that begins with \`@whoosh\`.`,
  };
}
