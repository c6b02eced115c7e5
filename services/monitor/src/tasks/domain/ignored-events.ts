import { type CloudEvent, teams } from '@whoosh/contracts';

/** Whether this event of a council, team or deployment changes neither a task nor a comment. The inbox does not store it. */
export function ignoresProgress({ type, data }: Pick<CloudEvent, 'type' | 'data'>): boolean {
  // The event that follows `team.joined` in the same transaction has the team's new status.
  if (type.startsWith('whoosh.deployment.') || type === teams.teamJoined.type) return true;
  if (type !== teams.teamChanged.type) return false;
  // An agent starts without a wait or a problem. A queued round stays queued in these states, so this is never the end of a wait.
  const { status, round, members, queued, reason } = data as teams.TeamView;
  const { deployment_status: start } = members.find(({ role }) => role === round?.role) ?? {};
  return (
    status === 'composed' &&
    (start === 'wanted' || start === 'creating') &&
    queued === undefined &&
    reason === null
  );
}
