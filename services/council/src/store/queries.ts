/** Finds councils, seats and artifacts. Changes nothing. */
import { type Page } from '@whoosh/contracts';
import { type PageOptions, readPage } from '@whoosh/outbox/entities';
import { type Connection, type DB, isInRepositories } from '@whoosh/db';
import { type Instant } from '@whoosh/stdx';
import { type Selectable, sql } from 'kysely';
import { type ArtifactKind, type CouncilStatus } from '../domain/council.ts';
import { attemptColumn } from './rows.ts';

/** The ids of one page. */
export async function page(
  db: Connection,
  request: PageOptions & {
    status?: CouncilStatus | undefined;
    task_id?: string | undefined;
    repository_ids?: readonly string[] | undefined;
  },
): Promise<Page<{ id: string }>> {
  const { status, task_id: taskId } = request;
  const query = db
    .selectFrom('councils')
    .select('id')
    .where(isInRepositories('councils.repository_id', request.repository_ids))
    .$if(status !== undefined, (all) => all.where('status', '=', status ?? ''))
    .$if(taskId !== undefined, (all) => all.where('task_id', '=', taskId ?? ''));
  return await readPage(query, request);
}

export async function hasCouncil(
  db: Connection,
  taskId: string,
  attempt: number,
  planNumber: number,
): Promise<boolean> {
  const row = await db
    .selectFrom('councils')
    .select('id')
    .where('task_id', '=', taskId)
    .where('attempt', '=', attemptColumn({ attempt, planNumber }))
    .executeTakeFirst();
  return row !== undefined;
}

/** Ids of the task's councils that have not ended, of all attempts. */
export async function runningOfTask(db: Connection, taskId: string): Promise<string[]> {
  const rows = await db
    .selectFrom('councils')
    .select('id')
    .where('task_id', '=', taskId)
    .where('status', 'in', ['forming', 'active'])
    .orderBy('id')
    .execute();
  return rows.map(({ id }) => id);
}

/** Ids of the councils in which the agent holds a seat now. */
export async function heldBy(db: Connection, agentId: string): Promise<string[]> {
  const rows = await db
    .selectFrom('council_agents')
    .innerJoin('councils', 'councils.id', 'council_agents.council_id')
    .select('councils.id')
    .where('council_agents.agent_id', '=', agentId)
    .where('council_agents.status', '=', 'claimed')
    .where('councils.status', 'in', ['forming', 'active'])
    .execute();
  return rows.map(({ id }) => id);
}

/** Forming councils whose deadline for seats comes before `at`. */
export async function formingUntil(
  db: Connection,
  at: Instant,
  after: string | undefined,
  limit: number,
): Promise<string[]> {
  const rows = await db
    .selectFrom('councils')
    .select('id')
    .where('status', '=', 'forming')
    .where('seat_deadline_at', '<=', new Date(at))
    .$if(after !== undefined, (query) => query.where('id', '>', after ?? ''))
    .orderBy('id')
    .limit(limit)
    .execute();
  return rows.map(({ id }) => id);
}

/** Councils with a reservation or a deadline that has passed at this time. */
export async function due(db: Connection, at: Instant, limit: number): Promise<string[]> {
  const now = new Date(at);
  const rows = await db
    .selectFrom('councils')
    .innerJoin('council_agents', 'council_agents.council_id', 'councils.id')
    .select('councils.id')
    .distinct()
    .where('councils.status', 'in', ['forming', 'active'])
    .where('council_agents.status', '=', 'open')
    .where((where) =>
      where.or([
        where('council_agents.reserved_until', '<=', now),
        where.and([
          where('councils.seat_deadline_at', '<=', now),
          where.or([where('councils.status', '=', 'forming'), where('council_agents.required', '=', false)]),
        ]),
      ]),
    )
    .orderBy('councils.id')
    .limit(limit)
    .execute();
  return rows.map(({ id }) => id);
}

export async function active(db: Connection, after: string | undefined, limit: number): Promise<string[]> {
  const rows = await db
    .selectFrom('councils')
    .select('id')
    .where('status', '=', 'active')
    .$if(after !== undefined, (query) => query.where('id', '>', after ?? ''))
    .orderBy('id')
    .limit(limit)
    .execute();
  return rows.map(({ id }) => id);
}

/** Seats that any qualified agent may claim now. */
export async function offered(db: Connection, limit: number) {
  return await db
    .selectFrom('council_agents')
    .innerJoin('councils', 'councils.id', 'council_agents.council_id')
    .select([
      'councils.id as council_id',
      'councils.task_id',
      'councils.project_name',
      'councils.seat_deadline_at',
      'council_agents.role',
    ])
    .where('councils.status', 'in', ['forming', 'active'])
    .where('council_agents.status', '=', 'open')
    .where('council_agents.reserved_until', 'is', null)
    .orderBy('councils.id')
    .orderBy('council_agents.position')
    .limit(limit)
    .execute();
}

/** The number of forming and active councils. */
export async function countRunning(db: Connection): Promise<{ status: string; count: number }[]> {
  return await db
    .selectFrom('councils')
    .select(['status', sql<number>`count(*)::int`.as('count')])
    .where('status', 'in', ['forming', 'active'])
    .groupBy('status')
    .execute();
}

export async function artifactIds(
  db: Connection,
  councilId: string,
  request: PageOptions & { kind?: ArtifactKind | undefined },
): Promise<Page<{ id: string }>> {
  const { kind } = request;
  const query = db
    .selectFrom('council_artifacts')
    .select('id')
    .where('council_id', '=', councilId)
    .$if(kind !== undefined, (all) => all.where('kind', '=', kind ?? ''));
  return await readPage(query, request);
}

export async function content(db: Connection, artifactId: string): Promise<string | undefined> {
  const row: Pick<Selectable<DB['council_artifacts']>, 'content'> | undefined = await db
    .selectFrom('council_artifacts')
    .select('content')
    .where('id', '=', artifactId)
    .executeTakeFirst();
  return row?.content;
}

export type OfferedSeat = Awaited<ReturnType<typeof offered>>[number];
