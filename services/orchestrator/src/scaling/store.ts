import { type Page } from '@whoosh/contracts';
import { type PageOptions, readPage } from '@whoosh/outbox/entities';
import { type Database, type ScalingOperations, type ScalingWaves, type HasWork } from '@whoosh/db';
import { type Instant } from '@whoosh/stdx';
import { type Insertable, type Kysely, type Selectable, sql, type Transaction } from 'kysely';
import { type Gate } from './domain/gates.ts';
import { type ScalingOperation, type Wave } from './domain/operation.ts';
import { toDate, toInstant } from '../time/convert.ts';

export interface ScalingFilter extends PageOptions {
  readonly role?: string | undefined;
  readonly status?: ScalingOperation['status'] | undefined;
}

type OperationRow = Selectable<ScalingOperations>;

/** The tables `scaling_operations` and `scaling_waves`. */
export class ScalingStore {
  readonly #db: Kysely<Database>;

  constructor(db: Kysely<Database>) {
    this.#db = db;
  }

  async find(id: string): Promise<ScalingOperation | undefined> {
    return (await withWaves(this.#db, await this.#select().where('id', '=', id).execute()))[0];
  }

  /** Locks the row until the transaction ends. */
  async lock(trx: Transaction<Database>, id: string): Promise<ScalingOperation | undefined> {
    const rows = trx.selectFrom('scaling_operations').selectAll().where('id', '=', id).forUpdate();
    return (await withWaves(trx, await rows.execute()))[0];
  }

  /** Operations that are running or held, oldest first. */
  async unfinished(): Promise<ScalingOperation[]> {
    // Literals: with parameters, PostgreSQL may not use the index for these rows.
    const isOpen = sql<boolean>`status in ('running', 'held')`;
    return await withWaves(this.#db, await this.#select().where(isOpen).orderBy('id').execute());
  }

  /** The newest operation of each of these roles. */
  async latest(roles: readonly string[]): Promise<ScalingOperation[]> {
    if (roles.length === 0) return [];
    const rows = this.#select().distinctOn('role').where('role', 'in', roles);
    return await withWaves(this.#db, await rows.orderBy('role').orderBy('id', 'desc').execute());
  }

  /** Returns false when the role has an operation that has not ended. */
  async insert(trx: Transaction<Database>, operation: ScalingOperation): Promise<boolean> {
    const { numInsertedOrUpdatedRows } = await trx
      .insertInto('scaling_operations')
      .values(toRow(operation))
      .onConflict((conflict) => conflict.doNothing())
      .executeTakeFirst();
    return numInsertedOrUpdatedRows === 1n;
  }

  async update(trx: Transaction<Database>, operation: ScalingOperation): Promise<void> {
    const { id, waves } = operation;
    await trx.updateTable('scaling_operations').set(toRow(operation)).where('id', '=', id).execute();
    // Only the last wave can have changed.
    const last = waves.at(-1);
    if (last === undefined) return;
    const wave = waveRow(id, last);
    await trx
      .insertInto('scaling_waves')
      .values(wave)
      .onConflict((conflict) => conflict.columns(['operation_id', 'number']).doUpdateSet(wave))
      .execute();
  }

  async list({ role, status, ...options }: ScalingFilter): Promise<Page<ScalingOperation>> {
    let query = this.#select();
    if (role !== undefined) query = query.where('role', '=', role);
    if (status !== undefined) query = query.where('status', '=', status);
    const { items, nextCursor } = await readPage(query, options);
    return { items: await withWaves(this.#db, items), nextCursor };
  }

  /** What happened since then: waves by state, and the attempts to start an agent. */
  async summary(since: Instant) {
    const from = new Date(since);
    const count = sql<number>`count(*)::int`;
    const waves = await this.#db
      .selectFrom('scaling_waves')
      .select(['status', count.as('count')])
      .where('started_at', '>=', from)
      .groupBy('status')
      .execute();
    const attempts = await this.#db
      .selectFrom('deployments')
      .select([
        sql<number>`coalesce(sum(attempt) filter (where status <> 'wanted'), 0)::int`.as('attempts'),
        sql<number>`coalesce(sum(attempt - 1 + (status = 'failed')::int), 0)::int`.as('failed'),
        sql<
          number | null
        >`avg(extract(epoch from first_claim_at - created_at)) filter (where attempt = 1)::float8`.as(
          'seconds',
        ),
      ])
      .where('created_at', '>=', from)
      .executeTakeFirstOrThrow();
    return { waves: new Map(waves.map((row) => [row.status, row.count])), ...attempts };
  }

  #select() {
    return this.#db.selectFrom('scaling_operations').selectAll();
  }
}

async function withWaves(db: Kysely<Database>, rows: readonly OperationRow[]): Promise<ScalingOperation[]> {
  if (rows.length === 0) return [];
  const ids = rows.map(({ id }) => id);
  const waves = db.selectFrom('scaling_waves').selectAll().where('operation_id', 'in', ids).orderBy('number');
  const byOperation = Map.groupBy(await waves.execute(), (wave) => wave.operation_id);
  return rows.map((row) => toOperation(row, (byOperation.get(row.id) ?? []).map(toWave)));
}

function toOperation(row: OperationRow, waves: readonly Wave[]): ScalingOperation {
  return {
    id: row.id,
    direction: row.direction as ScalingOperation['direction'],
    role: row.role,
    agents: row.agents,
    waveSizes: row.wave_sizes,
    staggerBeats: row.stagger_beats,
    minHealthyBeats: row.min_healthy_beats,
    requestedBy: row.requested_by,
    status: row.status as ScalingOperation['status'],
    reason: row.reason,
    waves,
    revision: row.revision,
    createdAt: toInstant(row.created_at),
    updatedAt: toInstant(row.updated_at),
  };
}

function toWave(row: Selectable<ScalingWaves>): Wave {
  return {
    number: row.number,
    agents: row.agents,
    status: row.status as Wave['status'],
    isAccepted: row.is_accepted,
    gates: row.gates as unknown as Gate[],
    startedAt: toInstant(row.started_at),
    endedAt: toInstant(row.ended_at),
  };
}

function toRow(operation: ScalingOperation): Insertable<ScalingOperations> {
  return {
    id: operation.id,
    direction: operation.direction,
    role: operation.role,
    agents: operation.agents,
    wave_sizes: [...operation.waveSizes],
    stagger_beats: operation.staggerBeats,
    min_healthy_beats: operation.minHealthyBeats,
    requested_by: operation.requestedBy,
    status: operation.status,
    reason: operation.reason,
    revision: operation.revision,
    created_at: toDate(operation.createdAt),
    updated_at: toDate(operation.updatedAt),
  };
}

function waveRow(operationId: string, wave: Wave): Insertable<ScalingWaves> {
  return {
    operation_id: operationId,
    number: wave.number,
    agents: wave.agents,
    status: wave.status,
    is_accepted: wave.isAccepted,
    gates: JSON.stringify(wave.gates),
    started_at: toDate(wave.startedAt),
    ended_at: toDate(wave.endedAt),
  };
}

/** An operation goes on, or the pool has agents. */
export const hasScalingWork: HasWork =
  () => sql`exists (select from scaling_operations where status in ('running', 'held'))
    or exists (select from deployments where status <> 'removed' and owner_kind = 'pool')`;
