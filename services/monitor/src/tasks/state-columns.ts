/** The columns of `tasks` that follow from `stateReason`. Searches and sums read them. */
import { type tasks } from '@whoosh/contracts';
import { type Connection } from '@whoosh/db';
import { sql } from 'kysely';
import { isBlocked } from './domain/blockers.ts';
import { stateReason, taskState } from './domain/task-state.ts';
import { type Task } from './domain/task.ts';

/** The condition of the index `idx_tasks_outdated_state`: a monitor of an earlier release has written the row. */
export const HAS_OUTDATED_STATE = sql<boolean>`tasks.state_revision is distinct from tasks.revision`;

interface StateColumns {
  readonly state: tasks.TaskState;
  readonly state_reason: tasks.StateReason;
  readonly is_blocked: boolean;
  readonly state_revision: number;
}

export function stateColumns(task: Task): StateColumns {
  return {
    state: taskState(task),
    state_reason: stateReason(task),
    is_blocked: isBlocked(task),
    state_revision: task.revision,
  };
}

/** For a locked task whose state has changed without a new revision. */
export async function saveState(db: Connection, task: Task): Promise<void> {
  await db.updateTable('tasks').set(stateColumns(task)).where('id', '=', task.id).execute();
}

/** Leaves a row that has changed since it was read, or that is locked. Returns how many it has changed. */
export async function saveOutdatedStates(db: Connection, read: readonly Task[]): Promise<number> {
  const rows = JSON.stringify(read.map((task) => ({ id: task.id, ...stateColumns(task) })));
  const { numAffectedRows } = await sql`
    with given as (
      select given.* from jsonb_populate_recordset(null::tasks, ${rows}::jsonb) as given join tasks using (id)
      where tasks.revision = given.state_revision and ${HAS_OUTDATED_STATE} for no key update of tasks skip locked
    )
    update tasks set state = given.state, state_reason = given.state_reason, is_blocked = given.is_blocked, state_revision = given.state_revision
    from given where tasks.id = given.id`.execute(db);
  return Number(numAffectedRows);
}
