/** The waits of agents for their model provider. An agent can crash while it waits, so a wait counts only while its reports continue. */
import { type agents, type Principal, tasks } from '@whoosh/contracts';
import { type Instant, isoTime, truncateCodePoints } from '@whoosh/stdx';
import { hasNoAgents, type Task } from '../../domain/task.ts';

export interface Wait {
  /** A deployment or an assignment. */
  readonly seatId: string;
  readonly generation: number;
  readonly taskId: string;
  readonly attempt: number;
  /** The round of a team. It is 0 for all members of a council. */
  readonly round: number;
  readonly role: string;
  /** One line of plain text. */
  readonly reason: string;
  readonly since: Instant;
  readonly until: Instant | null;
  readonly reportedAt: Instant;
}

/** A token stays valid for an hour, so the seat decides. */
export function holdsSeat({ generation }: Pick<Principal, 'generation'>, seat: agents.AgentSeat): boolean {
  return !seat.has_ended && seat.generation === generation;
}

/** Whether agents of this council or team can still work on the task. */
export function isWorkedOn(task: Task, { owner_id: ownerId }: Pick<agents.AgentSeat, 'owner_id'>): boolean {
  if (hasNoAgents(task)) return false;
  // A task names only its first council, and the seats of a further one end with it.
  if (task.planRequest !== undefined && ownerId !== task.councilId) return true;
  if (task.status === 'completed') return false;
  // An agent can report before the monitor has received the event of its council or team. Then its next report counts.
  return ownerId === task.councilId || ownerId === task.assignedTeamId;
}

/** A report from the future expires too: the clock was set back. */
export function hasExpired({ reportedAt }: Wait, now: Instant): boolean {
  return Math.abs(now - reportedAt) >= tasks.WAIT_EXPIRES_AFTER_MS;
}

/** Line breaks, control characters and marks that reverse the direction of a text. */
const NOT_PRINTED = /[\s\p{Cc}\u202a-\u202e\u2066-\u2069]+/gu;

export function cleanReason(reason: string): string {
  const line = reason.toWellFormed().replaceAll(NOT_PRINTED, ' ').trim();
  return truncateCodePoints(line, tasks.WAIT_REASON_CHARACTERS_MAX) || 'The agent gave no reason.';
}

/** Null without a wait. Among waits with the same end, the oldest gives the reason, so that it does not change with each report. */
export function summarize(waits: readonly Wait[]): tasks.TaskWait | null {
  const [last] = waits.toSorted(
    (a, b) => (b.until ?? 0) - (a.until ?? 0) || a.since - b.since || a.role.localeCompare(b.role),
  );
  if (last === undefined) return null;
  return {
    reason: last.reason,
    since: isoTime(Math.min(...waits.map(({ since }) => since))),
    until: last.until === null ? null : isoTime(last.until),
    roles: [...new Set(waits.map(({ role }) => role))].toSorted(),
  };
}
