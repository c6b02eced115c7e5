/** Reads and writes teams with their seats and decisions. Only this service writes these tables. */
import { CallError, type Page, type teams } from '@whoosh/contracts';
import { type PageOptions, readPage } from '@whoosh/outbox/entities';
import { type Connection, type DB, readSnapshot, isInRepositories } from '@whoosh/db';
import { type Transaction } from 'kysely';
import { type Decision } from '../domain/match.ts';
import { type Team, type TeamStatus } from '../domain/team.ts';
import { assignmentRow, fromRows, json, roleRow, teamRow } from './rows.ts';

/** With `lock`, no other transaction can change the team until this one ends. */
export async function load(db: Connection, id: string, { lock = false } = {}): Promise<Team | undefined> {
  return (await loadAll(db, [id], { lock }))[0];
}

/** Reads a team for a view. Throws `not_found` when there is none. */
export async function read(db: Connection, id: string): Promise<Team> {
  const team = await readSnapshot(db, (trx) => load(trx, id));
  if (team === undefined) throw new CallError('not_found', `There is no team ${id}.`);
  return team;
}

/** The teams that exist, in the order of `ids`. */
export async function loadAll(
  db: Connection,
  ids: readonly string[],
  { lock = false } = {},
): Promise<Team[]> {
  if (ids.length === 0) return [];
  const rows = await db
    .selectFrom('teams')
    .selectAll()
    .where('id', 'in', ids)
    .$if(lock, (query) => query.forUpdate())
    .execute();
  const seats = await db
    .selectFrom('team_roles as seat')
    // Without the condition on the team, PostgreSQL can read all assignments.
    .leftJoin('team_assignments as assignment', (join) =>
      join.onRef('assignment.team_role_id', '=', 'seat.id').on('assignment.team_id', 'in', ids),
    )
    .selectAll('seat')
    .select(['agent_id', 'score', 'reasons', 'status', 'deployment_id', 'deployment_status', 'assigned_at'])
    .where('seat.team_id', 'in', ids)
    .execute();
  return ids.flatMap((id) => {
    const team = rows.find((row) => row.id === id);
    if (team === undefined) return [];
    return fromRows({ team, seats: seats.filter((seat) => seat.team_id === id) });
  });
}

/** Returns false when the task already has a team for this attempt. */
export async function insert(trx: Transaction<DB>, team: Team): Promise<boolean> {
  const inserted = await trx
    .insertInto('teams')
    .values(teamRow(team))
    .onConflict((conflict) => conflict.columns(['task_id', 'attempt']).doNothing())
    .returning('id')
    .executeTakeFirst();
  if (inserted === undefined) return false;
  await writeSeats(trx, team);
  return true;
}

export async function save(trx: Transaction<DB>, before: Team, now: Team): Promise<void> {
  const { id: _, ...row } = teamRow(now);
  await trx.updateTable('teams').set(row).where('id', '=', now.id).execute();
  const isRecomposed = now.members.some(({ id }, at) => before.members[at]?.id !== id);
  if (isRecomposed || now.members.length !== before.members.length) {
    await trx.deleteFrom('team_roles').where('team_id', '=', now.id).execute();
    await writeSeats(trx, now);
    return;
  }
  for (const [at, member] of now.members.entries()) {
    if (member === before.members[at] || member.agentId === null) continue;
    const { id, ...columns } = assignmentRow(now.id, member, member.agentId);
    await trx.updateTable('team_assignments').set(columns).where('id', '=', id).execute();
  }
}

async function writeSeats(trx: Transaction<DB>, { id, members }: Team): Promise<void> {
  if (members.length === 0) return;
  await trx
    .insertInto('team_roles')
    .values(members.map((member) => roleRow(id, member)))
    .execute();
  const assigned = members.flatMap((member) =>
    member.agentId === null ? [] : [assignmentRow(id, member, member.agentId)],
  );
  if (assigned.length > 0) await trx.insertInto('team_assignments').values(assigned).execute();
}

export async function saveDecision(trx: Transaction<DB>, decision: Decision): Promise<void> {
  const row = { decision: json(decision), decided_at: new Date(decision.decided_at) };
  await trx
    .insertInto('composition_decisions')
    .values({ team_id: decision.team_id, ...row })
    .onConflict((conflict) => conflict.column('team_id').doUpdateSet(row))
    .execute();
}

export async function decision(db: Connection, teamId: string): Promise<Decision | undefined> {
  const row = await db
    .selectFrom('composition_decisions')
    .select('decision')
    .where('team_id', '=', teamId)
    .executeTakeFirst();
  return row?.decision as unknown as Decision | undefined;
}

/** The ids of one page. */
export async function page(
  db: Connection,
  request: PageOptions & {
    status?: teams.TeamView['status'] | undefined;
    task_id?: string | undefined;
    repository_ids?: readonly string[] | undefined;
  },
): Promise<Page<{ id: string }>> {
  const { status, task_id: taskId } = request;
  const query = db
    .selectFrom('teams')
    .select('id')
    .where(isInRepositories('teams.repository_id', request.repository_ids))
    .$if(status !== undefined, (all) => all.where('status', '=', status ?? ''))
    .$if(taskId !== undefined, (all) => all.where('task_id', '=', taskId ?? ''));
  return await readPage(query, request);
}

export async function ofTask(
  db: Connection,
  taskId: string,
  attempt: number,
): Promise<{ id: string; status: TeamStatus } | undefined> {
  const row = await db
    .selectFrom('teams')
    .select(['id', 'status'])
    .where('task_id', '=', taskId)
    .where('attempt', '=', attempt)
    .executeTakeFirst();
  return row && { id: row.id, status: row.status as TeamStatus };
}

/** The teams of all attempts of a task. */
export async function allOfTask(
  db: Connection,
  taskId: string,
): Promise<{ id: string; attempt: number; status: TeamStatus }[]> {
  const query = db.selectFrom('teams').select(['id', 'attempt', 'status']).where('task_id', '=', taskId);
  return await query.orderBy('id').$narrowType<{ status: TeamStatus }>().execute();
}

/** Teams that wait for agents, oldest first, after the given one. */
export async function waiting(
  db: Connection,
  limit: number,
  after: string | undefined,
): Promise<{ id: string; task_id: string }[]> {
  return await db
    .selectFrom('teams')
    .select(['id', 'task_id'])
    .where('status', '=', 'waiting')
    .$if(after !== undefined, (query) => query.where('id', '>', after ?? ''))
    .orderBy('id')
    .limit(limit)
    .execute();
}
