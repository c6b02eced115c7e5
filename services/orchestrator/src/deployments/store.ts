import { type Page } from '@whoosh/contracts';
import { type PageOptions, readPage } from '@whoosh/outbox/entities';
import { type Database, type Deployments, type HasWork } from '@whoosh/db';
import { type Instant } from '@whoosh/stdx';
import { type Insertable, type Kysely, type Selectable, sql, type Transaction } from 'kysely';
import { type Agent } from '../agents/domain/agent.ts';
import { type Deployment } from './domain/deployment.ts';
import { CLOCK_DIFFERENCE_MS_MAX } from '../time/domain/limits.ts';
import { toDate, toInstant } from '../time/convert.ts';
import { isDeploymentInRepositories } from '../repositories/in-repositories.ts';
import { type PoolAgent } from './domain/pool-agent.ts';

export interface DeploymentFilter extends PageOptions {
  readonly taskId?: string | undefined;
  readonly ownerId?: string | undefined;
  readonly repositoryIds?: readonly string[] | undefined;
  readonly status?: Deployment['status'] | undefined;
}

type Owner = Pick<Deployment, 'ownerKind' | 'ownerId'>;

/** The table `deployments`: the agents that should run, and the state of each. */
export class DeploymentStore {
  readonly #db: Kysely<Database>;

  constructor(db: Kysely<Database>) {
    this.#db = db;
  }

