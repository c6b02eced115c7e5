/** The comment that says who works on an issue, or why that agent has not started. Each later state edits it. */
import { tasks, type teams } from '@whoosh/contracts';
import { code, escape } from '../../base/domain/markdown.ts';
import { type StatusComment, NO_LONGER_QUEUED } from '../../tasks/domain/status-comment.ts';

const QUEUED = '**Queued**';
export function isQueuedText(body: string): boolean {
  return body.startsWith(QUEUED);
}

/** The comment of a team that is not queued. After the end of the team, it no longer says that an agent works. */
export function presentSeatText(body: string, hasEnded: boolean): string {
  if (isQueuedText(body)) return NO_LONGER_QUEUED.body;
  if (!hasEnded) return body;
  return body
    .replace(/ works on (this [a-z ]+\.\*\*)/, ' has worked on $1')
    .replace(/ takes (this [a-z ]+\.\*\*)/, ' was chosen for $1');
}

/**
 * Undefined while the agent of a later round starts, so the comment stays as it is.
 *
 * @param liveView the address of the page that shows the agent of the current round
 */
export function seatComment(team: teams.TeamView, liveView: string | undefined): StatusComment | undefined {
  const { status, round, queued, members } = team;
  if (queued !== undefined) return { topic: 'team', body: queuedText(queued, round?.role) };
  const nameOf = (wanted: string) => {
    const id = members.find(({ role }) => role === wanted)?.agent_id;
    // `profile:claude` is the agent that the operator calls claude.
    return id == null ? undefined : code(id.replace(/^profile:/, ''));
  };
  const [author, reviewer] = [nameOf('executor'), nameOf('reviewer')];
  const name = author ?? reviewer ?? 'An agent';
  if (status === 'composed') return { topic: 'team', body: `**${name} takes this issue.**`, isPassing: true };
  const isHealthy = members.some((one) => one.role === round?.role && one.deployment_status === 'healthy');
  if ((round?.number ?? 1) > 1 && !isHealthy) return undefined;
  const parts = [
    `**${name} works on this issue.**`,
    ...(reviewer === undefined || reviewer === name ? [] : [`Its reviewer is ${reviewer}.`]),
    ...(liveView === undefined ? [] : [`[Watch the agent](${liveView})`]),
  ];
  return { topic: 'team', body: parts.join(' ') };
}

function queuedText({ position, reason }: tasks.Queued, role: string | undefined): string {
  const about = position > tasks.QUEUE_POSITION_EXACT_MAX ? 'about ' : '';
  const what = role === 'reviewer' ? 'The review' : 'The work';
  return `${QUEUED}, position ${about}${position}: ${escape(reason).replace(/\.$/, '')}. ${what} starts by itself.`;
}
