/** The table `task_rounds`. The monitor is its only writer. */
import { claimedWork, type tasks } from '@whoosh/contracts';
import { type Connection } from '@whoosh/db';
import { type Instant } from '@whoosh/stdx';
import { type NotNull, sql } from 'kysely';
import { ofAttempt } from '../../base/row-keys.ts';
import { type EndedRound, type RoundKind, ROUNDS_MAX } from './domain/estimate.ts';
import { type OpenRound } from './domain/overlaps.ts';

export interface NewRound {
  readonly taskId: string;
  readonly attempt: number;
  readonly round: number;
  readonly repositoryId: string;
  readonly kind: RoundKind;
  readonly agentId: string;
}

export interface RoundStart {
  readonly beganAt: Instant;
  readonly estimateSeconds: number | null;
}

/** Undefined before this agent has begun the round. */
export async function find(
  db: Connection,
  { taskId, attempt, round, agentId }: NewRound,
): Promise<RoundStart | undefined> {
  const row = await db
    .selectFrom('task_rounds')
    .select(['began_at', 'estimate_seconds'])
    .where(ofAttempt({ taskId, attempt }))
    .where('round', '=', round)
    .where('agent_id', '=', agentId)
    .executeTakeFirst();
  return row && { beganAt: row.began_at.getTime(), estimateSeconds: row.estimate_seconds };
}

/** The rounds of an attempt that an agent has begun, by their numbers. */
export async function starts(
  db: Connection,
  key: Pick<NewRound, 'taskId' | 'attempt'>,
): Promise<Map<number, { readonly kind: string; readonly beganAt: Instant }>> {
  const rows = await db
    .selectFrom('task_rounds')
    .select(['round', 'kind', 'began_at'])
    .where(ofAttempt(key))
    .execute();
  return new Map(rows.map(({ round, kind, began_at: at }) => [round, { kind, beganAt: at.getTime() }]));
}

/** An agent that takes a round over from another one keeps its start and its estimate. */
export async function begin(db: Connection, round: NewRound, start: RoundStart): Promise<RoundStart> {
  const row = await db
    .insertInto('task_rounds')
    .values({
      task_id: round.taskId,
      attempt: round.attempt,
      round: round.round,
      repository_id: round.repositoryId,
      kind: round.kind,
      agent_id: round.agentId,
      began_at: new Date(start.beganAt),
      estimate_seconds: start.estimateSeconds,
    })
    .onConflict((conflict) =>
      conflict.columns(['task_id', 'attempt', 'round']).doUpdateSet({ agent_id: round.agentId }),
    )
    .returning(['began_at', 'estimate_seconds'])
    .executeTakeFirstOrThrow();
  return { beganAt: row.began_at.getTime(), estimateSeconds: row.estimate_seconds };
}

/** The newest rounds of other tasks with the same kind. A failure or a question says nothing about how long the work takes. */
export async function ended(db: Connection, { repositoryId, kind, taskId }: NewRound): Promise<EndedRound[]> {
  const rows = await db
    .selectFrom('task_rounds as begun')
    .innerJoin('task_results as result', (join) =>
      join
        .onRef('result.task_id', '=', 'begun.task_id')
        .onRef('result.attempt', '=', 'begun.attempt')
        .onRef('result.round', '=', 'begun.round'),
    )
    .select(['begun.task_id', 'begun.began_at', 'result.submitted_at'])
    .where('begun.repository_id', '=', repositoryId)
    .where('begun.kind', '=', kind)
    .where('begun.task_id', '<>', taskId)
    .where('result.outcome', 'not in', ['failed', 'question'])
    .orderBy('begun.began_at', 'desc')
    .limit(ROUNDS_MAX)
    .execute();
  return rows.map((row) => ({
    taskId: row.task_id,
    ms: row.submitted_at.getTime() - row.began_at.getTime(),
  }));
}

/** The open rounds of executors in the repository of this task, newest first. */
export async function openBeside(db: Connection, taskId: string): Promise<OpenRound[]> {
  const rows = await db
    .selectFrom('tasks as own')
    .innerJoin('tasks as task', 'task.repository_id', 'own.repository_id')
    .innerJoin('task_attempts as work', (join) =>
      join.onRef('work.task_id', '=', 'task.id').onRef('work.attempt', '=', 'task.attempt'),
    )
    .innerJoin('task_rounds as begun', (join) =>
      join.onRef('begun.task_id', '=', 'task.id').onRef('begun.attempt', '=', 'task.attempt'),
    )
    .select(['task.id', 'task.number', 'work.title', 'work.request', 'begun.agent_id', 'begun.began_at'])
    .where('own.id', '=', taskId)
    // The condition of the index `idx_tasks_not_ended_of_repository`.
    .where(sql<boolean>`task.status not in ('completed', 'cancelled')`)
    .where('task.number', 'is not', null)
    .where('begun.kind', '=', 'change')
    .where((where) =>
      where.not(
        where.exists(
          where
            .selectFrom('task_results as result')
            .select('result.id')
            .whereRef('result.task_id', '=', 'begun.task_id')
            .whereRef('result.attempt', '=', 'begun.attempt')
            .whereRef('result.round', '>=', 'begun.round'),
        ),
      ),
    )
    .orderBy('begun.began_at', 'desc')
    .limit(claimedWork.COMPARED_AGENTS_MAX)
    .$narrowType<{ number: NotNull }>()
    .execute();
  return rows.map((row) => ({
    taskId: row.id,
    agentId: row.agent_id,
    number: row.number,
    title: row.title,
    request: (row.request as tasks.TaskRequest | null) ?? undefined,
    beganAt: row.began_at.getTime(),
  }));
}

export async function claimKey(db: Connection, repositoryId: string): Promise<string> {
  const query = db.selectFrom('repositories').select('claim_key').where('id', '=', repositoryId);
  return (await query.executeTakeFirstOrThrow()).claim_key;
}
