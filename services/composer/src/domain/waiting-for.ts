import { type Team } from './team.ts';

/** What must happen before the team goes on, as a short text for people. Null when it has ended. */
export function waitingFor({ status, missing, round, reason }: Team): string | null {
  const role = round?.role ?? 'executor';
  if (round?.queued)
    return `a free slot for the ${role} (queued, position ${round.queued.position}): ${round.queued.reason}`;
  switch (status) {
    case 'waiting':
      return `a suitable agent for ${missing.map(({ role: seat, reason: why }) => `${seat}: ${why}`).join('; ')}`;
    case 'composing':
    case 'composed':
      return `the start of the agent for ${role}${reason === null ? '' : `: ${reason}`}`;
    case 'deployed':
      return 'the first StatusClaim of an agent that works';
    case 'working':
      return `the result of the ${role} in round ${round?.number ?? 1}${reason === null ? '' : `: ${reason}`}`;
    case 'in_review':
      return 'a person who reviews the pull request or answers on the issue';
    case 'completed':
    case 'failed':
    case 'cancelled':
      return null;
  }
}
