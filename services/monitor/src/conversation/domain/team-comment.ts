/** The comments about the team of an issue: who works, and how it ended. */
import { type teams } from '@whoosh/contracts';
import { code, escape } from '../../base/domain/markdown.ts';
import { mention } from '../../tasks/domain/requester.ts';
import { type StatusComment, LIST_ITEMS_MAX, type PlacedComment } from '../../tasks/domain/status-comment.ts';
import { stopReason } from '../../tasks/domain/stop.ts';
import { type TeamHappened } from '../../tasks/domain/task.ts';
import { type Work } from '../../tasks/domain/work.ts';
import { seatComment, type Subject } from './seat-comment.ts';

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
  subject: Subject = 'issue',
): StatusComment | undefined {
  switch (happened) {
    case 'waiting':
      return { topic: 'team', body: waiting(team, subject) };
    case 'composed':
    case 'deployed':
    case 'working':
      return seatComment(team, liveView, subject);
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

function waiting(team: teams.TeamView, subject: Subject): string {
  const missing = team.missing
    .slice(0, LIST_ITEMS_MAX)
    .map(
      ({ role, skills, reason }) =>
        `- ${escape(role)}: ${escape(reason)}${skills.length > 0 ? ` (${skills.map(code).join(', ')})` : ''}`,
    );
  return [`**Waiting for an agent.** Nobody works on this ${subject} yet.`, '', ...missing].join('\n');
}

/** @param reason as Markdown */
export function teamEnded(happened: 'failed' | 'cancelled', reason: string): string {
  const why = reason.replace(/\.$/, '');
  return `**Team ${happened}**: ${why}. To start a new attempt, remove the label and set it again, or mention \`@whoosh\` in a comment.`;
}
