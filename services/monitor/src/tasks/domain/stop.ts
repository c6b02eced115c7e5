/** When a person can stop the work of a task, and how its reason names that person. */
import { tasks } from '@whoosh/contracts';
import { stoppedBy } from '@whoosh/contracts/sentences';
import { workRules } from '@whoosh/contracts/work-kinds';
import { isFinal, type Task } from './task.ts';

const REASON_CHARACTERS_MAX = 500;

/** Undefined when there is a council or a team that has not ended. */
export function whyNoStop({ status, kind, team, councilId, assignedTeamId, plan }: Task): string | undefined {
  if (plan?.state === 'merged') return 'Its plan is merged. To stop the project, close its issue in Gitea.';
  const hasFailed = status === 'waiting' && (workRules({ kind }).needsCouncil || team?.feedback === null);
  if (isFinal(status) || hasFailed) return 'No agent works on it any more.';
  return councilId === null && assignedTeamId === null ? 'Its work has not started.' : undefined;
}

/** The event of a team names the person itself. The comment of a council shows only the reason. */
export function namedReason(reason: string, person: string, owner: 'team' | 'council'): string {
  const stopped = stoppedBy(person);
  if (reason === tasks.STOP_REASON_DEFAULT) return stopped;
  return owner === 'team'
    ? reason
    : Array.from(`${stopped}: ${reason}`).slice(0, REASON_CHARACTERS_MAX).join('');
}

/** What the person has given as the reason. Undefined without one. */
export function stopReason(reason: string, person: string): string | undefined {
  const stopped = stoppedBy(person);
  return (reason.startsWith(stopped) ? reason.slice(stopped.length + ': '.length) : reason) || undefined;
}
