/** The column `task_attempts.team_state`. Only the consumer of the teams' events writes it, while it holds the lock of the task. */
import { type teams } from '@whoosh/contracts';
import { type Connection, type DB } from '@whoosh/db';
import { sql, type Transaction } from 'kysely';
import { ofAttempt } from '../base/row-keys.ts';
import { type TeamState, teamStateOf } from './domain/team-state.ts';
import { type AttemptKey } from './domain/work.ts';

interface Stored {
  readonly id: string;
  readonly revision: number;
  readonly state: Omit<TeamState, 'isIdle'> & { readonly isAtRest: boolean };
}

/** Reads the column. Releases have stored `isIdle` under another name. */
export function storedTeamState(column: unknown): TeamState | undefined {
  if (column == null) return undefined;
  const { isAtRest: isIdle, ...rest } = (column as Stored).state;
  return { ...rest, isIdle };
}

/** Returns false for an event that is not newer than the stored one. */
export async function saveTeamState(trx: Transaction<DB>, team: teams.TeamView): Promise<boolean> {
  const { id, revision, task_id: taskId, attempt } = team;
  const { isIdle, ...rest } = teamStateOf(team);
  const stored: Stored = { id, revision, state: { ...rest, isAtRest: isIdle } };
  const { numUpdatedRows } = await trx
    .updateTable('task_attempts')
    .where(ofAttempt({ taskId, attempt }))
    .where(
      sql<boolean>`(team_state->>'id' = ${id} and (team_state->>'revision')::int >= ${revision}) is not true`,
    )
    .set({ team_state: JSON.stringify(stored) })
    .executeTakeFirstOrThrow();
  return numUpdatedRows > 0n;
}

export async function readTeamState(db: Connection, key: AttemptKey): Promise<TeamState | undefined> {
  const row = await db
    .selectFrom('task_attempts')
    .select('team_state')
    .where(ofAttempt(key))
    .executeTakeFirst();
  return storedTeamState(row?.team_state);
}