  async find(id: string): Promise<Deployment | undefined> {
    return one(await this.#db.selectFrom('deployments').selectAll().where('id', '=', id).executeTakeFirst());
  }

  /** Locks the row until the transaction ends. */
  async lock(trx: Transaction<Database>, id: string): Promise<Deployment | undefined> {
    return one(
      await trx.selectFrom('deployments').selectAll().where('id', '=', id).forUpdate().executeTakeFirst(),
    );
  }

  /** The deployment of the agent with this id. Nobody can change it until the transaction ends. */
  async lockOfAgent(trx: Transaction<Database>, agentId: string): Promise<Deployment | undefined> {
    const query = trx.selectFrom('deployments').selectAll().where('agent_id', '=', agentId).forShare();
    return one(await query.executeTakeFirst());
  }

  async seatsOf(
    { ownerKind, ownerId }: Owner,
    db: Kysely<Database> = this.#db,
  ): Promise<Pick<Deployment, 'id' | 'role' | 'slot'>[]> {
    return await db
      .selectFrom('deployments')
      .select(['id', 'role', 'slot'])
      .where('owner_kind', '=', ownerKind)
      .where('owner_id', '=', ownerId)
      .execute();
  }

  /** Deployments that may still have an agent. */
  async unfinished(): Promise<Deployment[]> {
    // A literal: with a parameter, PostgreSQL may not use the index for these rows.
    const query = this.#db.selectFrom('deployments').selectAll().where('status', '<>', sql.lit('removed'));
    return (await query.orderBy('id').execute()).map(toDeployment);
  }

  /** The deployments of one wave of a scaling operation. */
  async ofWave(operationId: string, wave: number, db: Kysely<Database> = this.#db): Promise<Deployment[]> {
    const query = db.selectFrom('deployments').selectAll().where('owner_kind', '=', 'pool');
    const rows = query.where('owner_id', '=', operationId).where('wave', '=', wave).orderBy('slot');
    return (await rows.execute()).map(toDeployment);
  }

  /** The agents of pools that should run. */
  async poolAgents(): Promise<PoolAgent[]> {
    return (await selectPoolAgents(this.#db).execute()).map(toPoolAgent);
  }

  /** The same of one role. No other transaction can change them until this one ends. */
  async lockPoolAgents(trx: Transaction<Database>, role: string): Promise<PoolAgent[]> {
    const query = selectPoolAgents(trx).where('deployments.role', '=', role).forUpdate('deployments');
    return (await query.execute()).map(toPoolAgent);
  }

  /** Deployments whose agent runs and has sent no StatusClaim yet. */
  async awaitingClaim(): Promise<Deployment[]> {
    const rows = await this.#db
      .selectFrom('deployments')
      .selectAll()
      .where('status', '=', 'running')
      .execute();
    return rows.map(toDeployment);
  }

  /**
   * After the clock was set back, a deployment would wait until the clock has caught up. So its times move back too, and it keeps as much
   * time until its deadline as it had.
   */
  async correctFuture(now: Instant): Promise<void> {
    const at = new Date(now);
    await this.#db
      .updateTable('deployments')
      .set({
        healthy_deadline_at: sql<Date | null>`healthy_deadline_at - (updated_at - ${at}::timestamptz)`,
        retry_at: sql<Date | null>`retry_at - (updated_at - ${at}::timestamptz)`,
        updated_at: at,
      })
      .where('status', '<>', sql.lit('removed'))
      .where('updated_at', '>', new Date(now + CLOCK_DIFFERENCE_MS_MAX))
      .execute();
  }

  /** Returns false when the seat has a deployment. */
  async insert(trx: Transaction<Database>, deployment: Deployment): Promise<boolean> {
    const { numInsertedOrUpdatedRows } = await trx
      .insertInto('deployments')
      .values(toRow(deployment))
      // Two inserts of one seat also have the same agent id. If only the seat's key were named, the later one could fail on the other key.
      .onConflict((conflict) => conflict.doNothing())
      .executeTakeFirst();
    if (numInsertedOrUpdatedRows === 1n) return true;
    const seats = await this.seatsOf(deployment, trx);
    if (seats.some(({ role, slot }) => role === deployment.role && slot === deployment.slot)) return false;
    throw new Error(`another seat has the agent id ${deployment.agentId}`);
  }

  async update(trx: Transaction<Database>, deployment: Deployment): Promise<void> {
    await trx.updateTable('deployments').set(toRow(deployment)).where('id', '=', deployment.id).execute();
  }

  async list({
    ownerId,
    taskId,
    status,
    repositoryIds,
    ...options
  }: DeploymentFilter): Promise<Page<Deployment>> {
    let query = this.#db
      .selectFrom('deployments')
      .selectAll()
      .where(isDeploymentInRepositories(repositoryIds));
    if (ownerId !== undefined) query = query.where('owner_id', '=', ownerId);
    if (taskId !== undefined) query = query.where('task_id', '=', taskId);
    if (status !== undefined) query = query.where('status', '=', status);
    const { items, nextCursor } = await readPage(query, options);
    return { items: items.map(toDeployment), nextCursor };
  }
}

function selectPoolAgents(db: Kysely<Database>) {
  return db
    .selectFrom('deployments')
    .leftJoin('agents', 'agents.deployment_id', 'deployments.id')
    .select(['deployments.id', 'deployments.role', 'deployments.status', 'retry_at', 'activity'])
    .where('owner_kind', '=', sql.lit('pool'))
    .where('desired', '=', sql.lit('present'))
    .orderBy('deployments.id');
}

type PoolAgentRow = Pick<Selectable<Deployments>, 'id' | 'role' | 'status' | 'retry_at'> & {
  readonly activity: string | null;
};

function toPoolAgent({ id, role, status, retry_at: retryAt, activity }: PoolAgentRow): PoolAgent {
  return {
    deployment: { id, role, status: status as Deployment['status'], retryAt: toInstant(retryAt) },
    activity: (activity as Agent['activity'] | null) ?? undefined,
  };
}

function one(row: Selectable<Deployments> | undefined): Deployment | undefined {
  return row === undefined ? undefined : toDeployment(row);
}

function toDeployment(row: Selectable<Deployments>): Deployment {
  return {
    id: row.id,
    ownerKind: row.owner_kind as Deployment['ownerKind'],
    ownerId: row.owner_id,
    taskId: row.task_id,
    project: row.project,
    role: row.role,
    slot: row.slot,
    wave: row.wave,
    agentId: row.agent_id,
    profileAgentId: row.profile_agent_id,
    runtime: row.runtime as Deployment['runtime'],
    image: row.image,
    environment: row.environment as Record<string, string>,
    joinTokenSha256: row.join_token_sha256,
    desired: row.desired as Deployment['desired'],
    status: row.status as Deployment['status'],
    reason: row.reason,
    ...(row.queue_position !== null && { queuePosition: row.queue_position }),
    ...(row.turn !== null && { turn: row.turn as Deployment['turn'] }),
    attempt: row.attempt,
    generation: row.generation,
    runtimeRef: row.runtime_ref,
    firstClaimAt: toInstant(row.first_claim_at),
    healthyDeadlineAt: toInstant(row.healthy_deadline_at),
    retryAt: toInstant(row.retry_at),
    revision: row.revision,
    createdAt: toInstant(row.created_at),
    updatedAt: toInstant(row.updated_at),
  };
}

function toRow(deployment: Deployment): Insertable<Deployments> {
  return {
    id: deployment.id,
    owner_kind: deployment.ownerKind,
    owner_id: deployment.ownerId,
    task_id: deployment.taskId,
    project: deployment.project,
    role: deployment.role,
    slot: deployment.slot,
    wave: deployment.wave,
    agent_id: deployment.agentId,
    profile_agent_id: deployment.profileAgentId,
    runtime: deployment.runtime,
    image: deployment.image,
    environment: JSON.stringify(deployment.environment),
    join_token_sha256: deployment.joinTokenSha256,
    desired: deployment.desired,
    status: deployment.status,
    reason: deployment.reason,
    queue_position: deployment.queuePosition ?? null,
    turn: deployment.turn ?? null,
    attempt: deployment.attempt,
    generation: deployment.generation,
    runtime_ref: deployment.runtimeRef,
    first_claim_at: toDate(deployment.firstClaimAt),
    healthy_deadline_at: toDate(deployment.healthyDeadlineAt),
    retry_at: toDate(deployment.retryAt),
    revision: deployment.revision,
    created_at: toDate(deployment.createdAt),
    updated_at: toDate(deployment.updatedAt),
  };
}

export const hasUnfinishedDeployments: HasWork = () =>
  sql`exists (select from deployments where status <> 'removed')`;
