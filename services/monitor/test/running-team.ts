import { randomUUID } from 'node:crypto';
import { type tasks, teams } from '@whoosh/contracts';
import { cloudEventOf, teamView } from '@whoosh/contracts/testing';
import { until } from '@whoosh/testkit';
import { type IntakeEnvironment } from './running-monitor.ts';

export interface PlayedTeam {
  readonly round: number;
  /** `in_review` when left out: no agent works. */
  readonly status?: teams.TeamView['status'];
  /** The role that works in the round. */
  readonly role?: 'executor' | 'reviewer';
  readonly hasReviewer?: boolean;
  /** Feedback up to this number starts no further round. */
  readonly feedback?: number;
  readonly review?: teams.TeamReview;
  readonly reason?: string;
  /** Who has caused the change, such as `user:ada`. */
  readonly by?: string;
}

const NEXT_REVISION = `
  insert into teams (id, task_id, attempt, name, strategy, status, confidence, classification, created_at, updated_at)
  values ($1, $2, $3, 't', 'minimal_viable', 'working', 1, '{}', now(), now())
  on conflict (task_id, attempt) do update set revision = teams.revision + 1
  returning id, revision`;
const IS_READ = `
  select 1 from task_attempts where task_id = $1 and attempt = $2 and (team_state->>'revision')::int >= $3`;

/** Does what the composer does: stores the team, and publishes its event. Returns when the monitor has read it. */
export async function playTeam(
  { sql, bus }: Pick<IntakeEnvironment, 'sql' | 'bus'>,
  { id: taskId, attempt }: Pick<tasks.TaskView, 'id' | 'attempt'>,
  played: PlayedTeam,
): Promise<void> {
  const { status = 'in_review', role = 'executor', hasReviewer = role === 'reviewer', feedback = 0 } = played;
  const { rows } = await sql.query<{ id: string; revision: number }>(NEXT_REVISION, [
    randomUUID(),
    taskId,
    attempt,
  ]);
  const { id, revision } = rows[0]!;
  const seat = { agent_id: 'profile:claude', score: 1, reasons: [], deployment_id: null };
  const roles = hasReviewer ? (['executor', 'reviewer'] as const) : (['executor'] as const);
  const team = teamView({
    id,
    task_id: taskId,
    attempt,
    revision,
    status,
    members: roles.map((each) => ({ ...seat, role: each, deployment_status: null })),
    round: { number: played.round, role, reason: 'test', feedback },
    reason: played.reason ?? null,
    ...(played.review && { review: played.review }),
  });
  const data = { ...team, change: { from: 'working', to: status, reason: 'test', by: played.by ?? 'test' } };
  const event = cloudEventOf(teams.teamChanged, { id: randomUUID(), subject: id, data });
  await bus.publishToStream(teams.teamChanged.subject.at({ id }), event, { id: event.id });
  await until(async () => (await sql.query(IS_READ, [taskId, attempt, revision])).rowCount === 1, {
    describe: 'the event of the team is read',
  });
}
