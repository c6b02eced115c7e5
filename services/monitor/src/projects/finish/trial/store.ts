/** The column `briefs.trial`, and what the tasks of trials have reported. */
import { type acceptance } from '@whoosh/contracts';
import { type project } from '@whoosh/contracts';
import { type Connection } from '@whoosh/db';
import { sql } from 'kysely';
import { isFinal } from '../../../tasks/domain/task.ts';
import { type BriefKey, selectBrief, updateBrief } from '../../store.ts';
import { type Trial, type TrialAttempt } from './domain/trial.ts';

export async function findTrial(db: Connection, key: BriefKey): Promise<Trial | null> {
  const row = await selectBrief(db, key).select('trial').executeTakeFirst();
  // Only `saveTrial` writes this column.
  return (row?.trial ?? null) as Trial | null;
}

export async function saveTrial(db: Connection, key: BriefKey, trial: Trial): Promise<void> {
  await updateBrief(db, key)
    .set({ trial: JSON.stringify(trial) })
    .execute();
}

/** Undefined for an issue that is no step. */
export async function findStepKind(
  db: Connection,
  repositoryId: string,
  issue: number,
): Promise<project.StepKind | undefined> {
  const row = await db
    .selectFrom('kickoff_steps as step')
    .innerJoin('kickoffs as kickoff', 'kickoff.council_id', 'step.council_id')
    .innerJoin('tasks as brief', 'brief.id', 'kickoff.task_id')
    .select('step.kind')
    .where('step.issue', '=', issue)
    .where('brief.repository_id', '=', repositoryId)
    .executeTakeFirst();
  return row?.kind as project.StepKind | undefined;
}

/** The newest trial of each task. An attempt that a mention has started answers a question, and is none. */
export async function listAttempts(db: Connection, taskIds: readonly string[]): Promise<TrialAttempt[]> {
  if (taskIds.length === 0) return [];
  const rows = await db
    .selectFrom('task_attempts as work')
    .innerJoin('tasks as task', 'task.id', 'work.task_id')
    .leftJoin('task_results as result', (join) =>
      join.onRef('result.task_id', '=', 'work.task_id').onRef('result.attempt', '=', 'work.attempt'),
    )
    .distinctOn('work.task_id')
    .select(['work.task_id', 'work.attempt', 'work.created_at', 'task.attempt as present', 'task.status'])
    .select('result.trial')
    .where('work.task_id', 'in', taskIds)
    .where(sql`work.request ->> 'gesture'`, '=', 'label')
    .orderBy('work.task_id')
    .orderBy('work.attempt', 'desc')
    .orderBy('result.round', 'desc')
    .orderBy('result.id', 'desc')
    .execute();
  return rows.map((row) => ({
    taskId: row.task_id,
    attempt: row.attempt,
    beganAt: row.created_at.getTime(),
    isRunning: row.attempt === row.present && !isFinal(row.status),
    // Only `workStore.addResult` writes this column.
    report: row.trial as acceptance.TrialReport | null,
  }));
}
