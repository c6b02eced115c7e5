/** The column `task_attempts.team_state`. Only the consumer of the teams' events writes it, while it holds the lock of the task. */
import { type teams } from '@whoosh/contracts';
import { type Connection, type DB } from '@whoosh/db';
import { canonicalJson } from '@whoosh/stdx';
import { type Transaction } from 'kysely';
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

/** Ignores an event that is older than the stored one. Returns whether the state has changed. */
export async function saveTeamState(trx: Transaction<DB>, team: teams.TeamView): Promise<boolean> {
  const { id, revision, task_id: taskId, attempt } = team;
  const before = await read(trx, { taskId, attempt });
  if (before?.id === id && before.revision >= revision) return false;
  const { isIdle, ...rest } = teamStateOf(team);
  const stored: Stored = { id, revision, state: { ...rest, isAtRest: isIdle } };
  await trx
    .updateTable('task_attempts')
    .where(ofAttempt({ taskId, attempt }))
    .set({ team_state: JSON.stringify(stored) })
    .execute();
  return before === undefined || canonicalJson(before.state) !== canonicalJson(stored.state);
}

export async function readTeamState(db: Connection, key: AttemptKey): Promise<TeamState | undefined> {
  return storedTeamState(await read(db, key));
}

async function read(db: Connection, key: AttemptKey): Promise<Stored | undefined> {
  const row = await db
    .selectFrom('task_attempts')
    .select('team_state')
    .where(ofAttempt(key))
    .executeTakeFirst();
  return (row?.team_state as Stored | null) ?? undefined;
}
