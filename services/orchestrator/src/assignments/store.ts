import { type Page } from '@whoosh/contracts';
import { type PageOptions, readPage } from '@whoosh/outbox/entities';
import { type Assignments, type Database, type HasWork } from '@whoosh/db';
import { type Insertable, type Kysely, type Selectable, sql, type Transaction } from 'kysely';
import { type AssignedSeat, type Assignment } from './domain/assignment.ts';
import { toDate, toInstant } from '../time/convert.ts';

export interface AssignmentFilter extends PageOptions {
  readonly status?: Assignment['status'] | undefined;
  readonly taskId?: string | undefined;
  readonly agentId?: string | undefined;
}

/** The table `assignments`. */
export class AssignmentStore {
  readonly #db: Kysely<Database>;

  constructor(db: Kysely<Database>) {
    this.#db = db;
  }

  async find(id: string): Promise<Assignment | undefined> {
    const row = await this.#db.selectFrom('assignments').selectAll().where('id', '=', id).executeTakeFirst();
    return row && toAssignment(row);
  }

  /** Locks the row until the transaction ends. */
  async lock(trx: Transaction<Database>, id: string): Promise<Assignment | undefined> {
    const query = trx.selectFrom('assignments').selectAll().where('id', '=', id).forUpdate();
    const row = await query.executeTakeFirst();
    return row && toAssignment(row);
  }

  /**
   * All with a lease, and the first that wait, oldest first.
   *
   * @param waitingMax for each combination of role and capabilities. So tasks that no agent can take do not delay others.
   */
  async open(waitingMax: number): Promise<Assignment[]> {
    // Literals: with parameters, PostgreSQL may not use the index for these rows.
    const isOpen = sql<boolean>`status in ('waiting', 'offered', 'accepted')`;
    const place = sql<number>`row_number() over (partition by status = 'waiting', role, capabilities order by id)`;
    const query = this.#db
      .selectFrom((from) =>
        from.selectFrom('assignments').selectAll().select(place.as('place')).where(isOpen).as('open'),
      )
      .selectAll()
      .where((where) => where.or([where('status', '!=', 'waiting'), where('place', '<=', waitingMax)]))
      .orderBy('id');
    return (await query.execute()).map(toAssignment);
  }

  /** Those that wait for an agent or have one. */
  async openOf(
    owner: { readonly taskId: string } | { readonly teamId: string },
    db: Kysely<Database> = this.#db,
  ): Promise<Assignment[]> {
    const query = db
      .selectFrom('assignments')
      .selectAll()
      .where('status', 'in', ['waiting', 'offered', 'accepted']);
    const rows =
      'taskId' in owner
        ? query.where('task_id', '=', owner.taskId)
        : query.where('team_id', '=', owner.teamId);
    return (await rows.execute()).map(toAssignment);
  }

  /** Whether the team has got an assignment for this round, even if it has ended. */
  async hasSeat({ teamId, round }: Pick<AssignedSeat, 'teamId' | 'round'>): Promise<boolean> {
    const query = this.#db.selectFrom('assignments').select('id').where('team_id', '=', teamId);
    return (await query.where('round', '=', round).executeTakeFirst()) !== undefined;
  }

  /** Returns false when the seat has an assignment. */
  async insert(trx: Transaction<Database>, assignment: Assignment): Promise<boolean> {
    const { numInsertedOrUpdatedRows } = await trx
      .insertInto('assignments')
      .values(toRow(assignment))
      .onConflict((conflict) =>
        conflict.columns(['team_id', 'round']).where('team_id', 'is not', null).doNothing(),
      )
      .executeTakeFirst();
    return numInsertedOrUpdatedRows === 1n;
  }

  async update(trx: Transaction<Database>, assignment: Assignment): Promise<void> {
    await trx.updateTable('assignments').set(toRow(assignment)).where('id', '=', assignment.id).execute();
  }

  async list({ status, taskId, agentId, ...options }: AssignmentFilter): Promise<Page<Assignment>> {
    let query = this.#db.selectFrom('assignments').selectAll();
    if (status !== undefined) query = query.where('status', '=', status);
    if (taskId !== undefined) query = query.where('task_id', '=', taskId);
    if (agentId !== undefined) query = query.where('agent_id', '=', agentId);
    const { items, nextCursor } = await readPage(query, options);
    return { items: items.map(toAssignment), nextCursor };
  }
}

function toAssignment(row: Selectable<Assignments>): Assignment {
  return {
    id: row.id,
    taskId: row.task_id,
    role: row.role,
    capabilities: row.capabilities,
    requestedBy: row.requested_by,
    seat: seatFromRow(row),
    status: row.status as Assignment['status'],
    agentId: row.agent_id,
    epoch: row.epoch,
    acceptUntil: toInstant(row.accept_until),
    outcome: row.outcome as Assignment['outcome'],
    summary: row.summary,
    reason: row.reason,
    ...(row.queue_position !== null && { queuePosition: row.queue_position }),
    revision: row.revision,
    createdAt: toInstant(row.created_at),
    updatedAt: toInstant(row.updated_at),
  };
}

function seatFromRow(row: Selectable<Assignments>): AssignedSeat | undefined {
  const { team_id: teamId, attempt, team_role: role, round, candidates } = row;
  if (teamId === null || attempt === null || role === null || round === null) return undefined;
  return { teamId, attempt, role, round, candidates };
}

function toRow(assignment: Assignment): Insertable<Assignments> {
  const { seat } = assignment;
  return {
    id: assignment.id,
    task_id: assignment.taskId,
    role: assignment.role,
    capabilities: [...assignment.capabilities],
    requested_by: assignment.requestedBy,
    team_id: seat?.teamId ?? null,
    attempt: seat?.attempt ?? null,
    team_role: seat?.role ?? null,
    round: seat?.round ?? null,
    candidates: [...(seat?.candidates ?? [])],
    status: assignment.status,
    agent_id: assignment.agentId,
    epoch: assignment.epoch,
    accept_until: toDate(assignment.acceptUntil),
    outcome: assignment.outcome,
    summary: assignment.summary,
    reason: assignment.reason,
    queue_position: assignment.queuePosition ?? null,
    revision: assignment.revision,
    created_at: toDate(assignment.createdAt),
    updated_at: toDate(assignment.updatedAt),
  };
}

export const hasOpenAssignments: HasWork = () =>
  sql`exists (select from assignments where status in ('waiting', 'offered', 'accepted'))`;
