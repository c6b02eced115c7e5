import { type Page } from '@whoosh/contracts';
import { type PageOptions, readPage } from '@whoosh/outbox/entities';
import { type DB, isInRepositories } from '@whoosh/db';
import { type Instant } from '@whoosh/stdx';
import { type Kysely, type Selectable, sql } from 'kysely';
import { type ArtifactKind, type CouncilStatus } from '../domain/council.ts';
import { attemptColumn } from './rows.ts';

/** Finds councils, seats and artifacts. Changes nothing. */
export class CouncilQueries {
  readonly #db: Kysely<DB>;

  constructor(db: Kysely<DB>) {
    this.#db = db;
  }

  /** The ids of one page. */
  async page(
    request: PageOptions & {
      status?: CouncilStatus | undefined;
      task_id?: string | undefined;
      repository_ids?: readonly string[] | undefined;
    },
  ): Promise<Page<{ id: string }>> {
    const { status, task_id: taskId } = request;
    const query = this.#db
      .selectFrom('councils')
      .select('id')
      .where(isInRepositories('councils.repository_id', request.repository_ids))
      .$if(status !== undefined, (all) => all.where('status', '=', status ?? ''))
      .$if(taskId !== undefined, (all) => all.where('task_id', '=', taskId ?? ''));
    return await readPage(query, request);
  }

  async hasCouncil(taskId: string, attempt: number, planNumber: number): Promise<boolean> {
    const row = await this.#db
      .selectFrom('councils')
      .select('id')
      .where('task_id', '=', taskId)
      .where('attempt', '=', attemptColumn({ attempt, planNumber }))
      .executeTakeFirst();
    return row !== undefined;
  }

  /** Ids of the task's councils that have not ended, of all attempts. */
  async runningOfTask(taskId: string): Promise<string[]> {
    const rows = await this.#db
      .selectFrom('councils')
      .select('id')
      .where('task_id', '=', taskId)
      .where('status', 'in', ['forming', 'active'])
      .orderBy('id')
      .execute();
    return rows.map(({ id }) => id);
  }

  /** Ids of the councils in which the agent holds a seat now. */
  async heldBy(agentId: string): Promise<string[]> {
    const rows = await this.#db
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
  async formingUntil(at: Instant, after: string | undefined, limit: number): Promise<string[]> {
    const rows = await this.#db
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
  async due(at: Instant, limit: number): Promise<string[]> {
    const now = new Date(at);
    const rows = await this.#db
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
            where.or([
              where('councils.status', '=', 'forming'),
              where('council_agents.required', '=', false),
            ]),
          ]),
        ]),
      )
      .orderBy('councils.id')
      .limit(limit)
      .execute();
    return rows.map(({ id }) => id);
  }

  async active(after: string | undefined, limit: number): Promise<string[]> {
    const rows = await this.#db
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
  async offered(limit: number) {
    return await this.#db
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
  async countRunning(): Promise<{ status: string; count: number }[]> {
    return await this.#db
      .selectFrom('councils')
      .select(['status', sql<number>`count(*)::int`.as('count')])
      .where('status', 'in', ['forming', 'active'])
      .groupBy('status')
      .execute();
  }

  async artifactIds(
    councilId: string,
    request: PageOptions & { kind?: ArtifactKind | undefined },
  ): Promise<Page<{ id: string }>> {
    const { kind } = request;
    const query = this.#db
      .selectFrom('council_artifacts')
      .select('id')
      .where('council_id', '=', councilId)
      .$if(kind !== undefined, (all) => all.where('kind', '=', kind ?? ''));
    return await readPage(query, request);
  }

  async content(artifactId: string): Promise<string | undefined> {
    const row: Pick<Selectable<DB['council_artifacts']>, 'content'> | undefined = await this.#db
      .selectFrom('council_artifacts')
      .select('content')
      .where('id', '=', artifactId)
      .executeTakeFirst();
    return row?.content;
  }
}

export type OfferedSeat = Awaited<ReturnType<CouncilQueries['offered']>>[number];
